package dev.dcore.kernel.chaos;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.TypedSpan;
import java.math.BigDecimal;
import java.time.Duration;

/// The delay and loss that an injected fault imposes on network frames from one member to another.
///
/// @param delay the latency that is added to each frame
/// @param jitter the maximum deviation from `delay` in either direction. The deviation is uniformly
///   distributed.
/// @param drop the fraction of datagrams that are lost, from 0 to 1. On a stream connection, lost
///   frames are retransmitted, as in TCP.
@Api
public record Link(Duration delay, Duration jitter, double drop) {
  /// Maximum delay. It exceeds every timeout of a cluster.
  private static final Duration DELAY_MAX = Duration.ofMinutes(1);

  /// A link without delay or loss.
  public static final Link CLEAR = new Link(Duration.ZERO, Duration.ZERO, 0);

  /// A link that drops everything, as in a partition.
  public static final Link CUT = new Link(Duration.ZERO, Duration.ZERO, 1);

  public Link {
    if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
      throw new IllegalArgumentException(
          "--delay must be from 0s to " + DELAY_MAX.toSeconds() + "s, not " + text(delay));
    }
    if (jitter.isNegative() || jitter.compareTo(delay) > 0) {
      throw new IllegalArgumentException(
          "a --jitter of " + text(jitter) + " needs a --delay that is at least as long");
    }
    if (!(drop >= 0 && drop <= 1)) {
      throw new IllegalArgumentException("--drop must be from 0% to 100%");
    }
  }

  /// Returns whether the link has no delay, jitter or loss.
  public boolean isClear() {
    return equals(CLEAR);
  }

  /// Returns whether the link drops everything.
  public boolean isCut() {
    return drop == 1;
  }

  /// Returns the combined effect of two faults on one link.
  ///
  /// @hidden
  @Internal
  public Link and(Link other) {
    if (isClear()) {
      return other;
    }
    if (other.isClear()) {
      return this;
    }
    Duration totalDelay = delay.plus(other.delay);
    return new Link(
        totalDelay.compareTo(DELAY_MAX) > 0 ? DELAY_MAX : totalDelay,
        jitter.compareTo(other.jitter) > 0 ? jitter : other.jitter,
        isCut() || other.isCut() ? 1 : 1 - (1 - drop) * (1 - other.drop));
  }

  /// Returns the delay of one frame.
  ///
  /// @param randomFraction a uniformly distributed number from 0 to 1
  /// @hidden
  @Internal
  public long delayNanos(double randomFraction) {
    return delay.toNanos() + (long) ((2 * randomFraction - 1) * jitter.toNanos());
  }

  /// Returns the link as command-line options, such as `--delay 200ms --drop 5%`.
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    if (!delay.isZero()) {
      text.append(" --delay ").append(text(delay));
    }
    if (!jitter.isZero()) {
      text.append(" --jitter ").append(text(jitter));
    }
    if (drop > 0) {
      BigDecimal percent = BigDecimal.valueOf(drop).movePointRight(2).stripTrailingZeros();
      text.append(" --drop ").append(percent.toPlainString()).append('%');
    }
    return text.toString().strip();
  }

  static String text(Duration span) {
    return TypedSpan.text(span.toMillis());
  }
}
