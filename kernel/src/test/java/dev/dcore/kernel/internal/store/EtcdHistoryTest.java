package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.store.KvModel.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.KvRetention;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Join;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Notice;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StoreLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests revisions in the etcd API, and watches that start in expired history.
class EtcdHistoryTest {
  private static final List<String> CANCELED = List.of("canceled");
  private static final KeyRange SERVICES = KeyRange.ofPrefix(utf8("services/"));
  private static final int HISTORY_BYTES = 4_000;

  private EtcdReplica replica;
  private long feeds;

  @BeforeEach
  void start() throws Exception {
    replica = new EtcdReplica(StoreLimits.DEFAULT, StoreVersion.JOURNAL_SUMMARY);
  }

  @Test
  void onlyAChangeOfAKeyAdvancesTheRevision() throws Exception {
    long held = put("barrier");
    Compare absent = Compare.equal(utf8("barrier"), Compare.Target.VERSION, 0);
    EtcdRequest.Op hold = EtcdRequest.Put.of(utf8("barrier"), new byte[0], 0);
    var _ = replica.write(new KvOp.Put(utf8("dcore/own"), new byte[0]));

    for (EtcdRequest.Command unchanging :
        List.of(
            new EtcdRequest.Txn(List.of(absent), List.of(hold), List.of()),
            EtcdRequest.DeleteRange.of(utf8("absent")),
            new EtcdRequest.LeaseGrant(7, 10),
            new EtcdRequest.LeaseRevoke(7),
            new EtcdRequest.Compact(held))) {
      assertEquals(held, replica.write(unchanging).revision(), unchanging.toString());
    }

    assertEquals(held, read("barrier", 0).revision());
    assertEquals(held, replica.askLeader(new EtcdRequest.LeaseKeepAlive(7)).revision());
    long feed = watch(only("barrier"), held);
    assertEquals(held, ((FeedMessages.Reached) take(feed).getLast()).revision());
  }

  @Test
  void whileOlderReplicasRemainTheRevisionIsThePosition() throws Exception {
    replica = new EtcdReplica(StoreLimits.DEFAULT, StoreVersion.ETCD);
    long written = put("k");

    assertEquals(written + 1, replica.write(new EtcdRequest.LeaseGrant(7, 10)).revision());
    assertEquals(written + 1, read("k", 0).revision());
  }

  @Test
  void aRevisionExpiresOnlyWithTheNextChange() throws Exception {
    long first = put("k");
    expireBy("dcore/busy");
    put("k");
    assertEquals(first, ((EtcdResponse.Range) read("k", first)).kvs().getFirst().modRevision());

    expireBy("dcore/busy");

    assertEquals(EtcdError.COMPACTED, ((EtcdResponse.Failed) read("k", first)).error());
  }

  @Test
  void aWatchThatMissedNothingResumesOnAReloadedState() throws Exception {
    put("services/gone");
    delete(only("services/gone"));
    long from = put("services/a") + 1;
    expireBy("busy");
    long deleted = delete(only("services/a"));
    replica.state.settle();
    replica.state.reload();

    for (KeyRange range : List.of(only("services/a"), SERVICES)) {
      assertEquals(List.of("services/a deleted at " + deleted), events(watch(range, from)));
    }
  }

  @Test
  void aWatchGetsTheExpiredChangeAtWhichItStarts() throws Exception {
    long held = put("barrier");
    put("services/a");
    long deleted = delete(SERVICES);
    expireBy("busy");

    assertEquals(List.of("barrier put at " + held), events(watch(only("barrier"), held)));
    assertEquals(List.of("services/a deleted at " + deleted), events(watch(SERVICES, deleted)));
  }

  @Test
  void aWatchThatMissedAKeyThatCameAndWentIsCanceled() throws Exception {
    long from = put("services/brief");
    delete(SERVICES);
    expireBy("busy");

    assertEquals(CANCELED, events(watch(SERVICES, from)));
  }

