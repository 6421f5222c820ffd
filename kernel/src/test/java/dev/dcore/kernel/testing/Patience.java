package dev.dcore.kernel.testing;

import java.time.Duration;

/// How long a test waits in real time for something that must happen. A passing test never reaches
/// this limit, so a generous value costs no time.
public final class Patience {
  public static final int PATIENCE_SECONDS = 120;
  public static final int PATIENCE_MILLIS = 1_000 * PATIENCE_SECONDS;
  public static final Duration PATIENCE = Duration.ofSeconds(PATIENCE_SECONDS);

  /// The limit for a full Maven build, or for a program that runs about as long.
  public static final Duration BUILD_PATIENCE = Duration.ofMinutes(10);

  private Patience() {}
}
