package dev.dcore.spring;

import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/// Reports `UP` while the cluster is usable, `OUT_OF_SERVICE` while it is not, and `DOWN` once the
/// member has stopped.
final class DcoreHealthIndicator extends AbstractHealthIndicator {
  private final Dcore dcore;

  /// Requested only once, because the member retains each such future.
  private volatile @Nullable Future<Void> down;

  DcoreHealthIndicator(Dcore dcore) {
    super("The health check of dcore failed");
    this.dcore = dcore;
  }

  @Override
  protected void doHealthCheck(Health.Builder health) throws InterruptedException {
    health.withDetail("name", dcore.name());
    if (dcore instanceof Node node) {
      health.withDetail("address", node.address().toString());
      if (isDown(node)) {
        String detail = node.phaseDetail();
        health
            .down()
            .withDetail("reasons", List.of(detail.isEmpty() ? "the member has stopped" : detail));
        return;
      }
    }
    List<String> problems = Readiness.problems(dcore);
    if (problems.isEmpty()) {
      health.up();
    } else {
      health.outOfService().withDetail("reasons", problems);
    }
  }

  private boolean isDown(Node node) {
    Future<Void> known = down;
    if (known == null) {
      known = node.whenDown();
      down = known;
    }
    return known.isDone();
  }
}
