package dev.dcore.node.internal.context;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.Outlet;
import dev.dcore.node.ClusterEvent;
import dev.dcore.node.MemberChange;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.base.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Routes the event loop's responses and events ([Delivery]) to the futures and watches that wait
/// for them. A response is matched to its request by an id, the *ticket*. Users' callbacks never
/// run on the loop.
final class ResponseRouter implements Outlet {
  /// The maximum number of membership changes buffered for a slow watcher. A large cluster produces
  /// this many in a few seconds.
  private static final int CHANGES_MAX = 1_024;

  /// The estimated memory use of one membership change.
  private static final int CHANGE_BYTES = 256;

  /// Maximum number of membership views buffered for watchers. A few suffice, because views change
  /// rarely and each view replaces the previous one.
  private static final int VIEWS_MAX = 64;

  /// Maximum size of the buffered views: a few views of a cluster with ten thousand members.
  private static final int VIEWS_BYTES_MAX = 1 << 20;

  private static final int VIEW_MEMBER_BYTES = 32;

  private final Scheduler scheduler;
  private final Feed<MemberChange> changes;
  private final Map<Long, LoopFuture<?>> pending = new ConcurrentHashMap<>();
  private final Map<Long, FeedWatch<MemberChange>> snapshots = new ConcurrentHashMap<>();
  private final Feed<StableView> stableViews;
  private final CallbackQueue defaultQueue;
  private final CallbackQueue upkeepQueue;

  /// The other callback queues that have received responses since the last [#flush].
  private final Queue<CallbackQueue> queuesToFlush = new ConcurrentLinkedQueue<>();

  private final AtomicLong nextTicket = new AtomicLong(1);
  private final CompletableFuture<Void> booted = new CompletableFuture<>();
  private final CompletableFuture<Void> up = new CompletableFuture<>();
  private final CompletableFuture<Void> down = new CompletableFuture<>();
  private volatile Phase phase = Phase.STARTING;
  private volatile @Nullable String phaseDetail;
  private volatile Runnable onSuperseded = () -> {};

  /// Why the node has stopped, or null while it runs.
  private volatile @Nullable String stopReason;

  private final OrderlyStop orderlyStop;

  /// @param stopTimeout the timeout of each stage of the [OrderlyStop]
  ResponseRouter(Scheduler scheduler, Duration stopTimeout) {
    this.scheduler = scheduler;
    this.orderlyStop = new OrderlyStop(scheduler, stopTimeout);
    this.defaultQueue = new CallbackQueue(scheduler);
    this.upkeepQueue = new CallbackQueue(task -> scheduler.upkeep().execute(task));
    this.changes =
        new Feed<>(scheduler, CHANGES_MAX, (long) CHANGES_MAX * CHANGE_BYTES, ResponseRouter::size);
    this.stableViews =
        new Feed<>(
            scheduler,
            VIEWS_MAX,
            VIEWS_BYTES_MAX,
            view -> VIEW_MEMBER_BYTES * view.members().size());
  }

  Scheduler scheduler() {
    return scheduler;
  }

  OrderlyStop orderlyStop() {
    return orderlyStop;
  }

  /// Returns the node's phase. It is `LEAVING` as soon as a graceful stop begins, although other
  /// members are notified only at the end of the stop.
  Phase phase() {
    Phase reported = phase;
    return orderlyStop.hasBegun() && reported != Phase.DOWN ? Phase.LEAVING : reported;
  }

  String phaseDetail() {
    return Objects.requireNonNullElse(phaseDetail, "");
  }

  CompletableFuture<Void> booted() {
    return booted;
  }

  CompletableFuture<Void> up() {
    return up;
  }

  /// Returns a future that completes when the node has stopped. It fails with [NodeFailed] if the
  /// node stopped because of a failure.
  CompletableFuture<Void> down() {
    return down;
  }

  long newTicket() {
    return nextTicket.getAndIncrement();
  }

  boolean isPending(long ticket) {
    return pending.containsKey(ticket);
  }

  /// Sends a command that has a single response.
  ///
  /// @param loop submits the command to the event loop, and returns whether it was accepted
  /// @return `answer`. It fails with `IllegalStateException` if the node stops before it responds,
  ///   or with [TooManyRequests] if too many requests are pending
  <C, A> CompletableFuture<A> ask(
      Predicate<C> loop, LongFunction<C> command, LoopFuture<A> answer) {
    if (pending.size() >= TooManyRequests.REQUESTS_MAX && !answer.hasPriority) {
      answer.fail(new TooManyRequests());
    } else if (!send(loop, command, pending, answer)) {
      answer.fail(
          new IllegalStateException(Objects.requireNonNullElse(stopReason, "the node is stopped")));
    }
    return answer;
  }

  /// Adds a timeout to a future from [#ask]. A request that times out no longer counts as pending.
  <A> CompletableFuture<A> within(CompletableFuture<A> answer, Duration timeout) {
    long ticket = ((LoopFuture<A>) answer).ticket;
    // Complete asynchronously, so that users' dependent stages do not run on the timer thread,
    // which the whole process shares.
    return scheduler
        .timeout(answer, timeout)
        .whenCompleteAsync((_, _) -> pending.remove(ticket), scheduler);
  }

  /// Sets the action to run if this node's replica becomes obsolete because the store was restored
  /// from a backup on other nodes.
  void onSuperseded(Runnable action) {
    onSuperseded = action;
  }

  Feed<StableView> stableViews() {
    return stableViews;
  }

  FeedWatch<MemberChange> watch(Predicate<Command> loop) {
    return changes.watch(snapshotRequester(loop));
  }

  Watch<MemberChange> watchFromNow(Predicate<Command> loop) {
    return changes.watchFromNow(snapshotRequester(loop));
  }

