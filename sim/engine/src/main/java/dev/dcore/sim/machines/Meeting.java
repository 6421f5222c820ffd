package dev.dcore.sim.machines;

/// How a timeout is made to meet its *work*: the thread that would have cancelled it, or ended its
/// wait early. That thread is held until the deadline. The thread that handles the expiry is then
/// preempted, and the work runs in between.
///
/// @param thread the number of the work's thread
/// @param point how many preemption points that thread has reached when it is held
/// @param wakeUps how often it has woken up since the last of them
/// @param timeout the number of the timeout, among those of the run
/// @param skipped how many preemption points the expiry passes before the work runs
public record Meeting(int thread, int point, int wakeUps, int timeout, int skipped) {
  /// The name of the surprise, whose number is the [#code].
  public static final String LABEL = "world/preemption/timeout";

  Meeting after(int points) {
    return new Meeting(thread, point, wakeUps, timeout, points);
  }

  /// Returns the fields as one number, in groups of decimal digits.
  long code() {
    return (((point * 10_000L + thread) * 100 + wakeUps) * 1_000 + timeout) * 100 + skipped;
  }

  public static Meeting of(long code) {
    return new Meeting(
        (int) (code / 10_000_000 % 10_000),
        (int) (code / 100_000_000_000L),
        (int) (code / 100_000 % 100),
        (int) (code / 100 % 1_000),
        (int) (code % 100));
  }
}
