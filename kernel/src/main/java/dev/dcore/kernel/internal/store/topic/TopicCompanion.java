package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.WakingCompanion;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.StateHistory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The part of the [TopicMachine] that is local to one replica. It wakes the readers that are
/// waiting at this replica. That happens when a topic has new messages, when a subscriber's
/// position is moved, or when a subscriber loses its reader. Readers get the name to watch from
/// [TopicMachine#watched].
///
/// On the leader, this class also proposes trim commands that remove expired messages from idle
/// topics. Trims are delayed a little, so that one log entry removes many messages.
final class TopicCompanion extends WakingCompanion {
  /// A trim is delayed by up to the retention time divided by this.
  private static final int TRIM_DELAY_DIVISOR = 16;

  /// The delay before a trim is proposed again, in case the last proposal was lost.
  private static final long RETRY_NANOS = 1_000_000_000;

  /// When to trim each topic, on this node's clock.
  private final Map<String, Long> trims = new TreeMap<>();

  private long nextTrimNanos = NEVER;
  private boolean isLeader;

  /// How far the logical time in the replicated log is ahead of this node's clock.
  private long clockOffsetNanos;

  @Override
  protected byte[] watched(String name) {
    return Bytes.prefixed(TopicState.TOPIC, Bytes.utf8(name));
  }

  /// Returns when a write should wake the readers: 0 for immediately, or `NEVER`.
  @Override
  protected long dueNanos(Entry written) {
    // A reader id of 0 or less means that the subscriber has no active reader.
    boolean wakesReaders =
        TopicState.isTopic(written.key())
            || TopicState.read(TopicMessages.SUBSCRIBER, written.value()).reader() <= 0;
    return wakesReaders ? 0 : NEVER;
  }

  @Override
  public void lead(long nowNanos, StateHistory state) {
    follow();
    isLeader = true;
    clockOffsetNanos = state.nowNanos() - nowNanos;
    state.walk(
        KeyRange.ofPrefix(new byte[] {TopicState.TOPIC}),
        Order.ASCENDING,
        Integer.MAX_VALUE,
        entry -> {
          onWritten(nowNanos, entry);
          return true;
        });
  }

  @Override
  public void follow() {
    isLeader = false;
    trims.clear();
    nextTrimNanos = NEVER;
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    super.applied(nowNanos, applied);
    if (isLeader && applied instanceof Applied.Executed executed) {
      executed.written().forEach(entry -> onWritten(nowNanos, entry));
    }
  }

  private void onWritten(long nowNanos, Entry entry) {
    if (TopicState.isTopic(entry.key())) {
      scheduleTrim(
          TopicState.topic(entry.key()),
          entry.tombstone()
              ? NEVER
              : trimTime(nowNanos, TopicState.read(TopicMessages.TOPIC, entry.value())));
    }
  }

  private long trimTime(long nowNanos, TopicRecord topic) {
    TopicRecord.Retention limits = topic.retention();
    // While a laggard holds the messages back, only the owner's limits can remove any.
    boolean free = topic.laggard().isEmpty();
    if (topic.isTooLarge() && (free || limits.dropsUnreadBySize())) {
      return nowNanos;
    }
    long trimAgeNanos = limits.nanos() + limits.nanos() / TRIM_DELAY_DIVISOR;
    return topic.hasMessages() && (free || limits.dropsUnreadByAge())
        ? topic.oldestNanos() + trimAgeNanos - clockOffsetNanos
        : NEVER;
  }

  private void scheduleTrim(String topic, long atNanos) {
    Long previousNanos = atNanos == NEVER ? trims.remove(topic) : trims.put(topic, atNanos);
    if (previousNanos == null || previousNanos != atNanos) {
      nextTrimNanos = trims.values().stream().mapToLong(each -> each).min().orElse(NEVER);
    }
  }

  @Override
  public long deadlineNanos() {
    return nextTrimNanos;
  }

  /// Returns the logical time of the next trim if it lies in the future, and otherwise `NEVER`.
  @Override
  public long awaitedNanos(StateHistory state) {
    boolean inFuture =
        nextTrimNanos != NEVER && nextTrimNanos + clockOffsetNanos > state.nowNanos();
    return inFuture ? nextTrimNanos + clockOffsetNanos : NEVER;
  }

  /// Returns up to `max` trim commands that are due, and schedules a retry for each.
  @Override
  public List<byte[]> due(long nowNanos, int max) {
    List<String> due =
        trims.entrySet().stream()
            .filter(each -> each.getValue() <= nowNanos)
            .limit(Math.max(0, max))
            .map(Map.Entry::getKey)
            .toList();
    due.forEach(topic -> scheduleTrim(topic, nowNanos + RETRY_NANOS));
    return due.stream()
        .map(topic -> TopicMessages.COMMANDS.encode(new TopicCommand.Trim(topic)))
        .toList();
  }
}
