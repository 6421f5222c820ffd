package dev.dcore.spring;

import dev.dcore.io.coordinators.Election;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.node.TooManyRequests;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.context.support.AbstractApplicationContext;

/// Runs this application instance as a candidate in one leader election, until [#resign] is called.
/// It campaigns on a dedicated thread, and calls a callback at the start of each [Term], or period
/// of leadership. Leadership is released only after the application's work for that term has
/// finished. Thread-safe.
final class Candidacy {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

  /// The backoff after a failed campaign. Its maximum is about the duration of a Raft election.
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofSeconds(1).toNanos(), Duration.ofSeconds(2).toNanos());

  /// The backoff after a permission error. It is longer, because such errors are rarely temporary
  /// and each attempt is written to the audit log.
  private static final BackoffPolicy FORBIDDEN_BACKOFF =
      new BackoffPolicy(Duration.ofSeconds(1).toNanos(), Duration.ofMinutes(1).toNanos());

  /// The methods that block until a shutdown in progress is complete; see [#isStopping].
  private static final List<String> SHUTDOWN_METHODS =
      List.of("java.lang.Runtime.exit", AbstractApplicationContext.class.getName() + ".close");

  /// How often to check, during a shutdown, whether the application's code is blocked in one of the
  /// `SHUTDOWN_METHODS`.
  private static final Duration STOP_POLL = Duration.ofMillis(200);

  /// Looks up the election. If this instance is a client of the cluster and not a member, the
  /// lookup is a remote call.
  @FunctionalInterface
  interface Lookup {
    Election election() throws DcoreException;
  }

  private final String name;
  private final Lookup lookup;
  private final Consumer<Term> onElected;
  private final Thread thread;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /// Whether a failure has been logged since the last term. Confined to the candidacy's thread.
  private boolean warned;

  /// Whether the last attempt failed with a permission error. Confined to the candidacy's thread.
  private boolean forbidden;

  // The current term, or null if this instance is not the leader. Guarded by `this`.
  private @Nullable Term term;
  private boolean resigned;

  /// Creates a candidacy without starting it.
  ///
  /// @param onElected the callback to run on the candidacy's thread at the start of each term
  Candidacy(String name, Lookup lookup, Consumer<Term> onElected) {
    this.name = name;
    this.lookup = lookup;
    this.onElected = onElected;
    // Use a platform thread, because the application's code runs on it. A long computation on a
    // virtual thread would occupy a shared carrier thread.
    this.thread = Thread.ofPlatform().daemon().name("dcore-" + name).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      for (int retries = 0; !hasResigned(); ) {
        if (campaignOnce()) {
          retries = 0;
        } else {
          BackoffPolicy backoff = forbidden ? FORBIDDEN_BACKOFF : BACKOFF;
          Thread.sleep(Duration.ofNanos(backoff.pauseNanos(retries++, System.nanoTime())));
        }
      }
    } catch (InterruptedException _) {
      // resign() interrupts this thread to end the campaign.
    } catch (RuntimeException e) {
      if (!hasResigned()) {
        LOG.error("This instance is no longer a candidate for {}", name, e);
      }
    } finally {
      ended.complete(null);
    }
  }

  /// Waits to be elected, and serves one term. Returns false after a failure.
  private boolean campaignOnce() throws InterruptedException {
    try (Grant grant = lookup.election().lead(ChronoUnit.FOREVER.getDuration())) {
      grant.disown(); // Only the term's work needs the leadership, and not the cleanup after it.
      warned = false;
      forbidden = false;
      Term newTerm = new Term(grant);
      return !begin(newTerm) || serve(newTerm, grant);
    } catch (DcoreException | TooManyRequests e) {
      onFailure(e);
      return false;
    } finally {
      synchronized (this) {
        term = null;
      }
    }
  }

  private void onFailure(Exception failure) {
    boolean wasForbidden = forbidden;
    forbidden = ErrorCode.of(failure) == ErrorCode.PERMISSION_DENIED;
    if (forbidden && !wasForbidden) {
      LOG.warn("This instance cannot lead {}: {}", name, failure.getMessage());
    } else {
      LOG.atLevel(warned || hasResigned() ? Level.DEBUG : Level.WARN)
          .log("The election of {} failed and will be retried: {}", name, failure.getMessage());
    }
    warned = true;
  }

  /// Records the new term. Returns false if the candidacy has resigned in the meantime.
  private synchronized boolean begin(Term newTerm) {
    boolean _ = Thread.interrupted(); // Clear the flag, or releasing the leadership would fail.
    term = newTerm;
    return !resigned;
  }

  private boolean serve(Term newTerm, Grant grant) {
    LOG.info("This instance leads {}, with the fencing token {}", name, newTerm.fencingToken());
    grant.onLoss(
        () -> {
          newTerm.abort();
          LOG.warn("This instance has lost the leadership of {}", name);
        });
    try {
      onElected.accept(newTerm);
      return true;
    } catch (Throwable e) {
      newTerm.end();
      LOG.error("This instance is giving up the leadership of {} after a failure", name, e);
      return false;
    } finally {
      newTerm.awaitEnd();
      boolean _ = Thread.interrupted(); // Clear the flag, or the campaign loop would exit.
    }
  }

  private synchronized boolean hasResigned() {
    return resigned;
  }

  /// Withdraws from the election. A leader hands over once its running work has returned.
  synchronized void resign() {
    resigned = true;
    if (term == null) {
      thread.interrupt();
    } else {
      term.end();
    }
  }

  /// Resigns like [#resign], and also interrupts any work that is running.
  synchronized void abort() {
    resign();
    if (term != null) {
      term.abort();
    }
  }

  /// Returns a future that completes when the candidacy has resigned and no longer holds the
  /// leadership.
  CompletableFuture<Void> ended() {
    return ended;
  }

  /// Returns whether the application is running work as the leader.
  synchronized boolean isWorking() {
    return term != null && term.worker() != null;
  }

  /// Returns a future that completes when all the candidacies have ended.
  ///
  /// A leader's work may itself shut the application down, for example by calling `System.exit`.
  /// That call blocks until the shutdown completes. To avoid a deadlock, the future does not wait
  /// for such a candidacy.
  static CompletableFuture<Void> whenEnded(Collection<Candidacy> candidacies) {
    Thread caller = Thread.currentThread();
    return CompletableFuture.allOf(
        candidacies.stream()
            .map(each -> each.whenEnded(caller))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> whenEnded(Thread caller) {
    CompletableFuture<Void> done = ended.copy();
    Runnable watch =
        () -> {
          try {
            while (!thread.join(STOP_POLL) && !isStopping(caller)) {}
            done.complete(null);
          } catch (InterruptedException e) {
            done.completeExceptionally(e);
          }
        };
    Thread.ofVirtual().name("dcore-stop-" + name).start(watch);
    return done;
  }

  /// Whether the application's code is waiting for a shutdown in progress. Neither Spring nor the
  /// JVM reports that, so this inspects the thread's stack.
  private boolean isStopping(Thread caller) {
    Thread worker = applicationThread();
    return worker.equals(caller)
        || Stream.of(worker.getStackTrace())
            .anyMatch(
                call ->
                    SHUTDOWN_METHODS.contains(call.getClassName() + "." + call.getMethodName()));
  }

  private synchronized Thread applicationThread() {
    return Objects.requireNonNullElse(term == null ? null : term.worker(), thread);
  }
}
