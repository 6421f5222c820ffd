package dev.dcore.checks.cluster;

import dev.dcore.kernel.testing.Programs;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.Optional;

/// Detects whether tests can create network namespaces.
public final class Namespaces {
  private Namespaces() {}

  /// The reason why namespaces are unavailable, or empty if they are available.
  public static Optional<String> missing() {
    return Programs.missing("ip", "nft").or(Namespaces::refused);
  }

  private static Optional<String> refused() {
    try (Namespace trial = Namespace.make()) {
      trial.filter("list ruleset");
      return Optional.empty();
    } catch (TestbedFailed e) {
      return Optional.of(
          "network namespaces need root and a kernel with nftables (" + e.sentence() + ")");
    }
  }
}
