package dev.dcore.io.internal.security;

import dev.dcore.kernel.internal.identity.Entropy;
import java.security.SecureRandom;

/// Secure random numbers from the operating system. Thread-safe.
public final class SystemEntropy implements Entropy {
  private final SecureRandom random = new SecureRandom();

  @Override
  public long nextLong() {
    return random.nextLong();
  }
}
