package dev.dcore.node.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Messages;
import dev.dcore.node.NotReady;
import dev.dcore.node.context.NodeContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A text of the reliable channel [Messages#INBOX] on its way to the watchers of that topic. Its
/// sender keeps it until one of them has confirmed it.
final class InboxText {
  /// A watcher that is further behind delays the others; else it would lose the oldest.
  private static final int UNREAD_MAX = 10;

  /// Between two looks for watchers that have come or gone.
  private static final Duration LOOK = Duration.ofMillis(20);

  private volatile boolean confirmed;
  private final Set<TopicBuffer<?>> takers = ConcurrentHashMap.newKeySet();
  private final Set<TopicBuffer<?>> losers = ConcurrentHashMap.newKeySet();

  /// Returns when a watcher has confirmed the text.
  ///
  /// @throws NotReady when it is to come again
  void deliver(InboundDispatcher inbound, NodeContext context, Member from, byte[] body)
      throws NotReady, InterruptedException {
    Set<TopicBuffer<?>> given = new HashSet<>();
    do {
      List<TopicBuffer<?>> watchers = List.copyOf(inbound.watches(Messages.INBOX));
      if (confirmed) {
        return; // Its watcher may have closed since.
      }
      if (watchers.isEmpty()) {
        throw new NotReady("nothing reads the topic \"" + Messages.INBOX + "\" there");
      }
      if (losers.containsAll(watchers)) {
        throw new IllegalStateException("its readers take another type, or have no room for it");
      }
      if (context.orderlyStop().hasBegun() && watchers.stream().noneMatch(takers::contains)) {
        throw new NotReady(MessageBus.STOPPING);
      }
      if (watchers.stream().allMatch(each -> each.waiting() < UNREAD_MAX)) {
        watchers.stream().filter(given::add).forEach(each -> each.add(from, body, this));
      }
    } while (!context.scheduler().await(this, LOOK.toNanos(), () -> confirmed));
  }

  void onTaken(TopicBuffer<?> by) {
    takers.add(by);
  }

  void onLost(TopicBuffer<?> by) {
    losers.add(by);
  }

  synchronized void confirm() {
    confirmed = true;
    notifyAll();
  }
}