  @Test
  void aCompactionCancelsEvenAWatchThatMissedNothing() throws Exception {
    long from = put("services/a") + 1;
    put("busy");
    var _ = replica.write(new EtcdRequest.Compact(put("busy")));

    assertEquals(CANCELED, events(watch(SERVICES, from)));
  }

  @Test
  void expiredChangesThatAWatchIgnoresDoNotCancelIt() throws Exception {
    long from = put("a") + 1;
    expireBy("dcore/busy");
    expireBy("z");

    assertEquals(List.of(), events(watch(new KeyRange(utf8("a"), utf8("y")), from)));
    assertEquals(CANCELED, events(watch(only("z"), from)));
    assertNotEquals(
        CANCELED, events(watch(new Join(1, new KvWatch(only("z"), from), false, 0), 1L)));
  }

  @Test
  void mergedDeletionMarksAffectOnlyTheirOwnPrefix() throws Exception {
    put("locks/holder");
    long brief = put("locks/brief");
    delete(only("locks/brief"));
    put("services/a");
    long from = delete(SERVICES) + 1;
    for (int i = 0; i < 5_000; i++) {
      String key = "locks/" + Integer.toHexString(i * 0x9E3779B9);
      put(key);
      delete(only(key));
    }
    expireBy("busy");

    assertEquals(List.of(), events(watch(SERVICES, from)));
    assertEquals(List.of(), events(watch(only("locks/holder"), from)));
    assertEquals(CANCELED, events(watch(only("locks/brief"), brief)));
    int stored = 0;
    try (var snapshot = replica.state.snapshot();
        var all = snapshot.bytes().cursor(new byte[0], null, Order.ASCENDING)) {
      while (all.next()) {
        stored++;
      }
    }
    assertTrue(stored < 2_500, stored + " entries");
  }

