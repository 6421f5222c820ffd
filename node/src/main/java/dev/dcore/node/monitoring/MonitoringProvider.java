package dev.dcore.node.monitoring;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.Node;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Optional;

/// The service interface through which this package calls the node's implementation. It is public
/// only so that another package can implement it.
@Internal
public interface MonitoringProvider {
  /// The metrics of one node in one registry.
  interface Meters extends AutoCloseable {
    /// Updates the gauges.
    void refresh();

    /// Registers the `Metric.HTTP_REQUESTS` timer for one combination of method, route and status.
    Timer requests(String method, String route, int status);

    /// Stops recording like [#close], and also removes the meters from the registry.
    void remove();

    /// Stops recording.
    @Override
    void close();
  }

  /// Starts recording the metrics of a node.
  Meters meters(Node node, MeterRegistry registry);

  /// Tests whether the node's coordinator (the system that stores its keys) accepts a write within
  /// `timeout`. Returns the reason if it does not.
  Optional<String> probeCoordinator(Node node, Duration timeout);
}
