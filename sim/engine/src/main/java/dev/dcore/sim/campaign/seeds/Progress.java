package dev.dcore.sim.campaign.seeds;

import dev.dcore.kernel.internal.base.TypedSpan;
import java.io.Console;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/// A progress line on stderr, which is overwritten in place on a terminal. Thread-safe.
public final class Progress {
  private static final long PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  /// If stderr is not a terminal, updates are this many times less frequent.
  private static final int LOG_PERIODS = 20;

  /// The remaining time is estimated once 1/20 of the work is done, or after ten seconds.
  private static final int WARM_UP_DIVISOR = 20;

  private final boolean terminal = isTerminal();

  private final long startNanos = System.nanoTime();
  private long lastUpdateNanos = startNanos;

  /// Shows that `done` of `total` items have finished, with an estimate of the remaining time.
  public synchronized void showCompleted(int done, int total, String itemName) {
    long now = System.nanoTime();
    // Delay the estimate, because the first runs are slow until the JIT has compiled their code.
    boolean canEstimate =
        done * WARM_UP_DIVISOR >= total || now - startNanos > LOG_PERIODS * PERIOD_NANOS;
    if (done < total && canEstimate && tryStartUpdate(now)) {
      long remainingNanos = (now - startNanos) / done * (total - done);
      String line =
          String.format(
              Locale.ROOT,
              "%,d of %,d %s, %s left",
              done,
              total,
              itemName,
              TypedSpan.text(
                  Duration.ofSeconds(Duration.ofNanos(remainingNanos).toSeconds() + 1).toMillis()));
      print(line);
    }
  }

  /// Shows this line, unless the last update was too recent.
  public synchronized void show(String line) {
    if (tryStartUpdate(System.nanoTime())) {
      print(line);
    }
  }

  /// Returns whether an update is due. If so, records `now` as the time of the last update.
  private boolean tryStartUpdate(long now) {
    boolean isDue = now - lastUpdateNanos > (terminal ? PERIOD_NANOS : LOG_PERIODS * PERIOD_NANOS);
    lastUpdateNanos = isDue ? now : lastUpdateNanos;
    return isDue;
  }

  private void print(String line) {
    System.err.print(terminal ? "\r\033[K" + line : "dcore: " + line + "\n");
    System.err.flush();
  }

  /// Replaces the progress line with a permanent line.
  public static void announce(String line) {
    System.err.println(isTerminal() ? "\r\033[K" + line : line);
  }

  /// Whether stderr is a terminal. The launcher lists the descriptors that are, because the JVM
  /// knows that only of stdin and stdout together.
  private static boolean isTerminal() {
    String descriptors = System.getProperty("dcore.terminals");
    return descriptors != null
        ? descriptors.contains("2")
        : Stream.ofNullable(System.console()).anyMatch(Console::isTerminal);
  }

  /// Erases the progress line.
  public void clear() {
    if (terminal) {
      System.err.print("\r\033[K");
      System.err.flush();
    }
  }
}
