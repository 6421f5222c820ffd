package dev.dcore.io.http;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Memory that large things of several requests share; small ones are not counted. Thread-safe.
final class Room {
  /// Bytes that each connection may have without being counted, however many there are.
  static final int SMALL_BYTES = 16 << 10;

  /// Permits are ints.
  private static final int UNIT_BYTES = 1 << 10;

  private final int units;
  private final Semaphore free;

  Room(long bytes) {
    this.units = Math.toIntExact(bytes / UNIT_BYTES);
    this.free = new Semaphore(units, true);
  }

  /// One user's part of it. Confined to a thread.
  final class Share implements AutoCloseable {
    private int held;

    /// Makes this share fit this many bytes; a share that asks for more than there are takes all.
    ///
    /// @param wait how long others may take to make room, in the order in which they ask
    /// @return whether there is room; if not, the share is as it was
    boolean resize(long bytes, Duration wait) throws InterruptedException {
      int wanted = bytes <= SMALL_BYTES ? 0 : (int) Math.min(units, bytes / UNIT_BYTES + 1);
      if (wanted > held && !free.tryAcquire(wanted - held, wait.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
      if (wanted < held) {
        free.release(held - wanted);
      }
      held = wanted;
      return true;
    }

    boolean isHeld() {
      return held > 0;
    }

    @Override
    public void close() {
      free.release(held);
      held = 0;
    }
  }
}
