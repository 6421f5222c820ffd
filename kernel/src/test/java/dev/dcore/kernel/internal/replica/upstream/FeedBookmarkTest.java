package dev.dcore.kernel.internal.replica.upstream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Adjust;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Join;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Joined;
import dev.dcore.kernel.internal.store.watch.FeedMessages.Reached;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvWatch;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeedBookmarkTest {
  private final FeedBookmark feed = new FeedBookmark();

  private void join(long watcher, long from, Long... leaves) {
    Join join = new Join(watcher, new KvWatch(KeyRange.ALL, from), false, 0);
    feed.adjust(new Adjust(1, watcher, List.of(join), List.of(leaves), 0), false, List.of());
  }

  private int passed(FeedMessages.Notice... notices) throws Exception {
    return feed.onNotices(Stream.of(notices).map(FeedMessages.NOTICES::encode).toList()).size();
  }

  private List<Long> resumedFrom() throws Exception {
    feed.onOpened(1_000);
    Adjust adjust =
        (Adjust) FeedMessages.REQUESTS.decode(Objects.requireNonNull(feed.takeAdjustment(1)));
    return adjust.joins().stream().map(each -> each.watch().from()).toList();
  }

  @Test
  void aWatcherThatIsBehindOrUnconfirmedSkipsNothing() throws Exception {
    join(1, 0);
    passed(new Joined(1, 50), new Reached(60, 1, List.of()));
    join(2, 7);
    passed(new Joined(2, 70), new Reached(70, 2, List.of(2L)));
    join(3, 9);

    assertEquals(List.of(71L, 7L, 9L), resumedFrom());
  }

  @Test
  void eachWatcherIsConfirmedOnceEvenIfItHasLeft() throws Exception {
    join(1, 5, 1L);
    join(2, 6);
    assertEquals(List.of(5L, 6L), resumedFrom());
    assertEquals(2, passed(new Joined(1, 9), new Joined(2, 9)));

    assertEquals(List.of(6L), resumedFrom());
    assertEquals(0, passed(new Joined(2, 9)));
  }
}
