package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.messaging.queue.AgentJobs;
import dev.dcore.node.internal.messaging.queue.Queues;
import dev.dcore.node.internal.remote.Remote;
import dev.dcore.node.internal.remote.StoreAgents;
import dev.dcore.node.internal.store.Retry;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The store connection of a long-running command, such as `queue work`. When an agent stops, the
/// session fails over to another or waits for it to return. Thread-safe.
public final class StoreSession implements AutoCloseable {
  private final Remote remote;

  private StoreSession(Remote remote) {
    this.remote = remote;
  }

  /// Opens a session that connects with its first request. Under `dcore lock`, this thread's writes
  /// need that lock, like those over HTTP.
  public static StoreSession forWrites(Agents agents) throws CommandFailed, InterruptedException {
    Remote remote = agents.connectStore();
    agents.inheritGrants(remote.connect(AgentCalls.STORE_TIMEOUT));
    return new StoreSession(remote);
  }

  /// Opens a session and tries to connect.
  ///
  /// @throws CommandFailed on a usage error in the agent options
  public StoreSession(Agents agents) throws CommandFailed {
    this(agents.connectStore());
    try {
      // Connect now, so that usage errors are reported early. Ordinary failures (exit code 1) are
      // ignored, because the next request reconnects.
      var _ = remote.failover().current();
    } catch (IOException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof CommandFailed failure && failure.exitCode() != 1) {
          throw failure;
        }
      }
    }
  }

  public StoreAgents agents() {
    return remote.agents(AgentCalls.STORE_TIMEOUT);
  }

  public Queues queues() {
    return queues(AgentCalls.STORE_TIMEOUT);
  }

  /// @param timeout how long each agent has to answer a call
  public Queues queues(Duration timeout) {
    return new Queues(
        remote.store(timeout),
        new AgentJobs(remote.agents(timeout)),
        OrderlyStop.ofClient(remote.scheduler()),
        remote.scheduler());
  }

  /// Returns a retry policy that prints the reason for retrying to standard error.
  ///
  /// @param limit how long to retry while no agent responds; null for no limit
  public static Retry retry(@Nullable Duration limit) {
    return new Retry(
        Scheduler.SYSTEM,
        reason -> System.err.println("dcore: " + reason + "; trying again"),
        limit);
  }

  /// Converts a store error that will not be retried into a command failure.
  public static CommandFailed failed(DcoreException e) {
    return e.code() == ErrorCode.INVALID_ARGUMENT
        ? CommandFailed.usage(e.sentence())
        : new CommandFailed(e.sentence(), e);
  }

  @Override
  public void close() {
    remote.close();
  }
}
