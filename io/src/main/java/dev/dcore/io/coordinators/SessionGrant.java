package dev.dcore.io.coordinators;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.store.Fence;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A lock, semaphore permit or leadership that this process holds. The grant depends on two things
/// in the store. The *claim* is this holder's key in the lock's queue, and the *session* is the
/// lease that keeps that key alive. The grant is lost when either ends.
///
/// [#held] checks the session's deadline against the clock, so a process that was paused notices
/// the loss without a message from the store.
final class SessionGrant extends Grant {
  private static final Logger LOG = LoggerFactory.getLogger(Grant.class);

  private final SessionLoop loop;
  private final SessionLoop.ClientSession session;
  private final byte[] key;
  private final long token;
  private final StoreLock lock;
  private final Holding holding;

  /// Completes with the reason if the grant is lost, or with an empty value if it is released.
  private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();

  /// The claim that backs the grant. A downgrade from write lock to read lock replaces it.
  private volatile ProtocolRunner claim;

  private volatile boolean closed;

  SessionGrant(
      SessionLoop loop,
      SessionLoop.ClientSession session,
      ProtocolRunner claim,
      byte[] key,
      long token,
      StoreLock lock) {
    this.loop = loop;
    this.session = session;
    this.claim = claim;
    this.key = key;
    this.token = token;
    this.lock = lock;
    this.holding = new Holding(loop.holders(), lock.id(), this::fence, this::loss);
    holding.loop = loop;
    endWith(claim);
  }

  /// Makes this grant end when the given claim ends, unless the claim has been replaced by then.
  private void endWith(ProtocolRunner current) {
    var _ =
        current.ended.thenAccept(
            loss -> {
              if (claim == current) {
                ended.complete(loss);
              }
            });
  }

  @Override
  public long fencingToken() {
    return token;
  }

  /// Names the lock that it grants.
  @Override
  public String toString() {
    return lock.toString();
  }

  @Override
  public boolean held() {
    return !isOver() && session.lasts();
  }

  @Override
  public Duration remaining() {
    return isOver() ? Duration.ZERO : session.remaining();
  }

  /// Returns whether the grant is lost. A lost grant is also released, because a late lease renewal
  /// could otherwise make it appear held again.
  boolean isLost() {
    if (held()) {
      return false;
    }
    if (!closed) {
      Optional<String> loss = session.runner.ended.getNow(Optional.empty());
      forfeit(loss.orElse("the store did not answer in time"));
    }
    return true;
  }

  /// A closed grant stays in the store until the writes that it has admitted have ended.
  private @Nullable String loss() {
    return isLost() && !closed
        ? "this thread has lost the lock " + lock.name() + " and has not released it: " + whyEnded()
        : null;
  }

  Holding holding() {
    return holding;
  }

  @Override
  public Fence fence() {
    return claim.fence;
  }

  @Override
  public void disown() {
    holding.exit();
  }

  @Override
  public void own() {
    holding.enter();
  }

  private boolean isOver() {
    return closed || ended.isDone();
  }

  @Override
  public void onLoss(Runnable listener) {
    Platform caller = Platform.current();
    var _ =
        ended.thenAccept(
            loss -> {
              if (loss.isPresent() && !closed) {
                // The listener may have to stop work that occupies all carriers of virtual threads.
                var _ =
                    caller.within(
                        () ->
                            Thread.ofPlatform()
                                .daemon()
                                .name("dcore-grant-lost")
                                .start(() -> notifyLoss(listener)));
              }
            });
  }

  private static void notifyLoss(Runnable listener) {
    // In a simulation, this call keeps the listener from running if its process has crashed.
    Platform.current().enterProgram();
    try {
      listener.run();
    } catch (Throwable e) {
      LOG.warn("the listener for the loss of a grant failed", e);
    }
  }

  /// Completes when the grant is released or lost.
  CompletableFuture<?> ended() {
    return ended;
  }

  String whyEnded() {
    return ended.getNow(Optional.empty()).filter(_ -> !closed).orElse("its grant was closed");
  }

  SessionLoop.ClientSession session() {
    return session;
  }

  /// The key of the original claim.
  byte[] key() {
    return key;
  }

  /// Moves this grant to another claim of the same session, and releases the old claim. The fencing
  /// token and the listeners are unchanged.
  void moveTo(ProtocolRunner next) {
    ProtocolRunner oldClaim = claim;
    claim = next;
    endWith(next);
    loop.leave(checked(oldClaim));
    if (isOver()) {
      loop.leave(next); // A concurrent close may have released only the old claim.
    }
  }

  /// Marks the grant as lost and starts to release it, without waiting for the store.
  void forfeit(String reason) {
    if (ended.complete(Optional.of(reason))) {
      boolean _ = loop.beginToLeave(checked(claim));
    }
  }

  @Override
  public void close() {
    closed = true;
    holding.close();
    if (holding.isSettled() || ended.isDone()) {
      loop.leave(checked(claim));
    } else {
      var _ = holding.writesEnded().thenRun(() -> loop.beginToLeave(checked(claim)));
      SessionLoop.await(claim.ended);
    }
  }

  /// Decides whether a claim that is about to leave may hand the lock over locally.
  private ProtocolRunner checked(ProtocolRunner leaving) {
    leaving.mayHandOver = holding.isSettled();
    return leaving;
  }
}
