package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Checks that an external coordinator, such as etcd or ZooKeeper, accepts writes. The probe never
/// changes a key.
///
/// @param shared whether the node's keys are stored in the coordinator
public record CoordinatorProbe(
    String node, String coordinator, boolean shared, Scheduler scheduler) {
  private static final byte[] ANY_KEY = new byte[1];

  /// A conditional write that never applies, because it requires a negative version. It still tests
  /// the write path: it needs a majority of the servers, and etcd rejects it when out of space.
  private static final KvMutation PROBE =
      new KvMutation.Txn(
          List.of(
              new KvCompare(
                  ANY_KEY, KvCompare.Target.VERSION, KvCompare.Relation.LESS, 0, new byte[0])),
          List.of(new KvOp.Put(ANY_KEY, new byte[0])),
          List.of());

  /// Sends the probe, and blocks until it completes or times out.
  ///
  /// @return why the write failed or timed out; empty if it succeeded, or if there is no external
  ///   coordinator
  public Optional<Refusal> problem(Supplier<KvStore> keys, Duration timeout) {
    if (!shared || coordinator.equals("raft") || coordinator.equals("gossip")) {
      return Optional.empty();
    }
    try {
      var _ = scheduler.timeout(keys.get().execute(PROBE).copy(), timeout).join();
      return Optional.empty();
    } catch (CompletionException e) {
      Throwable cause = Failures.causeOf(e);
      return Optional.of(
          cause instanceof TimeoutException
              ? new Refusal(
                  ErrorCode.TIMEOUT,
                  "%s does not answer %s within %s: check its servers"
                      .formatted(coordinator, node, TypedSpan.text(timeout.toMillis())))
              : new Refusal(
                  ErrorCode.of(cause),
                  "%s does not accept writes from %s: %s"
                      .formatted(coordinator, node, cause.getMessage())));
    }
  }
}
