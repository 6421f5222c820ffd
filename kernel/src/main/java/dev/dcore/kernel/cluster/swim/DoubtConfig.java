package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.annotations.Internal;

/// Settings of the [GrayFailureDetector], which reports a member if most direct pings to it fail.
/// Such a report is called a *doubt*.
///
/// @param pings the number of follow-up pings after a direct ping times out; 0 disables the
///   detector
/// @param failures how many follow-up pings must fail to cause a [GrayReport]
/// @param spacingNanos the interval between follow-up pings
@Internal
public record DoubtConfig(int pings, int failures, long spacingNanos) {
  static final DoubtConfig OFF = new DoubtConfig(0, 0, 1);

  /// @throws IllegalArgumentException if a component is out of range
  public DoubtConfig {
    if (pings < 0 || pings > 16 || failures < 0 || failures > pings) {
      throw new IllegalArgumentException(
          "pings must be from 0 to 16, and failures must be from 0 to pings");
    }
    if (spacingNanos <= 0) {
      throw new IllegalArgumentException("spacingNanos must be positive");
    }
  }

  /// Returns a copy in which the interval between pings is divided by the factor.
  DoubtConfig faster(int factor) {
    return new DoubtConfig(pings, failures, spacingNanos / factor);
  }
}
