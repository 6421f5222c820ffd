package dev.dcore.cli.applications;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.ApplicationReport;
import dev.dcore.node.Overview;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Waits until the agents of a cluster run their applications.
public final class ApplicationStart {
  /// Maximum time to wait, which is long enough for a failover. An application can be split into
  /// partitions, called shares. When a node crashes, its shares restart elsewhere only after the
  /// node's ten-second lease has expired.
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final Duration PROGRESS = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(100);

  /// Waiting stops after this many consecutive failures of an application that runs on every node.
  private static final int FAILURES_MAX = 3;

  /// The startup status of the applications: which one is not fully running yet, if any.
  ///
  /// @param reason a message that says what is not running and why; empty if everything is running
  /// @param failed whether an instance has failed, as opposed to being slow
  /// @param hopeless whether further waiting is pointless
  public record Missing(String reason, boolean failed, boolean hopeless) {}

  /// Asks an agent for the overview of its cluster.
  @FunctionalInterface
  public interface Overviews {
    Overview next() throws IOException;
  }

  private ApplicationStart() {}

  /// Polls the cluster until all applications are running, and returns the last status. Gives up on
  /// timeout, on cancellation, or if an application keeps failing.
  ///
  /// @param copies the file names of the applications that were copied into `folder`
  /// @param agents the number of agents that run the applications
  public static Missing await(
      Overviews overviews, Path folder, List<String> copies, int agents, BooleanSupplier cancelled)
      throws CommandFailed, InterruptedException {
    List<ApplicationSpec> specs = ApplicationFiles.specs(folder, copies, agents);
    long startedAt = System.nanoTime();
    long reportedAt = startedAt;
    boolean failed = false; // Never reset: a failed share briefly looks healthy after it moves.
    while (true) {
      Missing missing;
      try {
        missing = missing(reportsByMember(overviews.next()), specs, agents);
      } catch (IOException e) {
        missing = new Missing("the applications cannot be listed: " + e.getMessage(), false, false);
      }
      failed |= missing.failed;
      long now = System.nanoTime();
      boolean shouldStop = now - startedAt > TIMEOUT.toNanos() || cancelled.getAsBoolean();
      if (missing.reason.isEmpty() || missing.hopeless || shouldStop) {
        return new Missing(missing.reason, failed, missing.hopeless);
      }
      if (now - reportedAt > PROGRESS.toNanos()) {
        reportedAt = now;
        System.err.println("waiting, because " + missing.reason + "…");
      }
      Thread.sleep(POLL);
    }
  }

  private static Map<String, List<ApplicationReport>> reportsByMember(Overview overview) {
    Map<String, List<ApplicationReport>> byMember = new LinkedHashMap<>();
    overview.members().forEach(member -> byMember.put(member.name(), member.applications()));
    return byMember;
  }

  static Missing missing(
      Map<String, List<ApplicationReport>> byMember, List<ApplicationSpec> specs, int agents) {
    Missing result = new Missing("", false, false);
    for (ApplicationSpec spec : specs) {
      // A "placed" application runs one instance per share. Any other runs one instance per agent.
      Missing missing = missing(byMember, spec, spec.isPlaced() ? spec.shares() : agents);
      if (missing.hopeless) {
        return missing;
      }
      // Report the first application that has failed, or else the first that is not running yet.
      result = result.reason.isEmpty() || (missing.failed && !result.failed) ? missing : result;
    }
    return result;
  }

  private static Missing missing(
      Map<String, List<ApplicationReport>> byMember, ApplicationSpec spec, int expectedInstances) {
    int running = 0;
    String reason = "the application " + spec.name() + " is not running";
    String detail = " yet";
    boolean failed = false;
    for (Map.Entry<String, List<ApplicationReport>> member : byMember.entrySet()) {
      for (ApplicationReport run : member.getValue()) {
        if (!run.name().equals(spec.name())) {
          continue;
        }
        if (run.state().equals("running")) {
          running++;
        } else if (!run.note().isEmpty()) {
          detail = " on " + member.getKey() + ": " + run.note();
          failed |= run.failures() > 0;
          if (!spec.isPlaced() && run.failures() >= FAILURES_MAX) {
            return new Missing(reason + detail, true, true);
          }
        }
      }
    }
    boolean allRunning = running >= expectedInstances;
    return new Missing(allRunning ? "" : reason + detail, failed && !allRunning, false);
  }
}
