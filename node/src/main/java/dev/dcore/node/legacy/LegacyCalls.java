package dev.dcore.node.legacy;

import dev.dcore.io.platform.Upkeep;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.endpoints.Caller;
import dev.dcore.node.remote.CallFrames.Call;
import dev.dcore.node.remote.CallFrames.Kind;
import dev.dcore.node.remote.KeyCalls;
import dev.dcore.node.remote.Remote;
import dev.dcore.node.remote.RemoteApi;
import dev.dcore.node.remote.RemoteApi.Command;
import dev.dcore.node.remote.RemoteKvStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Sends key-value calls to agents of release 0.2, which do not support pipelining calls on one
/// connection. Each call is sent as a separate HTTP request, on its own connection. Thread-safe.
public final class LegacyCalls implements KeyCalls {
  /// Maximum number of concurrent calls. An agent with thousands of connections starts closing
  /// some, which could drop a keep-alive and let a lease expire.
  public static final int IN_FLIGHT_MAX = 64;

  private static final int BAD_REQUEST = 400;

  private final KeyCalls pipeline;
  private final Caller agents;
  private final Scheduler scheduler;
  private final Duration timeout;
  private volatile Semaphore permits = newPermits();

  /// Adds the HTTP fallback to a pipelined connection.
  ///
  /// @param pipeline the pipelined connection. Each call tries it first, and falls back to HTTP if
  ///   the agent does not support it
  public LegacyCalls(KeyCalls pipeline, Remote remote, Duration timeout) {
    this.pipeline = pipeline;
    this.agents = remote.failover().caller(timeout);
    this.scheduler = remote.scheduler();
    this.timeout = timeout;
  }

  /// Connects like [Remote#connect], but also supports agents of release 0.2.
  public static RemoteKvStore connect(Remote remote, Duration timeout) {
    return remote.connect(timeout, pipeline -> new LegacyCalls(pipeline, remote, timeout));
  }

  @Override
  public CompletableFuture<byte[]> send(Call call) {
    if (Upkeep.hasPriority() && call.kind() == Kind.QUERY) {
      return scheduler.supply(
          () -> sendOverHttp(call)); // A health check passes the pipeline's queue.
    }
    return pipeline
        .send(call)
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(failure) == ErrorCode.UNSUPPORTED
                    ? scheduler.supply(() -> sendOverHttp(call))
                    : CompletableFuture.failedFuture(failure));
  }

  private static Semaphore newPermits() {
    return new Semaphore(IN_FLIGHT_MAX, true);
  }

  /// Resets the concurrency limit on failover, so that calls stuck at the old agent do not delay
  /// calls to the new agent.
  @Override
  public void onAgentLeft() {
    permits = newPermits();
  }

  /// Sends one call over HTTP, and returns the response in the format that the pipeline would have
  /// used.
  private byte[] sendOverHttp(Call call) throws IOException, DcoreException, InterruptedException {
    Semaphore semaphore = permits;
    if (!semaphore.tryAcquire(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)) {
      throw new DcoreException(ErrorCode.OVERLOADED, TOO_MANY);
    }
    try {
      if (call.kind() == Kind.QUERY) {
        return agents.call(RemoteApi.ASK, new RemoteApi.Query(call.level(), call.body())).answer();
      }
      Command command = new Command(call.body());
      return call.kind() == Kind.ADD
          ? add(command)
          : RemoteKvStore.present(agents.call(RemoteApi.EXECUTE, command).answer());
    } finally {
      semaphore.release();
    }
  }

  /// Sends an atomic increment, and returns the new value. An empty result tells the caller to use
  /// compare-and-set instead.
  private byte[] add(Command addition) throws IOException {
    try {
      String sum = agents.call(RemoteApi.EXECUTE, addition).sum();
      return sum == null
          ? new byte[0]
          : ByteBuffer.allocate(Long.BYTES).putLong(Long.parseLong(sum)).array();
    } catch (AdminClient.Refused e) {
      if (e.status() == BAD_REQUEST) {
        return new byte[0]; // An agent of release 0.2 does not know the command.
      }
      throw e;
    }
  }
}
