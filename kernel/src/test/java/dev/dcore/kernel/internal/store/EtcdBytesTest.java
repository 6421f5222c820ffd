package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.wire.EtcdSamples;
import dev.dcore.kernel.wire.Golden;
import org.junit.jupiter.api.Test;

/// Commands persist in logs and responses in the state, so their encoding must never change.
class EtcdBytesTest {
  @Test
  void everyMessageHasASampleWhoseBytesArePinned() throws Exception {
    Golden.check(
        "etcd-command-", EtcdMessages.COMMANDS, EtcdSamples.commands(), EtcdRequest.Command.class);
    Golden.check(
        "etcd-query-", EtcdMessages.QUERIES, EtcdSamples.queries(), EtcdRequest.Query.class);
    Golden.check(
        "etcd-question-",
        EtcdMessages.LEADER_QUERIES,
        EtcdSamples.leaderQueries(),
        EtcdRequest.LeaderQuery.class);
    Golden.check(
        "etcd-response-", EtcdMessages.RESPONSES, EtcdSamples.responses(), EtcdResponse.class);
  }
}