  /// Deletion marks keep only a prefix of a long key, and cleaning up after a large deletion takes
  /// more than one batch.
  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void aWatchFromAnyRevisionGetsAllItsEventsOrIsCanceled(int prefixBytes) throws Exception {
    Choice draw = Choices.seeded(prefixBytes, "history").choice("writes");
    String prefix = "k".repeat(prefixBytes);
    long live = watch(KeyRange.ALL, 0);
    TreeMap<Long, List<String>> all = new TreeMap<>();
    limitHistory();
    int resumed = 0;
    for (int step = 0; step < 1_500; step++) {
      // Low numbers are rare, so their keys often stay unchanged for longer than history is kept.
      String key = prefix + (int) StrictMath.sqrt(draw.below(100)) + draw.below(4);
      KeyRange group = KeyRange.ofPrefix(utf8(key.substring(0, prefixBytes + 1)));
      long revision = draw.chance(0.7) ? put(key) : delete(draw.chance(0.5) ? group : only(key));
      all.putIfAbsent(revision, events(live));

      String watched = prefix + draw.below(10) + (draw.chance(0.5) ? "" : draw.below(4));
      long from = Math.max(1, revision - draw.below(60));
      boolean one = watched.length() == key.length();
      long feed = watch(one ? only(watched) : KeyRange.ofPrefix(utf8(watched)), from);
      List<String> given = events(feed);
      replica.companion.endWatch(feed);
      if (!given.equals(CANCELED)) {
        var since = all.tailMap(from).values().stream().flatMap(List::stream);
        assertEquals(since.filter(each -> each.startsWith(watched)).toList(), given);
        resumed += from <= replica.state.reader().horizon() ? 1 : 0;
      }
    }
    assertTrue(resumed > 50, "only " + resumed + " watches resumed before the horizon");
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 33})
  void aLargeDeletionReachesAWatchWithPreviousValuesWhileTheHistoryHasRoom(int mebibytes)
      throws Exception {
    for (int i = 0; i < mebibytes; i++) {
      var _ = replica.write(EtcdRequest.Put.of(utf8("services/" + i), new byte[1 << 20], 0));
    }
    long idle = put("lock") + 1;
    long feed = watch(new Join(1, new KvWatch(SERVICES, 0), true, 0));
    var _ = take(feed);

    delete(SERVICES);

    List<String> events = events(feed);
    assertEquals(mebibytes, events.size());
    assertTrue(events.stream().allMatch(each -> each.endsWith("previous") == (mebibytes < 32)));
    put("later");
    assertEquals(List.of(), events(watch(only("lock"), idle)));
  }

  @Test
  void theSearchOfExpiredHistoryIsBoundedRightAfterALargeDeletion() throws Exception {
    for (int i = 0; i < 33; i++) {
      var _ = replica.write(EtcdRequest.Put.of(utf8("services/" + i), new byte[1 << 20], 0));
    }
    put("quiet/a");
    put("quiet/b");
    long deleted = delete(SERVICES);
    StateHistory state = replica.state.reader();
    KeyRange quiet = KvLayout.data(KeyRange.ofPrefix(utf8("quiet/")));
    assertEquals(state.position(), state.horizon());

    assertEquals(List.of(), state.lastExpiredChanges(quiet, deleted, true, () -> true));
    assertNull(state.lastExpiredChanges(quiet, deleted, true, () -> false));
  }

  private void limitHistory() throws Exception {
    KvRetention limits = new KvRetention(Duration.ofDays(1).toNanos(), HISTORY_BYTES, 0);
    var _ = replica.execute(limits.encode());
  }

  /// Overwrites a key until all earlier changes have expired.
  private void expireBy(String key) throws Exception {
    limitHistory();
    long now = replica.state.position();
    while (replica.state.reader().horizon() <= now) {
      var _ = replica.write(new KvOp.Put(utf8(key), new byte[HISTORY_BYTES / 8]));
    }
  }

  private long put(String key) throws Exception {
    return replica.write(EtcdRequest.Put.of(utf8(key), new byte[1], 0)).revision();
  }

  private long delete(KeyRange range) throws Exception {
    byte[] end = Objects.requireNonNull(range.to());
    return replica.write(new EtcdRequest.DeleteRange(range.from(), end, false)).revision();
  }

  private EtcdResponse read(String key, long revision) throws Exception {
    return replica.read(EtcdRequest.Range.of(utf8(key), new byte[0], 0, revision));
  }

  private static KeyRange only(String key) {
    return KvOp.only(utf8(key));
  }

  private long watch(KeyRange range, long from) throws Exception {
    return watch(new Join(1, new KvWatch(range, from), false, 0));
  }

  /// Opens a feed with this watcher and returns the feed's id.
  private long watch(Join join, Long... ignoringPuts) throws Exception {
    byte[] open = FeedMessages.REQUESTS.encode(new FeedMessages.Open());
    assertEquals("", replica.companion.watch(++feeds, open, replica.state.reader()));
    FeedMessages.Adjust adjust = new FeedMessages.Adjust(feeds, 1, List.of(join), List.of(), 0);
    var etcd = new FeedMessages.AdjustEtcd(adjust, List.of(ignoringPuts));
    assertTrue(replica.companion.amend(FeedMessages.REQUESTS.encode(etcd), replica.state.reader()));
    return feeds;
  }

  private List<Notice> take(long feed) throws Exception {
    List<Notice> notices = new ArrayList<>();
    while (replica.companion.isReady(feed)) {
      for (byte[] each : replica.companion.take(feed)) {
        notices.add(FeedMessages.NOTICES.decode(each));
      }
    }
    return notices;
  }

  private List<String> events(long feed) throws Exception {
    List<String> events = new ArrayList<>();
    for (Notice notice : take(feed)) {
      if (notice instanceof FeedMessages.Missed) {
        return CANCELED;
      }
      if (notice instanceof FeedMessages.Changed(KvUpdate.Changes changes)) {
        changes.changes().stream().map(EtcdHistoryTest::show).forEach(events::add);
      }
    }
    events.removeIf(each -> each.startsWith("dcore/"));
    return events;
  }

  private static String show(KvChange change) {
    KvItem item = change.item();
    return text(item.key())
        + (item.version() == 0 ? " deleted at " : " put at ")
        + item.revision()
        + (change.previous().isPresent() ? " with previous" : "");
  }
}
