package dev.dcore.spring;

import dev.dcore.io.coordinators.Election;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.schedules.Candidacy;
import dev.dcore.node.internal.coordination.schedules.Term;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the leader elections for the application's roles and scheduled methods. Thread-safe.
///
/// The elections use a separate session with the key-value store, for two reasons:
///
/// - The session's lease can be configured independently.
/// - If a leader's work is still running when the context closes, the session can be abandoned. No
///   other instance then takes over until the lease expires.
final class Elections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Elections.class);

  /// The minimum lease. A shorter lease would expire during each of the store's own leader
  /// elections.
  private static final Duration LEASE_MIN = Duration.ofSeconds(2);

  /// The longest lease that the store grants.
  private static final Duration LEASE_MAX = Duration.ofDays(366);

  /// How long [#close] waits for interrupted work. It is short, because Spring has already waited
  /// for that work during its shutdown phase.
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(3);

  private final @Nullable Dcore dcore;
  private final boolean enabled;
  private final Duration lease;
  private final Set<Candidacy> candidacies = ConcurrentHashMap.newKeySet();

  // The elections' store session, which is opened on first use. Guarded by `this`.
  private @Nullable LinearizableStore session;
  private boolean closed;

  /// Validates the lease. No election starts until `enter` is called.
  ///
  /// @param dcore the application's `Dcore` bean (the primary one, if there are several), or null
  ///   if there is no such bean
  Elections(@Nullable Dcore dcore, DcoreProperties properties) {
    this.dcore = dcore;
    this.enabled = properties.enabled();
    this.lease = properties.leader().lease();
    if (lease.compareTo(LEASE_MIN) < 0) {
      throw new Misconfigured(
          "dcore.leader.lease is only " + lease.toMillis() + "ms",
          "set it to " + LEASE_MIN.toSeconds() + "s or more");
    }
  }

  /// Makes this instance a candidate in the named election.
  ///
  /// @param onElected the work to do each time this instance becomes the leader
  /// @return the candidacy, or empty if `dcore.enabled` is false. The instance then never leads
  Optional<Candidacy> enter(String name, Consumer<Term> onElected) {
    return enter(name, store -> store.election(name), onElected);
  }

  /// Like [#enter(String, Consumer)], with a function that creates a custom election.
  Optional<Candidacy> enter(
      String name, Function<LinearizableStore, Election> election, Consumer<Term> onElected) {
    if (!enabled) {
      LOG.warn("dcore.enabled is false, so this instance never leads {}", name);
      return Optional.empty();
    }
    if (dcore == null) {
      throw new Misconfigured(
          "The election of " + name + " needs exactly one Dcore bean",
          "provide one, mark one of several @Primary, or set dcore.enabled=false");
    }
    if (lease.compareTo(LEASE_MAX) > 0) {
      throw new Misconfigured(
          "dcore.leader.lease is longer than the store's limit of " + LEASE_MAX.toDays() + " days",
          "set it to the time after which another instance should take over, such as 10s");
    }
    if (dcore instanceof Node node
        && (!node.sharesKeyValues() || node.coordinator().equals("gossip"))) {
      throw new Misconfigured(
          "The election of " + name + " needs a store that the members share, with consensus",
          "set dcore.expect, or dcore.coordinator to etcd or zookeeper");
    }
    Candidacy candidacy =
        new Candidacy(name, () -> election.apply(session()), onElected, Scheduler.SYSTEM);
    candidacies.add(candidacy);
    var _ = candidacy.ended().thenRun(() -> candidacies.remove(candidacy));
    // Use a platform thread, because the application's code runs on it. A long computation on a
    // virtual thread would occupy a shared carrier thread.
    Thread.ofPlatform().daemon().name("dcore-" + name).start(candidacy::run);
    return Optional.of(candidacy);
  }

  /// Returns the member or client that runs the elections. Call it only while this instance is a
  /// leader.
  Dcore dcore() {
    return Objects.requireNonNull(dcore);
  }

  private LinearizableStore session() throws DcoreException {
    KvStore store = dcore().locks().store(); // May block, so call it outside the monitor.
    synchronized (this) {
      if (closed) {
        throw new IllegalStateException("the application is closed");
      }
      if (session == null) {
        LinearizableStore opened = new LinearizableStore(store, dcore().name(), lease);
        if (dcore instanceof Node node) {
          var _ = node.whenDown().whenComplete((_, _) -> opened.abandon());
        }
        session = opened;
      }
      return session;
    }
  }

  @Override
  public void close() {
    candidacies.forEach(Candidacy::abort);
    boolean ended = awaitCandidaciesEnded();
    synchronized (this) {
      closed = true;
      if (session != null && ended) {
        // The code that is closing the application may itself be a leader's work. Keep the session
        // open until that work returns.
        CompletableFuture<?>[] working =
            candidacies.stream()
                .filter(Candidacy::isWorking)
                .map(Candidacy::ended)
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(working).thenRun(session::close);
      } else if (session != null) {
        LOG.warn(
            "A leader's work is still running after an interrupt, so its lease is left to expire");
        session.abandon();
      }
    }
  }

  /// Waits briefly for all candidacies to end, and returns whether they did. The wait is
  /// uninterruptible, because giving up early would make successors wait for the lease to expire.
  private boolean awaitCandidaciesEnded() {
    return Candidacies.whenEnded(candidacies)
        .handle((_, failure) -> failure == null)
        .completeOnTimeout(false, CLEANUP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }
}
