package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.wire.Golden;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Pins what a member and its upstream exchange, since they may run different releases.
class LinkMessagesTest {
  private static final byte[] BYTES = {1, 2};

  private static void check(String name, Stream<byte[]> messages) throws Exception {
    Golden.check(name, messages.reduce(new byte[0], Bytes::joined));
  }

  @Test
  void theMessagesOfALinkKeepTheirBytes() throws Exception {
    List<Item> items =
        Stream.of(Item.Kind.values())
            .map(kind -> new Item(kind, 3, 4, Bytes.utf8(kind.name()), true))
            .toList();
    NodeId voter = new NodeId(5, 6);
    var status = new ReplicaStatus(1, voter, Configuration.of(List.of(voter)), 2, 3, 4, 5, 6, 7);
    check(
        "upstream-link",
        Stream.of(
            LinkMessages.REQUESTS.encode(new LinkMessages.Open(1)),
            LinkMessages.REQUESTS.encode(new LinkMessages.Send(1, 2, items)),
            LinkMessages.REQUESTS.encode(new LinkMessages.Receive(1)),
            LinkMessages.WELCOME.encode(new LinkMessages.Welcome(StoreEra.of(7, 8, 9), status)),
            LinkMessages.BATCH.encode(new LinkMessages.Batch(2, items.subList(1, 2))),
            LinkMessages.REQUESTS.encode(new LinkMessages.Confirm(0))));
  }

  @Test
  void theMessagesOfAFeedKeepTheirBytes() throws Exception {
    var join = new FeedMessages.Join(1, new KvWatch(KeyRange.ofPrefix(BYTES), 2), true, 3);
    var adjust = new FeedMessages.Adjust(4, 5, List.of(join), List.of(6L), 7);
    Stream<FeedMessages.Request> requests =
        Stream.of(
            new FeedMessages.Open(), adjust, new FeedMessages.AdjustEtcd(adjust, List.of(1L)));
    Stream<FeedMessages.Notice> notices =
        Stream.of(
            new FeedMessages.Joined(1, 2),
            new FeedMessages.Refused(1, "no"),
            new FeedMessages.Receivers(List.of(1L), 2),
            new FeedMessages.Changed(new KvUpdate.Changes(3, List.of())),
            new FeedMessages.Missed(1, 2, 3),
            new FeedMessages.Reached(1, 2, List.of(3L)));
    check(
        "upstream-feed",
        Stream.concat(
            requests.map(FeedMessages.REQUESTS::encode),
            notices.map(FeedMessages.NOTICES::encode)));
  }
}
