package dev.dcore.io.http;

import dev.dcore.io.platform.ClientMemory;
import dev.dcore.io.platform.OrderedSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Limits the memory of responses that clients have not read yet. When the budget is exhausted, the
/// client that has stalled longest is disconnected, so that it cannot starve the others.
/// Thread-safe.
final class ResponseBudget {
  /// Maximum size of a response that may use the *reserve*. The reserve is a separate memory pool,
  /// so medium responses such as metrics need not wait when large ones have used up the main
  /// budget.
  private static final int MEDIUM_BYTES = 256 << 10;

  /// The ratio of the main budget's size to the reserve's. The reserve comes on top of the main
  /// budget.
  private static final int RESERVE_DIVISOR = 8;

  /// While other responses wait for memory, a client's stall timeout is divided by this.
  private static final int STALL_DIVISOR = 10;

  /// How often a waiting response checks for a stalled client.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// The main budget. A `Room` is a semaphore over bytes, and a `Room.Share` is one response's
  /// reservation in it.
  private final Room room;

  private final Room reserve;
  private final long stallNanos;
  private final Set<Holder> holders = new OrderedSet<>();

  ResponseBudget(HttpLimits limits, ClientMemory memory) {
    this.room = new Room(limits.answerBytesMax(), memory.claim(ClientMemory.Use.RESPONSES), 1);
    this.reserve =
        new Room(
            limits.answerBytesMax() / RESERVE_DIVISOR, memory.claim(ClientMemory.Use.REPORTS), 1);
    this.stallNanos = limits.stallWait().toNanos() / STALL_DIVISOR;
  }

  Room room() {
    return room;
  }

  /// The memory reservation of one response. Confined to the thread that sends the response.
  final class Holder implements AutoCloseable {
    private final Room.Share mainShare = room.new Share();
    private final Room.Share reserveShare = reserve.new Share();
    private final Runnable disconnect;
    private volatile long lastReadNanos;
    private volatile boolean evicted;

    Holder(Runnable disconnect) {
      this.disconnect = disconnect;
    }

    /// Reserves memory for the response. If the budget is exhausted, waits while stalled clients
    /// are disconnected one by one.
    ///
    /// @return false if there is still not enough memory
    boolean take(int bytes) throws InterruptedException {
      if (bytes <= Room.SMALL_BYTES) {
        return true;
      }
      long deadline = System.nanoTime() + 2 * stallNanos;
      boolean lastAttempt = false;
      while (!(bytes <= MEDIUM_BYTES && reserveShare.resize(bytes, Duration.ZERO))
          && !mainShare.resize(bytes, POLL_INTERVAL)) {
        if (lastAttempt) {
          return false;
        }
        long now = System.nanoTime();
        // After the deadline, keep waiting only while an eviction is about to free memory.
        // Otherwise make one last attempt.
        lastAttempt =
            !evictStalledBefore(Math.min(now, deadline) - stallNanos) && now - deadline > 0;
      }
      progressed();
      holders.add(this);
      return true;
    }

    /// Records that the client has read more of the response, and so is not stalled.
    void progressed() {
      lastReadNanos = System.nanoTime();
    }

    @Override
    public void close() {
      mainShare.close();
      reserveShare.close();
      holders.remove(this);
    }
  }

  /// Disconnects the client that has stalled longest, among those that are still connected. A
  /// client counts as stalled if it has read nothing since the time `nanos`.
  ///
  /// @return whether any client has stalled, which means that memory will soon be freed
  private synchronized boolean evictStalledBefore(long nanos) {
    List<Holder> stalled = holders.stream().filter(each -> each.lastReadNanos - nanos < 0).toList();
    stalled.stream()
        .filter(each -> !each.evicted)
        .min(Comparator.comparingLong(each -> each.lastReadNanos))
        .ifPresent(
            oldest -> {
              oldest.evicted = true;
              oldest.disconnect.run();
            });
    return !stalled.isEmpty();
  }
}
