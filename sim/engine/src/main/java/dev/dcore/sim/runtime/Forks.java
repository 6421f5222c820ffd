package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Mix;
import java.util.Arrays;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An immutable list of *forks*: points in virtual time at which a simulated run is reseeded. Runs
/// that `--guided` saved in release 0.6 or earlier have them. A fork during the fault injection
/// phase may also start one extra fault.
///
/// In text form, `3.211:41,5.049:77` means "reseed with 41 at 3.211 s, and with 77 at 5.049 s".
@Internal
public final class Forks {
  /// No forks: the seed alone determines the run.
  public static final Forks NONE = new Forks(new long[0], new long[0]);

  /// The time of a fork is a whole number of milliseconds, which keeps the text form short.
  public static final long STEP_NANOS = 1_000_000;

  private static final long MILLIS_PER_SECOND = 1_000;
  private static final Pattern FORK = Pattern.compile("(\\d{1,9})\\.(\\d{3}):(\\d{1,18})");

  /// The time of each fork, in ascending order.
  private final long[] nanos;

  private final long[] seeds;

  private Forks(long[] nanos, long[] seeds) {
    this.nanos = nanos;
    this.seeds = seeds;
  }

  /// Reads the text of [#toString].
  ///
  /// @throws IllegalArgumentException if it is malformed, or its times do not increase
  public static Forks parse(String text) {
    Forks forks = NONE;
    for (String entry : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      Matcher fork = FORK.matcher(entry);
      if (!fork.matches()) {
        throw new IllegalArgumentException(
            "expected a fork such as 3.211:41, but got \"" + entry + '"');
      }
      long atNanos = Long.parseLong(fork.group(1) + fork.group(2)) * STEP_NANOS;
      if (!forks.isEmpty() && atNanos <= forks.lastNanos()) {
        throw new IllegalArgumentException(
            "fork " + entry + " is not later than the one before it");
      }
      forks = forks.then(atNanos, Long.parseLong(fork.group(3)));
    }
    return forks;
  }

  /// Returns a copy with a new last fork at `atNanos`, rounded up to a whole millisecond. Existing
  /// forks at or after that time are dropped.
  public Forks then(long atNanos, long seed) {
    long roundedNanos = Math.ceilDiv(atNanos, STEP_NANOS) * STEP_NANOS;
    int kept = countUpTo(roundedNanos - 1);
    Forks next = new Forks(Arrays.copyOf(nanos, kept + 1), Arrays.copyOf(seeds, kept + 1));
    next.nanos[kept] = roundedNanos;
    next.seeds[kept] = seed;
    return next;
  }

  public boolean isEmpty() {
    return nanos.length == 0;
  }

  /// Returns the time of each fork, in ascending order.
  public long[] nanos() {
    return nanos.clone();
  }

  /// Returns the time of the last fork, or 0 if there is none.
  public long lastNanos() {
    return isEmpty() ? 0 : nanos[nanos.length - 1];
  }

  /// Returns the value to mix into all random choices at this time. It is derived from the most
  /// recent fork, and is 0 before the first fork.
  long salt(long nowNanos) {
    int count = countUpTo(nowNanos);
    return count == 0 ? 0 : Mix.combine(nanos[count - 1], seeds[count - 1]);
  }

  private int countUpTo(long nowNanos) {
    int count = nanos.length;
    while (count > 0 && nanos[count - 1] > nowNanos) {
      count--;
    }
    return count;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Forks forks
        && Arrays.equals(nanos, forks.nanos)
        && Arrays.equals(seeds, forks.seeds);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(nanos) + Arrays.hashCode(seeds);
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(",");
    for (int i = 0; i < nanos.length; i++) {
      long millis = nanos[i] / STEP_NANOS;
      long seconds = millis / MILLIS_PER_SECOND;
      text.add(
          String.format(Locale.ROOT, "%d.%03d:%d", seconds, millis % MILLIS_PER_SECOND, seeds[i]));
    }
    return text.toString();
  }
}
