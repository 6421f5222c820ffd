package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.context.OrderlyStop;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A text of the reliable channel [Messages#INBOX] on its way to the watchers of that topic. Its
/// sender keeps it until one of them has confirmed it.
final class InboxText {
  /// A watcher that is further behind delays the others; else it would lose the oldest.
  private static final int UNREAD_MAX = 10;

  /// Between two looks for watchers that have come or gone.
  private static final Duration LOOK = Duration.ofMillis(20);

  private final CountDownLatch confirmed = new CountDownLatch(1);
  private final Set<MessageWatch<?>> takers = ConcurrentHashMap.newKeySet();
  private final Set<MessageWatch<?>> losers = ConcurrentHashMap.newKeySet();

  /// Returns when a watcher has confirmed the text.
  ///
  /// @throws NotReady when it is to come again
  void deliver(Arrivals arrivals, OrderlyStop stop, Member from, byte[] body)
      throws NotReady, InterruptedException {
    Set<MessageWatch<?>> given = new HashSet<>();
    do {
      List<MessageWatch<?>> watchers = List.copyOf(arrivals.watches(Messages.INBOX));
      if (confirmed.getCount() == 0) {
        return; // Its watcher may have closed since.
      }
      if (watchers.isEmpty()) {
        throw new NotReady("nothing reads the topic \"" + Messages.INBOX + "\" there");
      }
      if (losers.containsAll(watchers)) {
        throw new IllegalStateException("its readers take another type, or have no room for it");
      }
      if (stop.hasBegun() && watchers.stream().noneMatch(takers::contains)) {
        throw new NotReady(Messages.STOPPING);
      }
      if (watchers.stream().allMatch(each -> each.waiting() < UNREAD_MAX)) {
        watchers.stream().filter(given::add).forEach(each -> each.add(from, body, this));
      }
    } while (!confirmed.await(LOOK.toNanos(), TimeUnit.NANOSECONDS));
  }

  void onTaken(MessageWatch<?> by) {
    takers.add(by);
  }

  void onLost(MessageWatch<?> by) {
    losers.add(by);
  }

  void confirm() {
    confirmed.countDown();
  }
}
