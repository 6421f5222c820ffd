package dev.dcore.cli.agents;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.process.Processes;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/// Identifies an agent's process by its pid and start time. The pid alone is not enough, because
/// pids are reused. [Processes] looks the process up. In all methods, `home` is the agent's data
/// directory.
public record AgentProcess(long pid, Instant startedAt) {
  public static AgentProcess of(ProcessHandle handle) {
    return new AgentProcess(handle.pid(), handle.info().startInstant().orElseGet(Instant::now));
  }

  /// Returns the process of the agent that `facts` describes.
  public static AgentProcess of(AgentFacts facts) {
    return new AgentProcess(facts.pid(), facts.startedAt());
  }

  /// Returns whether this process is still running and using `home`.
  public boolean runsIn(Path home) {
    return isSimulated() || handle(home).isPresent();
  }

  /// Returns whether the agent runs in the simulator, where its pid is 0. Such an agent counts as
  /// running as long as its `agent.json` exists.
  private boolean isSimulated() {
    return pid == 0 && Platform.current().process().isEmpty();
  }

  /// Sends SIGTERM, which makes the agent leave the cluster and exit. On Windows, the agent is
  /// killed instead.
  public void terminate(Path home) {
    handle(home).ifPresent(ProcessHandle::destroy);
  }

  public void kill(Path home) {
    handle(home).ifPresent(ProcessHandle::destroyForcibly);
  }

  private Optional<ProcessHandle> handle(Path home) {
    return Processes.using(home, pid, startedAt);
  }
}
