package dev.dcore.cli.agents;

import dev.dcore.io.platform.Platform;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.process.Processes;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/// An agent's process, as [Processes] recognises it.
public record AgentProcess(long pid, Instant startedAt) {
  public static AgentProcess of(ProcessHandle handle) {
    return new AgentProcess(handle.pid(), handle.info().startInstant().orElseGet(Instant::now));
  }

  /// The one that wrote these facts.
  public static AgentProcess of(AgentFacts facts) {
    return new AgentProcess(facts.pid(), facts.startedAt());
  }

  /// @param home the agent's own directory, here and below
  public boolean runsIn(Path home) {
    return isSimulated() || handle(home).isPresent();
  }

  /// In the simulator an agent has the pid 0, and only its facts show that it runs.
  private boolean isSimulated() {
    return pid == 0 && Platform.current().process().isEmpty();
  }

  /// Sends SIGTERM, which asks it to leave and end. On Windows this kills it.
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
