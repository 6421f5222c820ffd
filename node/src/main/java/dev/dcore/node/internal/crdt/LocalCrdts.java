package dev.dcore.node.internal.crdt;

import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.kernel.service.Question;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.store.gossip.GossipStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Gives a member access to CRDTs. Each operation is sent as a request (a *question*) to the local
/// replica, which runs on the member's event loop.
final class LocalCrdts implements CrdtPort {
  /// The minimum time that a stopping node gets to send its CRDT updates to other replicas. Other
  /// components stop first, and may use up the whole stop timeout. The handover then runs during
  /// the grace period that follows the timeout, [OrderlyStop#CLEANUP].
  private static final long HAND_OVER_NANOS_MIN = OrderlyStop.CLEANUP.toNanos() / 3;

  /// Maximum number of objects per page of a listing, which is at most about 200 KB of JSON.
  private static final int OBJECTS_MAX = 1_000;

  private final NodeContext context;
  private final Set<ItemWatch> watches = new OrderedSet<>();
  private final Set<ItemWatch> clientWatches = new OrderedSet<>();
  private final AtomicBoolean stopListenerRegistered = new AtomicBoolean();

  /// Why the replica is stopped or paused. Tracked only after the first watch is opened.
  private volatile @Nullable String stopReason;

  LocalCrdts(NodeContext context) {
    this.context = context;
  }

  @Override
  public CompletableFuture<Long> add(String counter, long amount, Quorum quorum) {
    return update(
        new ObjectId(counter, Kind.COUNTER),
        List.of(new Change.Add(amount)),
        0,
        quorum,
        entries -> entries.getFirst().count());
  }

  @Override
  @SuppressWarnings("NullAway") // Null is the only value of Void.
  public CompletableFuture<Void> write(
      ObjectId object, List<Change> changes, long ttlMillis, Quorum quorum) {
    return update(object, changes, ttlMillis, quorum, _ -> null);
  }

  private <A> CompletableFuture<A> update(
      ObjectId object,
      List<Change> changes,
      long ttlMillis,
      Quorum quorum,
      Function<List<Entry>, A> reader) {
    long caller = Thread.currentThread().threadId();
    var update =
        new Questions.Update(
            object, changes, quorum.level(), quorum.timeout().toNanos(), caller, ttlMillis);
    return ask(update, reader, LocalCrdts::writeFailure);
  }

  private static Throwable writeFailure(Throwable cause) {
    return Failures.ofWrite(cause, reason -> new DcoreException(ErrorCode.INDETERMINATE, reason));
  }

  @Override
  public CompletableFuture<Item> read(ObjectId object, String key, Quorum quorum) {
    return ask(
        new Questions.Read(object, Texts.utf8(key), quorum.level(), quorum.timeout().toNanos()),
        entry -> Item.of(object.kind(), entry));
  }

  @Override
  public CompletableFuture<Page<Item>> scan(ObjectId object, byte[] from, int limit) {
    return ask(
        new Questions.Scan(object, from, limit),
        page ->
            new Page<>(
                page.items().stream().map(each -> Item.of(object.kind(), each)).toList(),
                page.next()));
  }

  @Override
  public CompletableFuture<Long> size(ObjectId object) {
    return ask(new Questions.Size(object), size -> size);
  }

  @Override
  public CompletableFuture<Page<Listed>> list(String prefix, byte[] from) {
    return ask(
        new Questions.ListObjects(prefix, from, OBJECTS_MAX),
        page ->
            new Page<>(
                page.items().stream()
                    .filter(each -> !each.object().equals(GossipStore.MAP))
                    .toList(),
                page.next()));
  }

  @Override
  public CompletableFuture<CrdtApi.ReplicaStatus> status() {
    return ask(
        new Questions.AskStatus(), status -> CrdtApi.ReplicaStatus.of(context.name(), status));
  }

  @Override
  public CompletableFuture<Boolean> forget(String member) {
    return ask(new Questions.Forget(member), wasReplica -> wasReplica, LocalCrdts::writeFailure);
  }

  @Override
  public Subscription subscribe(ObjectId object, Consumer<Notice> listener) {
    ItemWatch watch = watch(object);
    String reason = stopReason;
    if (reason != null) {
      warn(object, reason);
    }
    return context.subscribe(watch, listener);
  }

  /// Returns a watch, which continues after a pause of the replica.
  ///
  /// @throws IllegalStateException if the node is stopped or overloaded
  private ItemWatch watch(ObjectId object) {
    ItemWatch watch = new ItemWatch(context, this, object, this::onClosed);
    watches.add(watch);
    watch.open();
    if (!stopListenerRegistered.getAndSet(true)
        && !context.tell(new Questions.WatchFailures(this::onFailure), _ -> {})) {
      stopListenerRegistered.set(false);
      throw watch.closeAsRejected();
    }
    return watch;
  }

  /// As [#watch], but throws or ends when the replica stops or pauses, so that the client fails
  /// over to another agent.
  ItemWatch watchForClient(ObjectId object) throws DcoreException {
    ItemWatch watch = watch(object);
    clientWatches.add(watch);
    String reason = stopReason;
    if (reason != null) {
      watch.close();
      throw new DcoreException(ErrorCode.UNAVAILABLE, reason);
    }
    return watch;
  }

  private void onClosed(ItemWatch watch) {
    watches.remove(watch);
    clientWatches.remove(watch);
  }

  private void onFailure(Optional<String> reason) {
    stopReason = reason.orElse(null);
    reason.ifPresent(it -> context.scheduler().execute(() -> tellWatchers(it)));
  }

  private void tellWatchers(String reason) {
    List.copyOf(clientWatches).forEach(ItemWatch::close);
    List.copyOf(watches).stream().map(ItemWatch::object).distinct().forEach(it -> warn(it, reason));
  }

  /// A member's own listeners cannot fail over, and have no other way to learn of the failure.
  private void warn(ObjectId object, String reason) {
    LoggerFactory.getLogger(LocalCrdts.class)
        .warn(
            "Listeners of {} receive no changes from {} while {}",
            CrdtNames.describe(object),
            context.name(),
            reason);
  }

  /// Completes once the replica has handed over its data, or has given up and logged that.
  CompletableFuture<Boolean> handOver() {
    long nanos = Math.max(context.orderlyStop().nanosLeft(), HAND_OVER_NANOS_MIN);
    return ask(new Questions.HandOver(nanos), delivered -> delivered);
  }

  void closeWatches() {
    List.copyOf(watches).forEach(ItemWatch::close);
  }

  private <T, A> CompletableFuture<A> ask(Question<Answer<T>> question, Function<T, A> reader) {
    return ask(question, reader, failure -> failure);
  }

  private <T, A> CompletableFuture<A> ask(
      Question<Answer<T>> question, Function<T, A> reader, UnaryOperator<Throwable> failure) {
    return context.ask(question, answer -> reader.apply(valueOf(answer)), failure);
  }

  private <T> T valueOf(Answer<T> answer) {
    if (!answer.ok()) {
      ErrorCode code = answer.refusal().code();
      String reason = answer.refusal().sentence();
      throw new CompletionException(
          new DcoreException(
              code, code == ErrorCode.UNAVAILABLE ? context.withJoinProblem(reason) : reason));
    }
    return answer.get();
  }
}
