package dev.dcore.io.coordinators;

import dev.dcore.io.internal.platform.InlineReplies;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.locks.Claim;
import dev.dcore.kernel.internal.recipes.locks.HolderEffect;
import dev.dcore.kernel.internal.recipes.locks.HolderInput;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs one coordination state machine, a [Protocol], against a [KvStore]. There are three kinds of
/// protocol. A *session* keeps a lease alive. A [Claim] holds a place in a lock's queue. A
/// *controller* lists keys and then watches them. The runner turns the protocol's effects into
/// store calls, feeds the results back, and exposes the protocol's progress as futures.
///
/// Invariant: the protocol is stepped only on the [SessionLoop]. Other threads may read the futures
/// and the volatile fields.
final class ProtocolRunner {
  private final SessionLoop loop;
  private final Protocol<HolderInput, HolderEffect> protocol;
  private final boolean waits;
  private final EffectQueue<HolderEffect> effects = new EffectQueue<>(this::onEffect);

  /// The request ids of all watches that the protocol has asked for and not ended. A watch also
  /// appears in `watches` once the store has opened it.
  private final Set<Integer> requestedWatches = new HashSet<>();

  private final Map<Integer, KvStore.Notices> watches = new HashMap<>();

  /// The action that cancels the current wait for a local handover, in which a contender in the
  /// same program passes the lock on directly ([LocalHandovers]). One field is enough, because a
  /// claim waits for one predecessor at a time.
  private Runnable endLocalWait = () -> {};

  /// The actions registered with [#onEnd].
  private final List<Runnable> endActions = new ArrayList<>();

  /// Completes when the store has answered the latest request. Confined to the loop.
  CompletableFuture<?> lastRequest = CompletableFuture.completedFuture(null);

  /// When the protocol's timer fires next, or `NEVER` if it is not set. Confined to the loop.
  long wakeNanos = SessionLoop.NEVER;

  /// Completes with the lease id when a session opens, or with the fencing token when a claim is
  /// granted. Fails if the protocol ends first.
  final CompletableFuture<Long> held = new CompletableFuture<>();

  /// Completes when a claim first knows its position: true if it was granted without waiting.
  final CompletableFuture<Boolean> grantedAtOnce = new CompletableFuture<>();

  /// Completes when a holder releases, before the store has deleted its key.
  final CompletableFuture<Boolean> released = new CompletableFuture<>();

  /// Completes when the protocol has ended. The value is empty if it was asked to end. Otherwise
  /// the value says why the session or claim was lost.
  final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();

  /// Completes with the store's error message if a request fails because the lease no longer
  /// exists. This happens before the protocol sees the response.
  final CompletableFuture<String> leaseNotFound = new CompletableFuture<>();

  /// The time at which the session expires unless it is renewed. It is 0 until the session is open.
  volatile long endNanos;

  /// What the store must have for a holder's writes. Set before [#held] completes.
  volatile Fence fence = Fence.NONE;

  /// The [Claim#blockerKey] of a claim that has to wait. Set before [#grantedAtOnce] completes.
  volatile byte @Nullable [] blockerKey;

  /// A claim's [Claim#hasOnlyPeers]. Set before [#grantedAtOnce] completes.
  volatile boolean hasOnlyPeers;

  /// Whether a local successor may begin before the store has deleted this holder's key. It may not
  /// if one of this holder's writes can still arrive.
  volatile boolean mayHandOver = true;

  /// The last error from the store, if there was one.
  volatile @Nullable String lastError;

  /// Whether the store has not answered since [#lastError].
  volatile boolean isFailing;

  ProtocolRunner(SessionLoop loop, Protocol<HolderInput, HolderEffect> protocol) {
    this(loop, protocol, true);
  }

  /// @param waits false for a try-lock, which gives up if others are ahead and so needs no watch
  ProtocolRunner(SessionLoop loop, Protocol<HolderInput, HolderEffect> protocol, boolean waits) {
    this.waits = waits;
    this.loop = loop;
    this.protocol = protocol;
  }

  void step(HolderInput input) {
    protocol.step(System.nanoTime(), input, effects);
    effects.handleAll();
  }

  /// Runs an action on the loop when the protocol ends. A callback on [#ended] could run off the
  /// loop, because a thread that waits for a future may run its callbacks.
  void onEnd(Runnable action) {
    endActions.add(action);
  }

  /// Asks the protocol to end. It releases its lease or lock, or stops waiting for one.
  void leave() {
    step(new HolderInput.End());
    if (!mayHandOver) {
      return;
    }
    if (held.state() == Future.State.SUCCESS && !ended.isDone()) {
      released.complete(true);
    }
  }

  private void onEffect(HolderEffect effect) {
    switch (effect) {
      case HolderEffect.Execute(int request, var command, Fence grants) ->
          await(request, inline(() -> loop.store().execute(command, grants)));
      case HolderEffect.Ask(int request, var query) ->
          await(request, inline(() -> loop.store().ask(query, ReadLevel.LINEARIZABLE)));
      case HolderEffect.KeepAlive(int request, long lease) ->
          await(request, loop.store().keepAlive(lease));
      case HolderEffect.Watch(int request, var watch) -> onWatch(request, watch);
      case HolderEffect.EndWatch(int request) -> {
        requestedWatches.remove(request);
        endLocalWait.run();
        KvStore.Notices endedWatch = watches.remove(request);
        if (endedWatch != null) {
          endedWatch.end();
        }
      }
      case HolderEffect.WakeAt(long nanos) -> loop.wakeAt(nanos, this);
      case HolderEffect.Held(long number) -> {
        if (protocol instanceof Claim claim) {
          fence = claim.fence();
          hasOnlyPeers = claim.hasOnlyPeers();
        }
        held.complete(number);
        grantedAtOnce.complete(true);
      }
      case HolderEffect.Extended(long nanos) -> endNanos = nanos;
      case HolderEffect.Troubled(String reason) -> {
        lastError = reason;
        isFailing = true;
      }
      case HolderEffect.Waits _ -> {
        if (protocol instanceof Claim claim) {
          blockerKey = claim.blockerKey();
          hasOnlyPeers = claim.hasOnlyPeers();
        }
        grantedAtOnce.complete(false);
      }
      case HolderEffect.Ended(String reason) -> {
        loop.remove(this);
        end(reason);
      }
    }
  }

