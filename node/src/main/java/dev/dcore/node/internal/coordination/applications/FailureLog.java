package dev.dcore.node.internal.coordination.applications;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.recipes.Supervisor.Run;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the failures of a node's applications. Also reports them to the [Platform], so that a
/// simulation shows them even if logging is off.
final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationRuns.class);

  private final Platform platform = Platform.current();

  /// Reports that an application instance has failed.
  ///
  /// @param description the text that follows the application's name in the message, such as
  ///   `failed to start`
  void report(Run run, String description, Throwable cause) {
    LOG.warn("the application {} {}", run, description, cause);
    platform.applicationFailed("the application " + run + " " + description, cause);
  }
}
