package dev.dcore.spring;

import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.base.metrics.Health;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks whether a member or client can use its cluster, for startup and the health indicator.
final class Readiness {
  private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);

  /// The timeout of a client's check. It is below a Kubernetes probe's default timeout of one
  /// second.
  private static final Duration CLIENT_TIMEOUT = Duration.ofMillis(800);

  /// The interval between readiness checks at startup. Polling is needed because a replica does not
  /// announce that it has caught up.
  private static final Duration POLL = Duration.ofMillis(50);

  /// The key that a client reads as its check. Every valid token may read it. The key need not
  /// exist, because any successful read proves that the store has a leader.
  private static final String PROBE_KEY = "dcore/era";

  private static final String NEW_TOKEN_ADVICE =
      "set dcore.client.token to a valid one from \"dcore access grant\"";

  private Readiness() {}

  /// Returns the reasons why the member or client is not ready, or an empty list if it is ready.
  static List<String> problems(Dcore dcore) throws InterruptedException {
    return problems(dcore, _ -> {});
  }

  /// Runs the readiness check. If a client's read fails, the exception is also passed to
  /// `onReadFailure`.
  private static List<String> problems(Dcore dcore, Consumer<DcoreException> onReadFailure)
      throws InterruptedException {
    if (dcore instanceof Node node) {
      return Health.ready(node).reasons();
    }
    Dcore withTimeout = dcore instanceof DcoreClient client ? client.within(CLIENT_TIMEOUT) : dcore;
    // Read on another thread to enforce the overall timeout: a client tries its servers (agents)
    // one after another, which can take longer than a health probe waits. A busy application
    // must not delay the read.
    FutureTask<?> read = new FutureTask<>(() -> withTimeout.keyValues().get(PROBE_KEY));
    Thread.ofPlatform().daemon().name("dcore-health").start(() -> Upkeep.prioritize(read));
    try {
      read.get(CLIENT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      return List.of();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof DcoreException cause) {
        onReadFailure.accept(cause);
        return List.of(
            cause.code().isDenial()
                ? "the client's token is revoked, expired or unknown (%s): %s"
                    .formatted(cause.sentence(), NEW_TOKEN_ADVICE)
                : cause.sentence());
      }
      return List.of(String.valueOf(e.getCause()));
    } catch (TimeoutException _) {
      return List.of(
          "no agent answered a read: the agents are unreachable, or the store has no leader");
    }
  }

  /// Waits until a new member or client is ready, and closes it on an error. A timeout only logs a
  /// warning: some deployments start instances one at a time, so the cluster may have no quorum
  /// until this instance has finished starting.
  static <T extends Dcore> T await(T dcore, Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    try {
      while (timeout.isPositive()) {
        List<String> problems = problems(dcore, Readiness::requireValidToken);
        if (problems.isEmpty()) {
          break;
        }
        requireRunning(dcore);
        if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
          LOG.warn(
              "The application is starting before its cluster is ready: {}", problems.getFirst());
          break;
        }
        Thread.sleep(POLL);
      }
      return dcore;
    } catch (InterruptedException | RuntimeException e) {
      dcore.close();
      throw e;
    }
  }

  /// Fails at once on an invalid token, because waiting cannot help.
  private static void requireValidToken(DcoreException failure) {
    if (failure.code() == ErrorCode.UNAUTHENTICATED) {
      throw new Misconfigured("The agent rejects the client's token", NEW_TOKEN_ADVICE, failure);
    }
  }

  private static void requireRunning(Dcore dcore) {
    if (dcore instanceof Node node && node.whenDown().state() == Future.State.FAILED) {
      NodeFailed failure = NodeFailed.of(new ExecutionException(node.whenDown().exceptionNow()));
      throw new Misconfigured(
          "The member has stopped (" + failure.getMessage() + ")",
          "check the dcore properties and the directory " + node.dataDirectory(),
          failure);
    }
  }
}
