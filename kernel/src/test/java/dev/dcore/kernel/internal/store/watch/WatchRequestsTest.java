package dev.dcore.kernel.internal.store.watch;

import static dev.dcore.kernel.store.KvModel.bytes;
import static dev.dcore.kernel.store.KvModel.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.RandomKv;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Join;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Notice;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Reached;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvModel;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests single watches and feeds on a store with default history retention: resuming, slow
/// watchers, previous values, and the cost of many watchers.
class WatchRequestsTest {
  private static final long FEED = 1_000_000;
  private static final KeyRange WATCHED = KeyRange.ofPrefix(bytes("p/"));

  private final KvMachine machine = new KvMachine(StoreLimits.DEFAULT);
  private final ReplicatedState state =
      new ReplicatedState(
          new StateStore(new MemoryBytes()), machine, ReplicatedState.Config.DEFAULT);
  private WatchRequests watches = new WatchRequests(WatchLimits.DEFAULT);

  @BeforeEach
  void allowTheJournal() throws Exception {
    apply(new Operation.AllowVersion(machine.version()), true);
    put("first");
  }

  @Test
  void aWatchResumesAmongAnyNumberOfKeysAndAfterAnyNumberOfChanges() throws Exception {
    long first = state.position() + 1;
    for (int i = 0; i < 40_000; i++) {
      put("p/" + i);
    }
    long last = state.position();

    watch(1, WATCHED, last - 2);
    assertEquals(List.of(last - 2, last - 1, last), revisions(watches.take(1, Long.MAX_VALUE)));
    assertFalse(watches.isReady(1));

    watch(2, WATCHED, first);
    assertEquals(LongStream.rangeClosed(first, last).boxed().toList(), drain(2));
  }

  @Test
  void aSlowWatcherCatchesUpFromTheHistory() throws Exception {
    limit(new WatchLimits(8, 10, 2_000, 16));
    watch(1, WATCHED, 0);
    List<Long> written = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      written.add(put("p/" + i % 7));
      put("other");
    }

