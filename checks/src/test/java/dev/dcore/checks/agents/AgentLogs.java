package dev.dcore.checks.agents;

import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Scans the agents' output for errors, as an operator would. A supervisor restarts a crashed
/// agent, and Netty only logs a handler's exception, so neither would otherwise fail the run.
final class AgentLogs implements Observer {
  /// The first line of a stack trace.
  private static final Pattern THROWN =
      Pattern.compile("[a-z]\\w*\\.[\\w.$]+(Exception|Error|Violation)(: .*)?");

  /// Matches an agent's reports of the injected disk faults.
  private static final Pattern OF_DISK =
      Pattern.compile("Input/output error|No space left on device");

  /// A replica of release 0.7 logs this when a disk error stops it. It does not reopen by itself.
  private static final String ASKS_FOR_RESTART = "start this node again";

  private final List<String> bugs = new ArrayList<>();
  private final Set<String> stopped = new TreeSet<>();
  private final Set<String> released = new TreeSet<>();

  @Override
  public void started(SimProcess process) {
    stopped.remove(process.name());
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (!Cluster.AGENTS.contains(process.name())) {
      return;
    }
    boolean bug =
        switch (event) {
          case ApplicationFailure(String words) -> words.contains("thread died");
          case Remark(String line) -> onLine(process.name(), line);
          default -> false;
        };
    if (bug) {
      bugs.add(process.name() + ": " + event.name());
    }
  }

  /// @return whether the line indicates a bug
  private boolean onLine(String agent, String line) {
    if (line.contains(ASKS_FOR_RESTART)) {
      stopped.add(agent);
      return false;
    }
    boolean alarming =
        THROWN.matcher(line).matches()
            || line.contains(" ERROR ")
            || line.contains(" group-stopped ");
    return alarming && !released.contains(agent) && !OF_DISK.matcher(line).find();
  }

  /// Records whether an agent runs an old release. Release 0.3 logs an exception when a peer resets
  /// a connection during the TLS handshake. A release cannot be fixed, so such an agent is checked
  /// only for threads that die.
  void runsRelease(String agent, boolean runs) {
    var _ = runs ? released.add(agent) : released.remove(agent);
  }

  boolean asksForRestart(String agent) {
    return stopped.contains(agent);
  }

  void requireNoBug() {
    if (!bugs.isEmpty()) {
      throw new AssertionError(bugs.getFirst());
    }
  }
}
