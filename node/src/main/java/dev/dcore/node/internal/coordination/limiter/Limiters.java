package dev.dcore.node.internal.coordination.limiter;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Command;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Peek;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Take;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.MachineCalls;
import dev.dcore.node.internal.store.StorePort;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// The rate limiters of one node or client. Handles have no state, and a [PermitGate] exists only
/// while its limiter is in use. Thread-safe.
public final class Limiters {
  /// How long an unused gate is kept, at least.
  private static final Duration IDLE = Duration.ofSeconds(2);

  /// Callers with different rights must not share requests.
  ///
  /// @param caller the holder of an HTTP request's token, or empty for this program itself
  record Key(String name, String caller) {}

  final Scheduler scheduler;
  final MachineCalls<Command, Peek, Status> machine;
  private final OrderlyStop stop;
  private final Map<Key, PermitGate> gates = new ConcurrentHashMap<>();
  private final AtomicBoolean sweepScheduled = new AtomicBoolean();

  public Limiters(StorePort store, OrderlyStop stop, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.stop = stop;
    this.machine =
        new MachineCalls<>(
            store,
            LimiterMachine.NAME,
            LimiterMessages.COMMANDS,
            LimiterMessages.QUESTIONS,
            LimiterMessages.ANSWERS);
  }

  public RateLimiter limiter(String name, double permitsPerSecond, int burst) {
    return new StoredLimiter(this, new Key(name, ""), StoredLimiter.rate(permitsPerSecond, burst));
  }

  PermitGate gate(Key key) {
    if (stop.isHalted()) {
      throw stop.refusal();
    }
    PermitGate gate = gates.get(key);
    if (gate == null) {
      gate = gates.computeIfAbsent(key, _ -> new PermitGate(this, key.name));
      scheduleSweep();
    }
    return gate;
  }

  /// Returns the number of gates.
  public int size() {
    return gates.size();
  }

  private void scheduleSweep() {
    if (!gates.isEmpty() && !stop.isHalted() && sweepScheduled.compareAndSet(false, true)) {
      scheduler.after(IDLE).execute(this::sweep);
    }
  }

  private void sweep() {
    long idleNanos = scheduler.nanoTime() - IDLE.toNanos();
    gates.values().removeIf(gate -> gate.isIdleSince(idleNanos));
    sweepScheduled.set(false);
    scheduleSweep();
  }

  /// Sends the take again if the connection broke. At worst, the first one has wasted its permits.
  CompletableFuture<Status> take(Take take) {
    long retryUntilNanos = scheduler.nanoTime() + Group.TIMEOUT.toNanos() / 2;
    return submit(take)
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(failure) == ErrorCode.INDETERMINATE
                        && scheduler.nanoTime() - retryUntilNanos < 0
                    ? submit(take)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Status> submit(Command command) {
    return explained(attempt(() -> machine.submit(command, Status.class)));
  }

  /// Submits a command as a write of the calling thread, which its locks fence.
  CompletableFuture<Status> write(Command command) {
    return explained(
        machine.store().write(port -> machine.through(port).submit(command, Status.class)));
  }

  CompletableFuture<Status> peek(Peek peek) {
    return explained(attempt(() -> machine.askLeader(peek, Status.class)));
  }

  /// Reports an exception through the future, so that it reaches all who wait for the call.
  static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// An earlier release takes the state machine for a user's, and rejects its name or misses it.
  /// All arguments were validated here, so nothing else is invalid.
  private static CompletableFuture<Status> explained(CompletableFuture<Status> answer) {
    return answer.exceptionallyCompose(
        failure -> {
          ErrorCode code = ErrorCode.of(failure);
          return CompletableFuture.failedFuture(
              code == ErrorCode.UNSUPPORTED || code == ErrorCode.INVALID_ARGUMENT
                  ? new GroupFailed(ErrorCode.UNSUPPORTED, LimiterMachine.TOO_OLD)
                  : failure);
        });
  }
}
