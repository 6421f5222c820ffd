package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The contract for watches that every store must meet.
interface WatchesContract extends Connected {

  @Test
  default void changesAreDeliveredInOrder() throws Exception {
    KvStore.Notices changes = store().watch(store().range(""), 0);
    other().put("a", "1");
    other().put("a", "2");
    other().delete("a");
    other().put("b", "1");
    long last = other().put("a", "3").revision();

    List<String> heard = store().changes(Connection.notices(changes, last));
    List<String> latest = List.of("b=1", "a=3");
    assertEquals(
        Stream.of("a=1", "a=2", "a is gone", "b=1", "a=3")
            .filter(each -> hearsAll() || latest.contains(each) || heard.contains(each))
            .toList(),
        heard);
  }

  @Test
  default void changesOfATransactionAreDeliveredTogether() throws Exception {
    store().putAll("c", "last");
    KvStore.Notices changes = store().watch(store().range(""), 0);
    List<KvOp> steps =
        List.of(
            store().putting("b", "1"), store().putting("a", "1"), KvOp.Delete.of(store().key("c")));
    long revision = other().decide(List.of(), steps, List.of()).revision();
    long last = other().put("last", "1").revision();

    List<WatchNotice> notices = Connection.notices(changes, last);
    assertEquals(List.of(revision, last), notices.stream().map(WatchNotice::revision).toList());
    assertEquals(List.of("a=1", "b=1", "c is gone", "last=1"), store().changes(notices));
  }

  @Test
  default void aChangeHasTheKeyAsItIsNow() throws Exception {
    other().put("a", "1");
    KvStore.Notices changes = store().watch(store().range(""), 0);
    long lease = other().grant(LONG_LEASE).lease();
    long revision = other().put("a", "2", lease).revision();

    List<WatchNotice> notices = Connection.notices(changes, revision);
    KvItem heard = ((WatchNotice.Events) notices.getLast()).events().getLast().item();
    assertEquals(numbers(other().item("a").orElseThrow()), numbers(heard));
  }

  private static List<Long> numbers(KvItem item) {
    return List.of(item.createRevision(), item.revision(), (long) item.version(), item.lease());
  }

  @Test
  default void aKeyWatchIgnoresOtherKeys() throws Exception {
    KvStore.Notices changes = store().watch(KvOp.only(store().key("b")), 0);
    store().putAll("a", "b\0", "b/1", "c");
    long last = other().put("b", "1").revision();

    assertEquals(List.of("b=1"), store().changes(Connection.notices(changes, last)));
  }

  @Test
  default void aPrefixWatchIgnoresOtherKeys() throws Exception {
    KvStore.Notices changes = store().watch(store().range("b"), 0);
    store().putAll("a", "c", "B");
    other().put("b/1", "1");
    long last = other().put("b", "1").revision();

    assertEquals(List.of("b/1=1", "b=1"), store().changes(Connection.notices(changes, last)));
  }

  @Test
  default void aWatchResumesAfterTheRevisionThatWasRead() throws Exception {
    store().put("a", "1");
    long read = store().scan(store().range(""), 10, false).revision();
    other().put("b", "1");
    KvStore.Notices changes = store().watch(store().range(""), read + 1);
    long last = other().put("c", "1").revision();

    List<WatchNotice> notices = Connection.notices(changes, last);
    if (hearsAll() || !(notices.getFirst() instanceof WatchNotice.Resync)) {
      assertEquals(List.of("b=1", "c=1"), store().changes(notices));
    }
  }

  @Test
  default void aWatchSaysWhereItBegins() throws Exception {
    long before = other().put("a", "1").revision();
    KvStore.Notices changes = store().watch(store().range(""), 0);
    long after = other().put("a", "2").revision();

    assertTrue(before <= changes.position() && changes.position() < after);
  }

  @Test
  default void aWatcherThatFollowsKnowsAllKeys() throws Exception {
    Follower follower = new Follower(store(), store().range(""));
    Parallel.run(
        4,
        thread -> {
          Connection mine = thread % 2 == 0 ? store() : other();
          Random random = new Random(thread);
          for (int i = 0; i < 50; i++) {
            String name = String.valueOf(random.nextInt(5));
            if (random.nextInt(3) == 0) {
              mine.delete(name);
            } else {
              mine.put(name, thread + " " + i);
            }
          }
        });

    follower.assertFollows(other().put("last", "1").revision());
  }

  @Test
  default void aSlowWatcherLearnsThatItMissedSomething() throws Exception {
    Follower follower = new Follower(store(), store().range(""));
    // Write sequentially, because a request's timeout includes the time that it is queued.
    for (int i = 0; i < 24; i++) {
      store().put("a", "v".repeat(512 << 10));
    }

    follower.assertFollows(store().put("last", "1").revision());
    follower.assertFollows(store().put("later", "1").revision());
  }

  @Test
  default void anEndedWatchHasNoMoreNotices() throws Exception {
    KvStore.Notices changes = store().watch(store().range(""), 0);
    CompletableFuture<List<WatchNotice>> next = changes.next();
    changes.end();

    assertThrows(ExecutionException.class, () -> Connection.await(next));
    assertThrows(ExecutionException.class, () -> Connection.await(changes.next()));
  }

  private boolean hearsAll() {
    return !isExternal()
        || store().store().guarantees().watches() == Guarantees.Watches.EVERY_CHANGE;
  }
}
