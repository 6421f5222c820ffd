package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.RequestListener;
import dev.dcore.node.internal.context.LoopFuture.Reader;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets any thread send requests to this node's replica of the store, which runs on the node's
/// event loop. Each method posts one request to the loop and returns a future. The loop routes the
/// request to the leader and retries it where needed. Thread-safe.
///
/// Futures fail as documented for [Group]. A write that may have taken effect always fails with
/// [ErrorCode#INDETERMINATE], and is never reported as rejected. Byte arrays are not copied, so
/// callers must not modify them.
///
/// Each request method has two overloads:
///
/// - The simple one returns a `copy()` of the request's future, so failures are wrapped in a
///   `CompletionException`.
/// - The other takes a `reader` that converts the result, and a `mapFailure` function that converts
///   a failure. They run before the future is completed, which saves a `CompletableFuture` stage on
///   the hot path.
public final class ReplicaClient {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaClient.class);

  /// Observes each write of keys from its start to its commit, for tracing.
  @FunctionalInterface
  public interface WriteObserver {
    /// Called on the writer's thread when a write starts.
    ///
    /// @return a callback that receives the write's revision if the write succeeds
    LongConsumer begin();
  }

  /// The decoders that all watches of this replica share.
  final SharedNotices<KvUpdate> updates = new SharedNotices<>(WatchMessages.UPDATES);

  final SharedNotices<FeedMessages.Notice> feedNotices = new SharedNotices<>(FeedMessages.NOTICES);

  private final NodeContext context;
  private final Backups backups;
  private final QueuedBytes queued = new QueuedBytes();
  private final Holders holders;

  /// Supplies the error with which a request fails, or [Refusal#NONE] if requests are allowed.
  private final Supplier<Refusal> guard;

  private final StoreTiming timing;
  private final Duration timeout;

  private final List<RequestListener> listeners = new CopyOnWriteArrayList<>();
  private volatile WriteObserver observer = () -> _ -> {};

  ReplicaClient(NodeContext context, Backups backups, Supplier<Refusal> guard, StoreTiming timing) {

    this.backups = backups;
    this.context = context;
    this.holders = new Holders(context::isDown);
    this.timing = timing;
    this.timeout = timing.outlastingFailover(Group.TIMEOUT);
    this.guard = guard;
  }

  public NodeContext context() {
    return context;
  }

  public Backups backups() {
    return backups;
  }

  /// Returns the threads that hold grants in this store.
  Holders holders() {
    return holders;
  }

  public StoreTiming timing() {
    return timing;
  }

  /// Returns the default timeout of a request.
  public Duration timeout() {
    return timeout;
  }

  /// Calls the listener for each command and query that is answered from now on.
  public Subscription listen(RequestListener listener) {
    // Check a flag before each call. The list is iterated as a snapshot, so removal alone would
    // still allow a call after the subscription is closed.
    AtomicBoolean subscribed = new AtomicBoolean(true);
    RequestListener guarded =
        (write, outcome, nanos) -> {
          if (subscribed.get()) {
            listener.answered(write, outcome, nanos);
          }
        };
    listeners.add(guarded);
    return () -> {
      subscribed.set(false);
      listeners.remove(guarded);
    };
  }

  public void observeWrites(WriteObserver newObserver) {
    observer = newObserver;
  }

  /// Executes a command at most once, and returns the state machine's result.
  public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
    return submit(command, Fence.NONE, timeout);
  }

  /// Like [#submit(byte\[\], Duration)], for a holder's command.
  CompletableFuture<byte[]> submit(byte[] command, Fence fence, Duration timeout) {
    return submit(command, fence, timeout, body -> body, UnaryOperator.identity()).copy();
  }

  /// Runs a read-only query.
  public CompletableFuture<byte[]> ask(byte[] query, ReadLevel level, Duration timeout) {
    return ask(query, level, timeout, body -> body, UnaryOperator.identity()).copy();
  }

  /// Sends a request to the state machine's unreplicated state on the leader, for example to renew
  /// a lease.
  public CompletableFuture<byte[]> askLeader(byte[] question) {
    return askLeader(question, body -> body, UnaryOperator.identity()).copy();
  }

  /// Sends a request about the replica or its group, such as a status, a watch or a change of
  /// voters.
  public <T extends GroupAnswer> CompletableFuture<T> request(GroupRequest request, Class<T> type) {
    return request(request, type::cast).copy();
  }

  /// Returns a snapshot of the replica's state with everything that a backup needs. The caller must
  /// close it.
  ///
  /// @throws IOException if the replica has no readable state
  public StateView snapshot() throws IOException, InterruptedException {
    try {
      return request(new GroupRequest.TakeBackup(), GroupAnswer.Snapshot.class).get().view();
    } catch (ExecutionException e) {
      throw new IOException(Failures.causeOf(e).getMessage(), e);
    }
  }

  /// Opens a watch of keys or of another state machine.
  CompletableFuture<GroupAnswer.Watching> watch(byte[] request) {
    return request(new GroupRequest.Watch(request), GroupAnswer.Watching.class::cast);
  }

  /// Waits for a watch's next notices. Only one call per watch may be in flight.
  <T> CompletableFuture<Batch<T>> take(
      GroupAnswer.Watching watch, long bytesMax, SharedNotices<T> decoder) {
    return request(
        new GroupRequest.TakeNoticesUpTo(watch.watch(), bytesMax),
        answer -> Batch.of(answer, decoder));
  }

  /// Ends a watch without waiting. A failure can be ignored, because a stopped node has no watches.
  void endWatch(GroupAnswer.Watching watch) {
    var _ = request(new GroupRequest.EndWatch(watch.watch()), GroupAnswer.Done.class);
  }

  /// Reports the start of a write; see [WriteObserver#begin].
  public LongConsumer beginWrite() {
    return observer.begin();
  }

  public <T> CompletableFuture<T> submit(
      byte[] command,
      Duration timeout,
      Reader<byte[], T> reader,
      UnaryOperator<Throwable> mapFailure) {
    return submit(command, Fence.NONE, timeout, reader, mapFailure);
  }

  <T> CompletableFuture<T> submit(
      byte[] command,
      Fence fence,
      Duration timeout,
      Reader<byte[], T> reader,
      UnaryOperator<Throwable> mapFailure) {
    return send(
        command.length,
        guarded(requestId -> new Command.Submit(requestId, command, timeout.toNanos(), fence)),
        notifyingListeners(true, reader),
        cause ->
            mapFailure.apply(
                Failures.ofWrite(
                    cause, reason -> new GroupFailed(ErrorCode.INDETERMINATE, reason))));
  }

  public <T> CompletableFuture<T> ask(
      byte[] query,
      ReadLevel level,
      Duration timeout,
      Reader<byte[], T> reader,
      UnaryOperator<Throwable> mapFailure) {
    LongFunction<Command.OfGroup> ask =
        requestId -> new Command.Ask(requestId, query, level, timeout.toNanos());
    return send(
        query.length,
        level == ReadLevel.LOCAL ? ask::apply : guarded(ask),
        notifyingListeners(false, reader),
        mapFailure);
  }

  public <T> CompletableFuture<T> askLeader(
      byte[] question, Reader<byte[], T> reader, UnaryOperator<Throwable> mapFailure) {
    return send(
        question.length,
        guarded(requestId -> new Command.AskLeader(requestId, question, timeout.toNanos())),
        delivery -> reader.read(body(((Delivery.Completed) delivery).outcome())),
        mapFailure);
  }

  <T> CompletableFuture<T> request(GroupRequest request, Reader<GroupAnswer, T> reader) {
    return send(
        requestId -> new Command.UseGroup(requestId, request),
        delivery ->
            switch (((Delivery.GroupAnswered) delivery).answer()) {
              case GroupAnswer.Replied(ClientReply refused) ->
                  throw new GroupFailed(refused.refusal().code(), refused.reason());
              case GroupAnswer answer -> reader.read(answer);
            },
        UnaryOperator.identity());
  }

  /// Attaches the current caller's guard to a request. The guard is a precondition that makes the
  /// store reject the request if the caller's rights have been revoked; see [Pass#call].
  private static LongFunction<Command> guarded(LongFunction<Command.OfGroup> request) {
    byte[] guard = Pass.currentGuard();
    return requestId ->
        guard == null
            ? request.apply(requestId)
            : new Command.Guarded(guard, request.apply(requestId));
  }

  /// Returns a wrapper for `reader` that first reports the request's outcome and latency to the
  /// listeners. The latency is measured from this call.
  private <T> Reader<Delivery, T> notifyingListeners(boolean write, Reader<byte[], T> reader) {
    Scheduler clock = context.scheduler();
    long startNanos = clock.nanoTime();
    return delivery -> {
      Outcome outcome = ((Delivery.Completed) delivery).outcome();
      for (RequestListener each : listeners) {
        try {
          each.answered(write, outcome, clock.nanoTime() - startNanos);
        } catch (RuntimeException e) {
          LOG.warn("a request listener failed", e); // The request keeps its outcome.
        }
      }
      return reader.read(body(outcome));
    };
  }

  private static byte[] body(Outcome outcome) throws GroupFailed {
    return switch (outcome) {
      case Outcome.Ok(byte[] body) -> body;
      case Outcome.Rejected rejected -> throw new GroupFailed(rejected.code(), rejected.reason());
      case Outcome.Indeterminate(String reason) ->
          throw new GroupFailed(ErrorCode.INDETERMINATE, reason);
    };
  }

  private <T> CompletableFuture<T> send(
      int bytes,
      LongFunction<Command> command,
      Reader<Delivery, T> reader,
      UnaryOperator<Throwable> mapFailure) {
    if (Upkeep.hasPriority()) {
      return send(command, reader, mapFailure);
    }
    if (!queued.tryAdd(bytes)) {
      return CompletableFuture.failedFuture(mapFailure.apply(queued.refusal()));
    }
    CompletableFuture<T> answer = send(command, reader, mapFailure);
    queued.releaseAfter(answer, bytes);
    return answer;
  }

  private <T> CompletableFuture<T> send(
      LongFunction<Command> command,
      Reader<Delivery, T> reader,
      UnaryOperator<Throwable> mapFailure) {
    Refusal refusal = guard.get();
    return refusal.isEmpty()
        ? context.command(command, reader, mapFailure)
        : CompletableFuture.failedFuture(
            mapFailure.apply(new GroupFailed(refusal.code(), refusal.sentence())));
  }
}
