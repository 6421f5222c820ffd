package dev.dcore.etcd;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.metrics.Health;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// Checks whether a node is ready for etcd's clients. The node must be up, must not be draining or
/// stopping, and must not have detected a second store in its cluster (a split brain).
/// [HealthProbe] separately checks that keys can be read. Thread-safe.
final class Readiness {
  private final Node node;
  private final SharedTask<Health> splitBrainCheck;

  Readiness(Node node) {
    this.node = node;
    this.splitBrainCheck = new SharedTask<>(() -> Health.oneStore(node));
  }

  boolean isDraining() {
    return node.phase() == Phase.DRAINING;
  }

  /// Returns the reasons why clients should use another member. There are no reasons if this node
  /// is ready.
  CompletableFuture<Health> health() {
    Phase phase = node.phase();
    return phase == Phase.UP
        ? splitBrainCheck.run()
        : CompletableFuture.completedFuture(
            new Health(List.of(node.name() + " is " + phase.name().toLowerCase(Locale.ROOT))));
  }
}
