package dev.dcore.io.coordinators;

import dev.dcore.io.platform.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Something that this program holds until it closes the grant, or loses contact with the store. It
/// is then told before the store lets another one in. When its key is deleted or its store is
/// closed, the next one may be faster. Thread-safe.
///
/// A program that is stopped for a while, as by its garbage collector or its machine, cannot be
/// told. So give the [#fencingToken] to what you change, and let that refuse older ones (see
/// [FencedResource]).
public final class Grant implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Grant.class);

  private final SessionLoop loop;
  private final SessionLoop.Open session;
  private final ProtocolRunner claim;
  private final long token;
  private volatile boolean closed;

  Grant(SessionLoop loop, SessionLoop.Open session, ProtocolRunner claim, long token) {
    this.loop = loop;
    this.session = session;
    this.claim = claim;
    this.token = token;
  }

  /// Rises with each grant of the same thing. Of several holders at a time, as of a semaphore, each
  /// has another one: there it says nothing about the right to write.
  public long fencingToken() {
    return token;
  }

  /// Ask before each step that only the holder may take.
  public boolean held() {
    return !closed && !claim.ended.isDone() && session.lasts();
  }

  /// Time for which it is certainly held, though the store should not answer any more.
  public Duration remaining() {
    return closed || claim.ended.isDone() ? Duration.ZERO : session.remaining();
  }

  /// Calls the listener, on a thread of its own, when it is lost without being closed: also when
  /// the node or the store that gave it is closed. What it throws is logged.
  public void onLoss(Runnable listener) {
    Platform caller = Platform.current();
    var _ =
        claim.ended.thenAccept(
            reason -> {
              if (!reason.isEmpty() && !closed) {
                Thread _ =
                    caller.within(
                        () -> Thread.ofVirtual().name("dcore-lost").start(() -> tell(listener)));
              }
            });
  }

  private static void tell(Runnable listener) {
    Platform.current().enterProgram();
    try {
      listener.run();
    } catch (Throwable e) {
      LOG.warn("the listener for the loss of a grant failed", e);
    }
  }

  /// Done with the reason when it is over.
  CompletableFuture<String> ended() {
    return claim.ended;
  }

  /// Lets the next one in. Does not fail: when the store does not answer it lets go later.
  @Override
  public void close() {
    closed = true;
    loop.leave(claim);
  }
}