    assertEquals(written, drain(1));
    assertEquals(List.of(put("p/later")), drain(1));
  }

  /// The smaller limit on backlogs drops the revision as soon as it has been read.
  @ParameterizedTest
  @ValueSource(longs = {2_000, 1 << 20})
  void aRevisionBeyondTheLimitOfATakeStaysUntilTheLimitIsRaised(long backlogBytes)
      throws Exception {
    limit(new WatchLimits(8, 10, backlogBytes, 16));
    watch(1, WATCHED, 0);
    long small = put("p/small");
    execute(new KvOp.Put(bytes("p/large"), new byte[5_000]), true);
    long large = state.position();
    long last = put("p/last");

    assertEquals(List.of(small), revisions(watches.take(1, 1_000)));
    assertEquals(List.of(), watches.take(1, 1_000));
    assertEquals(List.of(large), revisions(watches.take(1, watches.nextBytes(1))));
    assertEquals(List.of(last), revisions(watches.take(1, 1_000)));
  }

  @Test
  void aLargeRevisionDoesNotWaitForABusyWatcherOfItsFeed() throws Exception {
    long from = put("p/first");
    for (int i = 0; i < 100; i++) {
      long _ = put("p/small");
    }
    execute(new KvOp.Put(bytes("q/large"), new byte[5_000]), true);
    KeyRange large = KeyRange.ofPrefix(bytes("q/"));
    open();
    adjust(List.of(join(1, WATCHED, from, false), join(2, large, state.position(), false)), 0);

    List<Notice> _ = take(1_000);

    assertTrue(watches.nextBytes(FEED) > 5_000);
  }

  @Test
  void watchersThatDoNotReadAreNotLookedAtAgain() throws Exception {
    for (long id = 1; id <= 20_000; id++) {
      watch(id, KvOp.only(bytes("p/" + id % 2)), 0);
    }
    put("p/0");
    assertEquals(10_000, watches.newlyReady().size());

    put("p/0");
    assertEquals(List.of(), watches.newlyReady());
    assertSame(
        watches.take(2, Long.MAX_VALUE).getFirst(),
        watches.take(4, Long.MAX_VALUE).getFirst(),
        "encoded once");
  }

  @Test
  void aFeedSendsAChangeOnceForAllItsWatchers() throws Exception {
    open();
    adjust(LongStream.range(0, 1_000).mapToObj(id -> join(id, WATCHED, 0, false)).toList(), 0);
    assertEquals(1_001, take().size());
    put("p/a");

    List<Notice> notices = take();

    assertEquals(3, notices.size());
    assertEquals(1_000, ((FeedMessages.Receivers) notices.getFirst()).watchers().size());
  }

  @Test
  void oneTakeResumesManyWatchersThatMissedLittle() throws Exception {
    long from = put("p/7");
    open();
    adjust(
        LongStream.range(0, 500)
            .mapToObj(id -> join(id, KvOp.only(bytes("p/" + id)), from, false))
            .toList(),
        0);

    assertEquals(List.of(), ((Reached) take().getLast()).behind());
  }

  @Test
  void aFeedReportsTheRevisionThatItAwaits() throws Exception {
    open();
    adjust(List.of(), state.position() + 2);
    var _ = take();
    put("a");
    assertEquals(List.of(), watches.newlyReady());

    long awaited = put("b");

    assertEquals(List.of(FEED), watches.newlyReady());
    assertEquals(List.of(new Reached(awaited, 0, List.of())), take());
    put("c");
    assertFalse(watches.isReady(FEED));
  }

  @Test
  void aClosedFeedMakesRoomForOtherWatchers() throws Exception {
    limit(new WatchLimits(1, 10, 2_000, 16));
    open();
    adjust(List.of(join(1, WATCHED, 0, false), join(2, WATCHED, 0, false)), 0);
    assertInstanceOf(FeedMessages.Refused.class, take().get(1));

    watches.endWatch(FEED);

    watch(1, WATCHED, 0);
  }

  /// With limits this small, watchers often fall behind, so they receive both live changes and
  /// changes read from the history.
  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
  void watchersOfAFeedGetEveryChangeWithItsPreviousValue(long seed, boolean paced)
      throws Exception {
    limit(new WatchLimits(1_000, 12, 3_000, 24));
    Choice draw = Choices.seeded(seed, "feeds").choice("step");
    RandomKv random = new RandomKv(draw);
    Followers followers = new Followers();
    long first = state.position() + 1;
    open();
    for (int step = 0; step < 1_500; step++) {
      boolean away = draw.chance(0.03);
      followers.write(random.mutation(state.position() + 1), !away);
      if (away) {
        watches.restored(state.reader());
      }
      if (draw.chance(0.02)) {
        long from = Math.max(first, state.position() - draw.below(80) + 5);
        followers.add(random.range(), from, draw.chance(0.7));
      }
      if (draw.chance(0.2) && watches.isReady(FEED)) {
        followers.read(paced ? take(Math.max(300, watches.nextBytes(FEED))) : take());
      }
    }
    while (watches.isReady(FEED)) {
      followers.read(paced ? take(Math.max(300, watches.nextBytes(FEED))) : take());
    }
    assertTrue(followers.changes > 1_000 && followers.missed > 0, followers.changes + " changes");
  }

  /// Compares the changes that the feed's watchers receive with a model.
  private final class Followers {
    private final KvModel model = new KvModel();
    private final TreeMap<String, KvItem> keys = new TreeMap<>();
    private final TreeMap<Long, List<KvChange>> history = new TreeMap<>();
    private final List<Join> joins = new ArrayList<>();
    private final List<Long> through = new ArrayList<>();
    int changes;
    int missed;

    Followers() throws Exception {
      execute(new KvOp.Delete(KeyRange.ALL), true);
    }

    void write(KvMutation mutation, boolean watched) throws Exception {
      execute(mutation, watched);
      KvAnswer _ = model.apply(state.position(), mutation);
      List<KvChange> all = new ArrayList<>();
      for (KvEvent event : model.events()) {
        String key = text(event.item().key());
        KvItem previous = event.deleted() ? keys.remove(key) : keys.put(key, event.item());
        all.add(new KvChange(event.item(), Optional.ofNullable(previous)));
      }
      history.put(state.position(), all);
    }

    void add(KeyRange range, long from, boolean previous) throws Exception {
      joins.add(join(joins.size(), range, from, previous));
      through.add(from - 1);
      adjust(List.of(joins.getLast()), 0);
    }

    void read(List<Notice> notices) {
      List<Long> receivers = List.of();
      for (Notice notice : notices) {
        switch (notice) {
          case FeedMessages.Joined _ -> {}
          case FeedMessages.Refused refused -> throw new AssertionError(refused);
          case FeedMessages.Receivers next -> receivers = next.watchers();
          case FeedMessages.Changed(KvUpdate.Changes given) -> {
            receivers.forEach(id -> expect(id.intValue(), given.revision(), given.changes()));
            changes += receivers.size() * given.changes().size();
          }
          case FeedMessages.Missed(long id, long revision, long horizon) -> {
            assertTrue(through.set((int) id, revision) < horizon, "only the forgotten is missed");
            assertEquals(state.reader().horizon(), horizon);
            missed++;
          }
          case Reached(long revision, long _, List<Long> behind) -> {
            for (int id = 0; id < joins.size(); id++) {
              if (!behind.contains((long) id) && through.get(id) < revision) {
                expect(id, revision, List.of());
              }
            }
          }
        }
      }
    }

    private void expect(int id, long revision, List<KvChange> given) {
      Join join = joins.get(id);
      List<String> expected =
          history.subMap(through.set(id, revision), false, revision, true).values().stream()
              .flatMap(List::stream)
              .filter(each -> join.watch().range().contains(each.item().key()))
              .map(each -> describe(each, join.previousValues()))
              .toList();
      assertEquals(expected, given.stream().map(each -> describe(each, true)).toList());
    }
  }

  private static String describe(KvChange change, boolean previous) {
    return describe(change.item())
        + change.previous().filter(_ -> previous).map(was -> " was " + describe(was)).orElse("");
  }

  private static String describe(KvItem item) {
    return "%s=%s %d/%d/%d lease %d"
        .formatted(
            text(item.key()),
            text(item.value()),
            item.createRevision(),
            item.revision(),
            item.version(),
            item.lease());
  }

  private void limit(WatchLimits limits) {
    watches = new WatchRequests(limits);
    watches.restored(state.reader());
  }

  private long put(String key) throws Exception {
    execute(new KvOp.Put(bytes(key), bytes("v")), true);
    return state.position();
  }

  private void execute(KvMutation mutation, boolean watched) throws Exception {
    apply(Operation.Execute.once(KvMessages.MUTATIONS.encode(mutation)), watched);
  }

  private void apply(Operation operation, boolean watched) throws Exception {
    Applied applied = state.apply(state.position() + 1, new ReplicatedEntry(0, operation).encode());
    if (watched) {
      watches.onWritten(
          state.position(), applied instanceof Applied.Executed done ? done.written() : List.of());
    }
  }

  private void watch(long id, KeyRange range, long from) throws Exception {
    byte[] question = WatchMessages.WATCHES.encode(new KvWatch(range, from));
    assertEquals("", watches.watch(id, question, state.reader()));
  }

  private List<Long> drain(long id) throws Exception {
    List<Long> revisions = new ArrayList<>();
    while (watches.isReady(id)) {
      revisions.addAll(revisions(watches.take(id, Long.MAX_VALUE)));
    }
    return revisions;
  }

  private static List<Long> revisions(List<byte[]> notices) throws Exception {
    List<Long> revisions = new ArrayList<>();
    for (byte[] each : notices) {
      WatchNotice notice = WatchMessages.NOTICES.decode(each);
      revisions.add(assertInstanceOf(WatchNotice.Events.class, notice).revision());
    }
    return revisions;
  }

  private void open() throws Exception {
    byte[] question = FeedMessages.REQUESTS.encode(new FeedMessages.Open());
    assertEquals("", watches.watch(FEED, question, state.reader()));
  }

  private static Join join(long id, KeyRange range, long from, boolean previous) {
    return new Join(id, new KvWatch(range, from), previous, 0);
  }

  private void adjust(List<Join> joins, long awaited) throws Exception {
    FeedMessages.Adjust adjust = new FeedMessages.Adjust(FEED, 0, joins, List.of(), awaited);
    assertTrue(watches.amend(FeedMessages.REQUESTS.encode(adjust), state.reader()));
  }

  private List<Notice> take() throws Exception {
    return take(Long.MAX_VALUE);
  }

  private List<Notice> take(long bytesMax) throws Exception {
    List<Notice> notices = new ArrayList<>();
    for (byte[] each : watches.take(FEED, bytesMax)) {
      notices.add(FeedMessages.NOTICES.decode(each));
    }
    return notices;
  }
}
