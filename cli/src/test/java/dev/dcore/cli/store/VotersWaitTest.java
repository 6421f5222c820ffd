package dev.dcore.cli.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.legacy.LegacyRequests;
import dev.dcore.node.store.GroupApi;
import dev.dcore.node.store.GroupApi.GroupStatus;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VotersWaitTest {
  @Test
  void aChangeIsRepeatedOnlyWhileANewVoterReceivesTheState() throws Exception {
    assertEquals(List.of("n4"), receivers(ErrorCode.TIMEOUT, "n4", "snapshot", 80));
    assertEquals(List.of("n4"), receivers(ErrorCode.TIMEOUT, "0d", "snapshot", 80));
    assertEquals(
        List.of(), receivers(ErrorCode.TIMEOUT, "n5", "snapshot", 80), "another one receives it");
    assertEquals(List.of(), receivers(ErrorCode.TIMEOUT, "n4", "snapshot", 9_000), "it is silent");
    assertEquals(List.of(), receivers(ErrorCode.TIMEOUT, "n4", "probe", 80));
    assertEquals(List.of(), receivers(ErrorCode.CONFLICT, "n4", "snapshot", 80));
  }

  @Test
  void aChangeWhoseLeaderIsLostContinuesWithWhatIsLeft() throws Exception {
    GroupStatus group =
        GroupStatuses.of("{\"voters\": [\"a\", \"b\"], \"voterIds\": [\"0a\", \"0b\"]}");
    var wanted = new GroupApi.ChangeVoters(List.of("d"), List.of("a", "0b", "c"));

    assertEquals(
        List.of(ErrorCode.UNAVAILABLE, ErrorCode.INDETERMINATE),
        Stream.of(ErrorCode.values())
            .filter(
                code -> VotersCommand.indicatesLostLeader(new AdminClient.Refused(503, code, "")))
            .toList());
    assertEquals(
        new GroupApi.ChangeVoters(List.of("d"), List.of("a", "0b")),
        VotersCommand.remainingChange(wanted, group));
  }

  @Test
  void aTransferOfTheStateShowsItsProgress() throws Exception {
    String leader =
        """
        {"name": "n1", "role": "leader", "term": 2, "commit": 9, "bytes": 209715200,
         "voters": ["n1"], "followers": [
           {"name": "n2", "votes": false, "heardMillis": 10, "mode": "snapshot",
            "sentBytes": 52428800}]}
        """;
    assertEquals(
        "receiving a snapshot from the leader: 50 of about 200 MiB",
        StoreView.of(List.of(GroupStatuses.of(leader))).replicas().getLast().notes());
  }

  private static List<String> receivers(
      ErrorCode refusal, String added, String mode, int heardMillis) throws IOException {
    String group =
        """
        {"followers": [{"name": "n4", "id": "0d", "mode": "%s", "heardMillis": %d}]}
        """
            .formatted(mode, heardMillis);
    return LegacyRequests.receivers(
        new AdminClient.Refused(409, refusal, "refused"), GroupStatuses.of(group), List.of(added));
  }
}
