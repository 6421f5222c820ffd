package dev.dcore.io.http;

import dev.dcore.io.internal.platform.ClientMemory;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// A memory budget for the bodies of concurrent HTTP requests or responses. It works as a fair
/// semaphore over bytes. Small bodies are not counted. Thread-safe.
final class ByteSemaphore {
  /// Bodies up to this size are not counted, however many connections there are.
  static final int SMALL_BYTES = 16 << 10;

  /// The bytes per permit, since a semaphore counts in an `int`.
  private static final int UNIT_BYTES = 1 << 10;

  private final int units;
  private final Semaphore free;
  private final ClientMemory.Claim memory;
  private final long unitCost;

  /// Creates a budget.
  ///
  /// @param bytes the size of this budget
  /// @param memory an account in the process-wide memory budget. Every reservation is also charged
  ///   to this account, and succeeds only if both budgets have space
  /// @param copies how many copies of a body exist in memory. `memory` is charged for each copy
  ByteSemaphore(long bytes, ClientMemory.Claim memory, int copies) {
    this.units = Math.toIntExact(bytes / UNIT_BYTES);
    this.free = new Semaphore(units, true);
    this.memory = memory;
    this.unitCost = (long) copies * UNIT_BYTES;
  }

  /// The reservation of one request or response. Confined to one thread.
  final class Share implements AutoCloseable {
    private int heldUnits;

    /// Grows or shrinks this reservation. A size above the total budget is capped at the total.
    ///
    /// @param wait how long to wait for memory; waiters are served in order of arrival
    /// @return false on timeout, which leaves the reservation unchanged
    boolean resize(long bytes, Duration wait) throws InterruptedException {
      int wantedUnits = bytes <= SMALL_BYTES ? 0 : (int) Math.min(units, bytes / UNIT_BYTES + 1);
      if (wantedUnits > heldUnits) {
        return grow(wantedUnits, wait);
      }
      shrink(wantedUnits);
      return true;
    }

    private boolean grow(int wantedUnits, Duration wait) throws InterruptedException {
      long deadline = System.nanoTime() + wait.toNanos();
      if (!free.tryAcquire(wantedUnits - heldUnits, wait.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
      // Release the current charge before waiting for the larger one. Two reservations that each
      // held memory while waiting for more could deadlock.
      memory.add(-heldUnits * unitCost);
      boolean fits = false;
      try {
        fits =
            memory.tryAdd(wantedUnits * unitCost, Duration.ofNanos(deadline - System.nanoTime()));
      } finally {
        if (fits) {
          heldUnits = wantedUnits;
        } else {
          memory.add(heldUnits * unitCost);
          free.release(wantedUnits - heldUnits);
        }
      }
      return fits;
    }

    private void shrink(int wantedUnits) {
      if (wantedUnits < heldUnits) {
        memory.add((wantedUnits - heldUnits) * unitCost);
        free.release(heldUnits - wantedUnits);
        heldUnits = wantedUnits;
      }
    }

    boolean isHeld() {
      return heldUnits > 0;
    }

    @Override
    public void close() {
      shrink(0);
    }
  }
}
