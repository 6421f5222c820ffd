package dev.dcore.node.internal.coordination.schedules;

import dev.dcore.io.coordinators.Election;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Runs this application instance as a candidate in one leader election, until [#resign] is called.
/// It campaigns on a dedicated thread, and calls a callback at the start of each [Term], or period
/// of leadership. Leadership is released only after the application's work for that term has
/// finished. Thread-safe.
public final class Candidacy {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

  /// The backoff after a failed campaign. Its maximum is about the duration of a Raft election.
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofSeconds(1).toNanos(), Duration.ofSeconds(2).toNanos());

  /// The backoff after a permission error. It is longer, because such errors are rarely temporary
  /// and each attempt is written to the audit log.
  private static final BackoffPolicy FORBIDDEN_BACKOFF =
      new BackoffPolicy(Duration.ofSeconds(1).toNanos(), Duration.ofMinutes(1).toNanos());

  /// Maximum length of an election's name.
  static final int NAME_LENGTH_MAX = 200;

  /// Looks up the election. If this instance is a client of the cluster and not a member, the
  /// lookup is a remote call.
  @FunctionalInterface
  public interface Lookup {
    Election election() throws DcoreException;
  }

  private final String name;
  private final Lookup lookup;
  private final Consumer<Term> onElected;
  private final Scheduler scheduler;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /// Whether a failure has been logged since the last term. Confined to the candidacy's thread.
  private boolean warned;

  /// Whether the last attempt failed with a permission error. Confined to the candidacy's thread.
  private boolean forbidden;

  // The current term, or null if this instance is not the leader. Guarded by `this`.
  private @Nullable Term term;
  private @Nullable Thread thread;
  private boolean resigned;

  /// Creates a candidacy without starting it.
  ///
  /// @param onElected the callback to run on the candidacy's thread at the start of each term
  public Candidacy(String name, Lookup lookup, Consumer<Term> onElected, Scheduler scheduler) {
    this.name = name;
    this.lookup = lookup;
    this.onElected = onElected;
    this.scheduler = scheduler;
  }

  /// Validates an election's name without asking the store, because a client may not be able to
  /// reach the store at startup.
  public static String requireName(String name) {
    if (name.isBlank() || name.length() > NAME_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "the election \"" + name + "\" must have 1 to " + NAME_LENGTH_MAX + " characters");
    }
    return name;
  }

  /// Campaigns until [#resign] is called. Call it once, on a thread of its own.
  public void run() {
    synchronized (this) {
      thread = Thread.currentThread();
    }
    try {
      for (int retries = 0; !hasResigned(); ) {
        if (campaignOnce()) {
          retries = 0;
        } else {
          BackoffPolicy backoff = forbidden ? FORBIDDEN_BACKOFF : BACKOFF;
          scheduler.sleep(Duration.ofNanos(backoff.pauseNanos(retries++, scheduler.nanoTime())));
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

  public String name() {
    return name;
  }

  /// Withdraws from the election. A leader hands over once its running work has returned.
  public synchronized void resign() {
    resigned = true;
    if (term != null) {
      term.end();
    } else if (thread != null) {
      thread.interrupt();
    }
  }

  /// Resigns like [#resign], and also interrupts any work that is running.
  public synchronized void abort() {
    resign();
    if (term != null) {
      term.abort();
    }
  }

  /// Returns a future that completes when the candidacy has resigned and no longer holds the
  /// leadership.
  public CompletableFuture<Void> ended() {
    return ended;
  }

  /// Returns whether the application is running work as the leader.
  public synchronized boolean isWorking() {
    return term != null && term.worker() != null;
  }

  /// Returns the thread that runs the application's code now, or null if [#run] has not begun.
  public synchronized @Nullable Thread applicationThread() {
    Thread worker = term == null ? null : term.worker();
    return worker == null ? thread : worker;
  }
}