  private void onWatch(int request, KvWatch watch) {
    if (!waits) {
      return;
    }
    requestedWatches.add(request);
    Claim claim = protocol instanceof Claim waiter ? waiter : null;
    LocalHandovers.Predecessor local = claim == null ? null : loop.handovers().find(claim);
    if (claim != null && local != null) {
      // The predecessor is in this process. When it releases the lock, tell the claim that no keys
      // are ahead of it, as the store would.
      KvAnswer nothingAhead = new KvAnswer.Found(watch.from(), List.of(), false);
      endLocalWait =
          local.await(claim, () -> onResult(() -> onAnswer(request, nothingAhead, null)));
    } else if (claim == null || !loop.handovers().hasAllPeersAhead(claim)) {
      watchStore(request, watch);
      return;
    }
    loop.runAfter(LocalHandovers.WATCH_DELAY, () -> watchStore(request, watch));
  }

  private void watchStore(int request, KvWatch watch) {
    if (requestedWatches.contains(request)) {
      var _ =
          open(watch)
              .whenComplete(
                  (opened, failure) -> onResult(() -> onWatchOpened(request, opened, failure)));
    }
  }

  private CompletableFuture<KvStore.Notices> open(KvWatch watch) {
    if (protocol instanceof Claim claim) {
      return claim.place().isRanked()
          ? loop.watches().watchQueue(watch)
          : loop.watches().watch(watch);
    }
    return loop.store().watch(watch);
  }

  /// Tells a claim that another one has released its permit. Runs on the loop.
  void onReleased(byte[] key) {
    onResult(() -> step(new HolderInput.Released(key)));
  }

  void end(String reason) {
    ended.complete(reason.isEmpty() ? Optional.empty() : Optional.of(reason));
    // Every release comes here, and an exception's stack trace is too costly to create in vain.
    if (!held.isDone()) {
      held.completeExceptionally(new KvStoreFailed(ErrorCode.UNAVAILABLE, reason));
    }
    grantedAtOnce.complete(false);
    while (!endActions.isEmpty()) {
      endActions.removeLast().run();
    }
  }

  /// Runs the step that handles a store response. For a claim, a user's thread is waiting for the
  /// outcome, so the step runs on the current thread if possible, to reduce latency.
  private void onResult(Runnable step) {
    boolean _ = protocol instanceof Claim ? loop.runHere(step) : loop.run(step);
  }

  /// Calls the store, and allows it to complete the future directly on the thread that receives the
  /// response. This is safe because the only callback, [#onResult], never blocks that thread: a
  /// claim's step neither blocks nor runs user code, and the steps of other protocols are queued.
  private <T> T inline(Supplier<T> call) {
    return loop.store() instanceof InlineReplies store ? store.inline(call) : call.get();
  }

  private void await(int request, CompletableFuture<KvAnswer> answer) {
    lastRequest =
        answer.whenComplete(
            (response, failure) -> onResult(() -> onAnswer(request, response, failure)));
  }

  private void onAnswer(int request, KvAnswer response, @Nullable Throwable failure) {
    if (failure != null) {
      onFailure(request, failure);
      return;
    }
    if (response instanceof KvAnswer.Failed refused
        && refused.failure() == KvFailure.NO_SUCH_LEASE) {
      leaseNotFound.complete(refused.message());
    }
    isFailing = false;
    step(new HolderInput.Answered(request, response));
  }

  private void onWatchOpened(
      int request, KvStore.@Nullable Notices opened, @Nullable Throwable failure) {
    if (opened == null) {
      onFailure(request, failure);
    } else if (requestedWatches.contains(request)) {
      watches.put(request, opened);
      take(request, opened);
    } else {
      opened.end();
    }
  }

  /// Feeds a watch's notices to the protocol until the watch ends or fails.
  private void take(int request, KvStore.Notices from) {
    var _ =
        inline(from::next)
            .whenComplete(
                (notices, failure) ->
                    onResult(
                        () -> {
                          if (!requestedWatches.contains(request)) {
                            return;
                          }
                          if (failure != null) {
                            onFailure(request, failure);
                            return;
                          }
                          step(new HolderInput.Noticed(request, notices));
                          if (requestedWatches.contains(request)) {
                            take(request, from);
                          }
                        }));
  }

  /// Passes a failure to the protocol, which retries the request. If access was denied, the waiting
  /// caller also fails at once.
  private void onFailure(int request, @Nullable Throwable failure) {
    KvStoreFailed error = StoreCalls.failure(failure);
    if (error.code().isDenial()) {
      held.completeExceptionally(error);
      grantedAtOnce.complete(false);
    }
    step(new HolderInput.Failed(request, error.code(), error.sentence()));
  }
}
