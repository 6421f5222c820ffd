package dev.dcore.io.http;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.platform.OrderedSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Limits the memory of responses that clients have not read yet. When the budget is exhausted, the
/// client that has stalled longest is disconnected, so that it cannot starve the others.
///
/// Streams that send the same event share one copy of it. Otherwise a large event would fill the
/// budget once for each stalled watcher, and those that read would wait for all the evictions. A
/// stream that can repeat its event gives up that memory instead of its connection, and much
/// sooner. Thread-safe.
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

  private static final byte[] NO_EVENT = {};

  final ByteSemaphore main;
  private final ByteSemaphore reserve;
  private final long stallNanos;
  private final Set<Holder> holders = new OrderedSet<>();

  /// The reservations that hold an event. Guarded by this.
  private final List<Reservation> events = new ArrayList<>();

  ResponseBudget(HttpLimits limits, ClientMemory memory) {
    this.main =
        new ByteSemaphore(limits.answerBytesMax(), memory.claim(ClientMemory.Use.RESPONSES), 1);
    this.reserve =
        new ByteSemaphore(
            limits.answerBytesMax() / RESERVE_DIVISOR, memory.claim(ClientMemory.Use.REPORTS), 1);
    this.stallNanos = limits.stallWait().toNanos() / STALL_DIVISOR;
  }

  /// The memory of one response, or of one event. Once it is shared, it is guarded by the budget.
  private final class Reservation {
    private final ByteSemaphore.Share mainShare = main.new Share();
    private final ByteSemaphore.Share reserveShare = reserve.new Share();
    private byte[] event = NO_EVENT;
    private int users = 1;

    boolean tryResize(int bytes) throws InterruptedException {
      return (bytes <= MEDIUM_BYTES && reserveShare.resize(bytes, Duration.ZERO))
          || mainShare.resize(bytes, POLL_INTERVAL);
    }
  }

  /// What one response has reserved. Used by the thread that sends the response, and by those that
  /// need its memory.
  final class Holder implements AutoCloseable {
    private final Runnable disconnect;
    private volatile @Nullable Reservation held;
    private volatile long lastReadNanos;
    private volatile boolean evicted;
    private volatile boolean repeatable;

    Holder(Runnable disconnect) {
      this.disconnect = disconnect;
    }

    /// Reserves memory for the response. If the budget is exhausted, waits while stalled clients
    /// are disconnected.
    ///
    /// @return false if there is still not enough memory
    boolean take(int bytes) throws InterruptedException {
      return bytes <= ByteSemaphore.SMALL_BYTES || take(new Reservation(), bytes, () -> false);
    }

    /// Like [#take(int)], and keeps a copy of a stream's event, which other streams may share.
    ///
    /// @param canRepeat whether the event may be dropped while the client is not reading
    boolean takeEvent(byte[] from, int start, int end, boolean canRepeat)
        throws InterruptedException {
      Reservation own = new Reservation();
      if (!take(own, end - start, () -> join(from, start, end))) {
        return false;
      }
      if (held == own) {
        own.event = Arrays.copyOfRange(from, start, end);
        synchronized (ResponseBudget.this) {
          events.add(own);
        }
      }
      repeatable = canRepeat;
      return true;
    }

    /// Copies a part of the event, and returns false if the event was dropped.
    boolean copyEvent(int from, byte[] to, int offset, int length) {
      Reservation reservation = held;
      if (reservation != null) {
        System.arraycopy(reservation.event, from, to, offset, length);
      }
      return reservation != null;
    }

    private boolean take(Reservation own, int bytes, BooleanSupplier joined)
        throws InterruptedException {
      long deadline = System.nanoTime() + 2 * stallNanos;
      boolean lastAttempt = false;
      while (!joined.getAsBoolean()) {
        if (own.tryResize(bytes)) {
          held = own;
          break;
        }
        if (lastAttempt) {
          return false;
        }
        long now = System.nanoTime();
        dropEventsUnreadSince(now - POLL_INTERVAL.toNanos());
        // After the deadline, keep waiting only while an eviction is about to free memory.
        // Otherwise make one last attempt.
        lastAttempt =
            !evictStalledBefore(Math.min(now, deadline) - stallNanos) && now - deadline > 0;
      }
      progressed();
      holders.add(this);
      return true;
    }

    private boolean join(byte[] from, int start, int end) {
      synchronized (ResponseBudget.this) {
        for (Reservation each : events) {
          if (Arrays.equals(each.event, 0, each.event.length, from, start, end)) {
            each.users++;
            held = each;
            return true;
          }
        }
        return false;
      }
    }

    /// Records that the client has read more of the response, and so is not stalled.
    void progressed() {
      lastReadNanos = System.nanoTime();
    }

    @Override
    public void close() {
      if (held != null) {
        release(this);
      }
    }
  }

  private synchronized void dropEventsUnreadSince(long nanos) {
    holders.stream()
        .filter(each -> each.repeatable && each.lastReadNanos - nanos < 0)
        .toList()
        .forEach(this::release);
  }

  private synchronized void release(Holder holder) {
    Reservation reservation = holder.held;
    holders.remove(holder);
    holder.held = null;
    holder.repeatable = false;
    if (reservation != null && --reservation.users == 0) {
      events.remove(reservation);
      reservation.mainShare.close();
      reservation.reserveShare.close();
    }
  }

  /// Disconnects the client that has stalled longest, among those that are still connected, and the
  /// stalled clients that share its event. A client counts as stalled if it has read nothing since
  /// the time `nanos`.
  ///
  /// @return whether any client has stalled, which means that memory will soon be freed
  private synchronized boolean evictStalledBefore(long nanos) {
    List<Holder> stalled = holders.stream().filter(each -> each.lastReadNanos - nanos < 0).toList();
    List<Holder> connected = stalled.stream().filter(each -> !each.evicted).toList();
    Reservation oldest =
        connected.stream()
            .min(Comparator.comparingLong(each -> each.lastReadNanos))
            .map(each -> each.held)
            .orElse(null);
    for (Holder each : connected) {
      if (oldest != null && each.held == oldest) {
        each.evicted = true;
        each.disconnect.run();
      }
    }
    return !stalled.isEmpty();
  }
}
