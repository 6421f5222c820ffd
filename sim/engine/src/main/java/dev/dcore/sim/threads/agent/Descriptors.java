package dev.dcore.sim.threads.agent;

import java.io.FileDescriptor;
import java.util.concurrent.atomic.AtomicInteger;

/// Assigns numbers to simulated file descriptors. The numbers are higher than any real descriptor,
/// so passing one to a real system call fails. Concurrent runs never use the same number.
public final class Descriptors {
  private static final int FIRST = 1 << 30;
  private static final long NUMBER = Memory.raw().objectFieldOffset(FileDescriptor.class, "fd");
  private static final AtomicInteger COUNTER = new AtomicInteger();

  private Descriptors() {}

  public static int number(FileDescriptor fd) {
    return Memory.raw().getInt(fd, NUMBER);
  }

  public static boolean isSimulated(int number) {
    return number >= FIRST;
  }

  /// Assigns a new simulated number to the descriptor, and returns the number.
  public static int simulate(FileDescriptor fd) {
    int number = FIRST | (COUNTER.getAndIncrement() & (FIRST - 1));
    Memory.raw().putInt(fd, NUMBER, number);
    return number;
  }

  /// Marks the descriptor as closed.
  public static void invalidate(FileDescriptor fd) {
    Memory.raw().putInt(fd, NUMBER, -1);
  }
}
