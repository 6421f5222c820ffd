package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;

/// The leader's background task for [QuotaMachine]. When a quota is created, the records that
/// already exist under its key prefix must be counted. Each `Count` command counts one page of
/// them. This class proposes these commands until the count is complete, so that it finishes even
/// if the agent that set the quota has stopped. The state of this class is not replicated.
final class QuotaCompanion implements Companion {
  /// The pause between two pages, which leaves most of the time for other commands.
  private static final long PAUSE_NANOS = 100_000_000L;

  /// The prefixes that are still being counted; empty unless this node leads.
  private final TreeSet<String> counting = new TreeSet<>();

  private boolean isLeader;
  private long dueNanos;

  @Override
  public void lead(long nowNanos, StateHistory state) {
    follow();
    isLeader = true;
    QuotaMachine.all(state).forEach(quota -> onQuota(nowNanos, quota));
  }

  @Override
  public void follow() {
    isLeader = false;
    counting.clear();
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    if (isLeader && applied instanceof Applied.Executed executed) {
      for (Entry entry : executed.written()) {
        if (entry.tombstone()) {
          counting.remove(new String(entry.key(), StandardCharsets.UTF_8));
        } else {
          onQuota(nowNanos, Quota.decode(entry.value()));
        }
      }
    }
  }

  private void onQuota(long nowNanos, Quota quota) {
    if (!quota.counting()) {
      counting.remove(quota.prefix());
    } else if (counting.add(quota.prefix())) {
      dueNanos = nowNanos + PAUSE_NANOS;
    }
  }

  @Override
  public long deadlineNanos() {
    return counting.isEmpty() ? NEVER : dueNanos;
  }

  @Override
  public List<byte[]> due(long nowNanos, int max) {
    if (max == 0 || counting.isEmpty() || nowNanos < dueNanos) {
      return List.of();
    }
    dueNanos = nowNanos + PAUSE_NANOS;
    return List.of(QuotaMachine.COMMANDS.encode(new QuotaMachine.Count(counting.first())));
  }
}
