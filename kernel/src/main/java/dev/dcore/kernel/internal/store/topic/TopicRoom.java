package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StoreLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Refuses messages that fit neither the store nor a quota, and names the subscriber whose backlog
/// takes the room.
final class TopicRoom {
  /// The most topics and subscribers that one refusal searches for a laggard.
  private static final int SEARCHED_MAX = 1_000;

  /// Upper bounds on what a stored batch takes besides its topic's name and its messages, and on
  /// what it adds to each message.
  private static final int BATCH_OVERHEAD_BYTES = StoreLimits.KEY_OVERHEAD_BYTES + 64;

  private static final int MESSAGE_OVERHEAD_BYTES = 8;

  private TopicRoom() {}

  /// Returns an upper bound on what a publish adds to the usage of a quota.
  static long chargeOf(TopicCommand.Publish publish) {
    long bytes = BATCH_OVERHEAD_BYTES + (long) Bytes.utf8(publish.topic()).length;
    for (byte[] body : publish.bodies()) {
      bytes += body.length + MESSAGE_OVERHEAD_BYTES;
    }
    return bytes;
  }

  /// Returns how many bytes the topic must free for a charge to fit its quotas. A size limit of the
  /// owner decides by itself what the topic removes, so the result is then 0.
  static long quotaShortfall(String name, TopicRecord topic, long charge, StateReader state) {
    return StoreVersion.of(state) >= StoreVersion.UNREAD_MESSAGES_KEPT
            && !topic.retention().dropsUnreadBySize()
        ? QuotaMachine.tightest(state, name)
            .map(it -> Math.max(0, charge - it.roomBytes()))
            .orElse(0L)
        : 0;
  }

  /// Refuses data that does not fit in the store.
  static Refusal capacityRefusal(String topic, long bytes, int keys, StateReader state) {
    String full = NamedRules.room("messages of topics", bytes, keys, state, "");
    return full.isEmpty()
        ? Refusal.NONE
        : new Refusal(ErrorCode.STORE_FULL, full + remedy(topic, state));
  }

  /// Blames the largest topic that has a laggard, which need not be the one that was refused. Any
  /// other topic stays unnamed, because the publisher may have no right to read it.
  private static String remedy(String refused, StateReader state) {
    String name = refused;
    TopicRecord largest = TopicState.find(state, refused);
    KeyRange all = KeyRange.ofPrefix(new byte[] {TopicState.TOPIC});
    for (Entry each : state.list(all, SEARCHED_MAX, Order.ASCENDING)) {
      if (TopicState.isTopic(each.key())) {
        TopicRecord topic = TopicState.read(TopicMessages.TOPIC, each.value());
        if (backlogBytes(topic) > backlogBytes(largest)) {
          name = TopicState.topic(each.key());
          largest = topic;
        }
      }
    }
    // A small store can fill up before a topic exceeds its retention.
    if (largest != null && (backlogBytes(largest) > 0 || largest.bytes() > state.heldBytes() / 2)) {
      TopicSubscriber slowest = TopicState.slowest(state, name);
      if (slowest != null && slowest.next() < largest.next()) {
        return name.equals(refused)
            ? blame(name, slowest)
            : "another topic keeps messages that a subscriber has not handled: find it with `dcore topic list`";
      }
    }
    return "reduce the topics' retention, or delete topics";
  }

  private static long backlogBytes(@Nullable TopicRecord topic) {
    return topic == null || topic.laggard().isEmpty() ? 0 : topic.bytes();
  }

  /// Refuses a publish that would fit its quota only by removing unhandled messages. The store
  /// enforces quotas anyway when it applies a command, but cannot name the subscriber.
  static Refusal quotaRefusal(TopicCommand.Publish publish, StateReader state) {
    String name = publish.topic();
    TopicRecord topic = TopicState.find(state, name);
    if (topic == null || topic.exceedsOwnersLimit(state.nowNanos())) {
      return Refusal.NONE;
    }
    long shortfall = quotaShortfall(name, topic, chargeOf(publish), state);
    TopicSubscriber slowest = shortfall == 0 ? null : TopicState.slowest(state, name);
    KeyRange rest = TopicState.batchesFrom(name, topic.first());
    while (slowest != null && shortfall > 0) {
      List<Entry> oldest = state.list(rest, 1, Order.ASCENDING);
      if (oldest.isEmpty()) {
        break;
      }
      if (TopicState.isUnhandled(oldest.getFirst(), slowest)) {
        String full = QuotaMachine.tightest(state, name).orElseThrow().refusal();
        return new Refusal(ErrorCode.STORE_FULL, full + "; " + blame(name, slowest));
      }
      shortfall -= TopicState.size(oldest.getFirst());
      rest = rest.after(oldest.getFirst().key());
    }
    return Refusal.NONE;
  }

  private static String blame(String topic, TopicSubscriber slowest) {
    return ("the topic \"%s\" keeps the messages that its subscriber \"%s\" has not handled: run"
            + " that subscriber, or delete it with `dcore topic delete TOPIC --subscriber NAME`")
        .formatted(topic, slowest.name());
  }
}