  private Predicate<FeedWatch<MemberChange>> snapshotRequester(Predicate<Command> loop) {
    return watch -> send(loop, Command.ListMembers::new, snapshots, watch);
  }

  @Override
  public void deliver(Delivery delivery) {
    switch (delivery) {
      case Delivery.MemberChanged(var event) ->
          changes.publish(new MemberChange.Changed(scheduler.now(), event));
      case Delivery.PhaseChanged(Phase next, String detail) -> onPhase(next, detail);
      case Delivery.JoinRefused(String reason) ->
          changes.publish(new MemberChange.JoinRefused(scheduler.now(), reason));
      case Delivery.Members members -> {
        FeedWatch<MemberChange> watch = snapshots.remove(members.ticket());
        if (watch != null) {
          changes.resync(watch, new MemberChange.Resync(scheduler.now(), members.members()));
        } else {
          answer(members.ticket(), members);
        }
      }
      case Delivery.StableViewChanged(StableView view, boolean _) -> stableViews.publish(view);
      case Delivery.Explained explained -> answer(explained.ticket(), explained);
      case Delivery.Drained drained -> answer(drained.ticket(), drained);
      case Delivery.ForcedToLeave forced -> answer(forced.ticket(), forced);
      case Delivery.Health health -> answer(health.ticket(), health);
      case Delivery.EventSent sent -> answer(sent.ticket(), sent);
      case Delivery.EventHappened(var event, String origin) ->
          changes.publish(
              new MemberChange.Told(
                  scheduler.now(),
                  new ClusterEvent(
                      event.name(),
                      event.payload().clone(),
                      event.time(),
                      origin,
                      event.coalesced())));
      case Delivery.StoreAnswered answered -> answer(answered.ticket(), answered);
      case Delivery.GroupAnswered answered -> answer(answered.ticket(), answered);
      case Delivery.Completed completed -> answer(completed.ticket(), completed);
      case Delivery.LeaderChanged _ -> {}
      case Delivery.ReplicaSuperseded _ -> scheduler.execute(onSuperseded);
      case Delivery.Surveyed surveyed -> answer(surveyed.ticket(), surveyed);
      case Delivery.Failed(String reason) -> onFailed(reason, null);
    }
  }

  @Override
  public void deliver(Delivery.Failed failed, Throwable cause) {
    onFailed(failed.reason(), cause);
  }

  @Override
  public void flush() {
    defaultQueue.scheduleDrain();
    for (CallbackQueue next = queuesToFlush.poll(); next != null; next = queuesToFlush.poll()) {
      next.scheduleDrain();
    }
  }

  /// Called when the loop has stopped and will send no more responses.
  void stop() {
    end("the node is stopped");
    down.complete(null);
    up.completeExceptionally(new NodeFailed("the node is stopped"));
  }

  /// Marks the node as stopped, and fails all pending futures. They are failed on other threads,
  /// because callbacks that users have attached to them may block.
  private void end(String reason) {
    String firstReason = Objects.requireNonNullElse(stopReason, reason);
    stopReason = firstReason;
    phase = Phase.DOWN;
    flush();
    for (Long ticket : List.copyOf(pending.keySet())) {
      LoopFuture<?> waiting = pending.remove(ticket);
      if (waiting != null) {
        IllegalStateException why = new Failures.StoppedInFlight(firstReason);
        scheduler.execute(() -> waiting.fail(why));
      }
    }
    changes.stop();
    stableViews.stop();
  }

  private void onPhase(Phase next, String detail) {
    phase = next;
    phaseDetail = detail.isEmpty() ? null : detail;
    completeOffLoop(booted);
    if (next.compareTo(Phase.UP) >= 0) {
      completeOffLoop(up);
    }
    if (next == Phase.DOWN) {
      completeOffLoop(down);
    }
  }

  private void onFailed(String reason, @Nullable Throwable cause) {
    phaseDetail = reason;
    end("the node is stopped: " + reason);
    scheduler.execute(
        () -> {
          NodeFailed failed =
              cause == null ? new NodeFailed(reason) : new NodeFailed(reason, cause);
          booted.completeExceptionally(failed);
          up.completeExceptionally(failed);
          down.completeExceptionally(failed);
        });
  }

  private void answer(long ticket, Delivery delivery) {
    LoopFuture<?> waiting = pending.remove(ticket);
    if (waiting == null) {
      return;
    }
    CallbackQueue chosen = waiting.hasPriority ? upkeepQueue : waiting.chosenQueue;
    if (chosen == null) {
      waiting.answer(delivery, defaultQueue::add);
    } else {
      waiting.answer(delivery, chosen::add);
      queuesToFlush.add(chosen);
    }
  }

  /// Sends a command, and registers the waiter under its ticket.
  ///
  /// @return false if the loop rejected the command or has stopped
  private <C, T> boolean send(
      Predicate<C> loop, LongFunction<C> command, Map<Long, ? super T> waiting, T waiter) {
    long ticket = waiter instanceof LoopFuture<?> answer ? answer.ticket : newTicket();
    waiting.put(ticket, waiter);
    boolean accepted = loop.test(command.apply(ticket)) && stopReason == null;
    if (!accepted) {
      waiting.remove(ticket);
    }
    return accepted;
  }

  private static int size(MemberChange change) {
    return change instanceof MemberChange.Told(var _, ClusterEvent event)
        ? CHANGE_BYTES + event.payload().length
        : CHANGE_BYTES;
  }

  private void completeOffLoop(CompletableFuture<Void> future) {
    if (!future.isDone()) {
      scheduler.execute(() -> future.complete(null));
    }
  }
}
