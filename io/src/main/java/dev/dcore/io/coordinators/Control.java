package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.recipes.locks.Controller;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.recipes.locks.HolderInput;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A handle to a running [Controller], a loop that lists and watches a range of keys. The loop
/// passes each change to a [Duty], a callback that decides what to write in response. Closing the
/// handle stops the loop.
///
/// After [#takePart], the duty also receives the lease of the client's session. If the session is
/// lost, a new session is opened and the duty receives the new lease.
///
/// The duty is called on the client's single coordination thread, and must not block that thread.
@Internal
public final class Control implements AutoCloseable {
  /// Delay before retrying after an authentication failure. Such a failure can be temporary: a
  /// restarted server issues a new access token, which the client then reads from the server's data
  /// directory.
  private static final Duration TOKEN_RETRY = Duration.ofSeconds(1);

  private final SessionLoop loop;
  private final Duty duty;
  private final ProtocolRunner runner;
  private final AtomicBoolean hasSession = new AtomicBoolean();
  private volatile SessionLoop.@Nullable ClientSession session;
  private volatile boolean closed;

  Control(SessionLoop loop, KeyRange range, Duty duty) {
    this.loop = loop;
    this.duty = duty;
    this.runner = new ProtocolRunner(loop, new Controller(range, duty));
  }

  void begin() {
    boolean _ = loop.run(() -> loop.begin(runner));
  }

  /// Attaches the duty to the client's session. The session's lease expires if this process dies,
  /// which lets other processes notice the failure.
  ///
  /// @return false if the duty already has a session
  public boolean takePart() {
    boolean first = hasSession.compareAndSet(false, true);
    if (first) {
      join();
    }
    return first;
  }

  /// Returns whether the session is still valid, assuming that this machine's clock runs at the
  /// correct rate.
  public boolean lasts() {
    SessionLoop.ClientSession current = session;
    return current != null && current.lasts();
  }

  /// Returns the lease of the current session, or 0 if there is none.
  public long lease() {
    SessionLoop.ClientSession current = session;
    return current == null || current.runner.held.isCompletedExceptionally()
        ? 0
        : current.runner.held.getNow(0L);
  }

  /// Joins the client's current session. Called again whenever the session is lost.
  private void join() {
    var _ =
        loop.open()
            .thenAccept(
                opened -> {
                  session = opened;
                  // `held` completes with the lease id once the session is established. `ended`
                  // completes when the session is lost or closed.
                  var _ = opened.runner.held.thenAccept(this::onSessionOpened);
                  var _ =
                      opened.runner.ended.thenAccept(
                          loss -> onSessionLost(opened.runner, loss.orElse(SessionLoop.CLOSED)));
                });
  }

  private void onSessionOpened(long lease) {
    boolean _ = loop.run(() -> runner.step(new HolderInput.Joined(lease)));
  }

  private void onSessionLost(ProtocolRunner lostSession, String reason) {
    boolean _ = loop.run(() -> runner.step(new HolderInput.Lost(reason)));
    ErrorCode code =
        lostSession.held.isCompletedExceptionally()
            ? ErrorCode.of(lostSession.held.exceptionNow())
            : ErrorCode.UNAVAILABLE;
    if (code == ErrorCode.PERMISSION_DENIED) {
      boolean _ = run(() -> duty.onFailure(Duty.SESSION, code, reason));
    } else if (code == ErrorCode.UNAUTHENTICATED) {
      loop.runAfter(TOKEN_RETRY, this::rejoin);
    } else {
      rejoin();
    }
  }

  private void rejoin() {
    if (!closed && !loop.isClosed()) {
      join();
    }
  }

  /// Runs `step` on the coordination thread, and then asks the duty again what to write.
  ///
  /// @return false if this handle or its client is closed
  public boolean run(Runnable step) {
    return !closed
        && loop.run(
            () -> {
              step.run();
              runner.step(new HolderInput.Woken());
            });
  }

  /// Returns why the last request to the store failed, or an empty string if there is no error.
  public String trouble() {
    return Objects.requireNonNullElse(runner.lastError, "");
  }

  @Override
  public void close() {
    closed = true;
    boolean _ = loop.run(() -> runner.step(new HolderInput.End()));
  }
}
