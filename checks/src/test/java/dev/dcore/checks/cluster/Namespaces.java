package dev.dcore.checks.cluster;

import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.List;
import java.util.Optional;

/// Whether tests can have network namespaces.
final class Namespaces {
  private Namespaces() {}

  /// Why there can be none here, in one sentence; empty when there can.
  static Optional<String> missing() {
    for (String tool : List.of("ip", "nft")) {
      if (Machine.find(tool).isEmpty()) {
        return Optional.of(
            "the command `"
                + tool
                + "` is missing: install the package "
                + (tool.equals("ip") ? "iproute2" : "nftables"));
      }
    }
    try (Namespace trial = Namespace.make()) {
      trial.filter("list ruleset");
      return Optional.empty();
    } catch (TestbedFailed e) {
      return Optional.of(
          "network namespaces need root and a kernel with nftables (" + e.sentence() + ")");
    }
  }
}
