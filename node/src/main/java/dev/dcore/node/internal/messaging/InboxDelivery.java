package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Messages;
import dev.dcore.node.NotReady;
import dev.dcore.node.internal.context.NodeContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the delivery of one message that arrived on the reliable channel [Messages#INBOX]. The
/// message is passed to this node's subscribers (*watchers*) of the topic with the same name. The
/// sender keeps the message until a watcher has confirmed it.
final class InboxDelivery {
  /// Delivery pauses while any watcher has this many unread messages, so that none is dropped.
  private static final int UNREAD_MAX = 10;

  /// How often to check for new and closed watchers.
  private static final Duration POLL = Duration.ofMillis(20);

  private volatile boolean confirmed;
  private final Set<TopicBuffer<?>> takenBy = ConcurrentHashMap.newKeySet();
  private final Set<TopicBuffer<?>> droppedBy = ConcurrentHashMap.newKeySet();

  /// Blocks until a watcher has confirmed the message.
  ///
  /// @throws NotReady if the sender should redeliver it later
  void deliver(InboundDispatcher inbound, NodeContext context, Member from, byte[] body)
      throws NotReady, InterruptedException {
    Set<TopicBuffer<?>> offeredTo = new HashSet<>();
    do {
      List<TopicBuffer<?>> watchers = List.copyOf(inbound.watches(Messages.INBOX));
      if (confirmed) {
        return; // Checked first, because the confirming watcher may have closed since.
      }
      if (watchers.isEmpty()) {
        throw new NotReady(
            "the topic \"" + Messages.INBOX + "\" has no subscriber on the receiver");
      }
      if (droppedBy.containsAll(watchers)) {
        throw new IllegalStateException(
            "every subscriber dropped the message, because it expects another type or is full");
      }
      if (context.orderlyStop().hasBegun() && watchers.stream().noneMatch(takenBy::contains)) {
        throw new NotReady(MessageBus.STOPPING);
      }
      if (watchers.stream().allMatch(each -> each.waiting() < UNREAD_MAX)) {
        watchers.stream().filter(offeredTo::add).forEach(each -> each.add(from, body, this));
      }
    } while (!context.scheduler().await(this, POLL.toNanos(), () -> confirmed));
  }

  void onTaken(TopicBuffer<?> watcher) {
    takenBy.add(watcher);
  }

  void onLost(TopicBuffer<?> watcher) {
    droppedBy.add(watcher);
  }

  synchronized void confirm() {
    confirmed = true;
    notifyAll();
  }
}
