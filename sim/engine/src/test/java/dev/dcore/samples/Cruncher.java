package dev.dcore.samples;

/// Leaves a thread behind, in a loop that has no preemption point.
public final class Cruncher {
  private Cruncher() {}

  public static void main(String[] arguments) {
    Thread.ofPlatform().daemon().start(Cruncher::supervise);
  }

  private static void supervise() {
    while (true) {
      try {
        crunch();
      } catch (Throwable _) {
        // It survives even the error with which the simulator ends a thread.
      }
    }
  }

  private static void crunch() {
    long odd = 1;
    while (odd != 0) {
      odd += 2;
    }
  }
}
