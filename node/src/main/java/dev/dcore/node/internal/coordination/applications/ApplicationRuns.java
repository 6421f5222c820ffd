package dev.dcore.node.internal.coordination.applications;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.internal.recipes.Supervisor;
import dev.dcore.kernel.internal.recipes.Supervisor.Effect;
import dev.dcore.kernel.internal.recipes.Supervisor.Run;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceView;
import dev.dcore.node.Setting;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.configuration.ConfigurationFeature;
import dev.dcore.node.internal.coordination.resources.Ownership;
import dev.dcore.node.internal.coordination.resources.RequestUnhandled;
import dev.dcore.node.internal.coordination.resources.ResourcesFeature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the applications on this node. The [Supervisor] decides what to start, stop or
/// restart, and this class carries that out. Thread-safe.
///
/// An application either runs on every node, or is *placed*. A placed application is divided into
/// shards, called *shares*, and the cluster assigns each share to one node, its *owner*. A *run* is
/// one application, or one share of it, on this node.
public final class ApplicationRuns {
  /// How long a request waits for a run that is still starting.
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  /// How often to check whether shares exist and have owners.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final Duration FOREVER = Duration.ofDays(10_000);
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationRuns.class);

  /// The local state of one run.
  private static final class Slot {
    @Nullable OwnedShare owned;
    @Nullable RunScope scope;

    /// Null until the run has started.
    @Nullable ApplicationRun run;

    /// A failure that was reported while the run was still starting.
    @Nullable Throwable failure;
  }

  private final NodeContext node;
  private final Scheduler scheduler;
  private final FailureLog failureLog = new FailureLog();
  private final ResourcesFeature resources;
  private final ConfigurationFeature configuration;
  private final Node handle;
  private final Deployment deployment;
  private final Map<String, ApplicationSpec> specs = new TreeMap<>();
  private final Map<String, Application> applications = new TreeMap<>();

  /// The shares of each placed application, by application name.
  private final Map<String, ApplicationShares> shares = new TreeMap<>();

  private volatile boolean leaving;

  // Guarded by this.
  private final Supervisor supervisor;
  private final Map<Run, Slot> slots = new HashMap<>();
  private final Map<String, Setting<?>> settings = new HashMap<>();
  private boolean closed;

  ApplicationRuns(
      NodeContext node,
      ResourcesFeature resources,
      ConfigurationFeature configuration,
      Deployment deployment,
      Node handle) {
    this.node = node;
    this.scheduler = node.scheduler();
    this.resources = resources;
    this.configuration = configuration;
    this.handle = handle;
    this.deployment = deployment;
    this.supervisor = deployment.supervisor();
    for (int i = 0; i < deployment.specs().size(); i++) {
      ApplicationSpec spec = deployment.specs().get(i);
      specs.put(spec.name(), spec);
      applications.put(spec.name(), deployment.applications().get(i));
      if (spec.isPlaced()) {
        shares.put(spec.name(), new ApplicationShares(resources, spec, this));
      }
    }
  }

  /// Returns the applications' specs, by name.
  public Map<String, ApplicationSpec> specs() {
    return Collections.unmodifiableMap(specs);
  }

  Node node() {
    return handle;
  }

  String bindHost() {
    return deployment.bindHost();
  }

  /// Returns the shares of an application.
  ///
  /// @param application the name of a placed application
  public ApplicationShares shares(String application) {
    return Objects.requireNonNull(shares.get(application));
  }

  // ----------------------------------------------------------------------- lifetime of the node

  /// Starts the thread that supervises the applications once the node is up.
  void start() {
    scheduler.start("dcore-applications", this::run);
    var _ = node.whenDown().whenComplete((_, _) -> abandon());
  }

  private void run() {
    try {
      node.awaitUp(FOREVER);
      long upSinceNanos = scheduler.nanoTime();
      for (ApplicationSpec spec : specs.values()) {
        if (!spec.isPlaced()) {
          assign(new Run(spec.name(), 0), null);
        }
      }
      List<ApplicationShares> uncreated = new ArrayList<>(shares.values());
      // Register this node as a possible owner of each placed application's shares. Skip an
      // application if its registration fails.
      uncreated.removeIf(each -> !each.register());
      do {
        // Create any missing shares. An application stays in the list if that must be retried.
        uncreated.removeIf(each -> each.createMissing(scheduler.nanoTime() - upSinceNanos));
        if (hasUnmetDependencies()) {
          pollOwners();
        }
        boolean _ = step(supervisor::onDue);
      } while (awaitDue(uncreated.isEmpty() && !hasUnmetDependencies() ? FOREVER : POLL_INTERVAL));
    } catch (NodeFailed e) {
      LOG.debug("the node stopped before its applications started", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IllegalStateException e) {
      LOG.warn("the applications cannot be started", e);
    }
  }

  /// Returns whether an application is waiting for a placed application that it depends on.
  private synchronized boolean hasUnmetDependencies() {
    return supervisor.awaitsPlaced();
  }

  /// Waits up to `maxWait` for a change or the next restart. Returns false if the node is down.
  @SuppressWarnings("WaitNotInLoop") // The caller rechecks after any wakeup.
  private synchronized boolean awaitDue(Duration maxWait) throws InterruptedException {
    long now = scheduler.nanoTime();
    long next = supervisor.nextNanos();
    long millis = next == Long.MAX_VALUE ? maxWait.toMillis() : (next - now) / NANOS_PER_MILLI + 1;
    if (!closed) {
      wait(Math.clamp(millis, 1, maxWait.toMillis()));
    }
    return !closed;
  }

  /// Tells the supervisor which placed applications have an owner for every share, so that it can
  /// start the applications that depend on them.
  private void pollOwners() throws InterruptedException {
    try {
      Set<String> owned =
          resources.resources().list().stream()
              .filter(each -> !each.owner().isEmpty())
              .map(ResourceView::name)
              .collect(Collectors.toCollection(HashSet::new));
      List<String> fullyOwned =
          shares.entrySet().stream()
              .filter(each -> each.getValue().areOwned(owned))
              .map(Map.Entry::getKey)
              .toList();
      boolean _ = step(now -> supervisor.onServed(fullyOwned, now));
    } catch (KvStoreFailed e) {
      LOG.debug("the owners of applications are not known", e);
    }
  }

  /// Begins the node's shutdown by stopping the applications that run on every node. A share keeps
  /// running until it is handed over to another node.
  void leave() {
    leaving = true;
    boolean _ = step(supervisor::onClose);
  }

  /// Waits until all runs have ended. An interrupt signals that the shutdown timeout has expired.
  /// In that case, this method interrupts the threads of all runs and keeps waiting.
  void awaitEnded() {
    while (true) {
      try {
        boolean _ =
            scheduler.await(this, Long.MAX_VALUE, () -> closed || supervisor.status().isEmpty());
        return;
      } catch (InterruptedException _) {
        interruptRuns(_ -> true);
      }
    }
  }

  private void interruptRuns(Predicate<Run> filter) {
    List<RunScope> scopes = new ArrayList<>();
    synchronized (this) {
      slots.forEach(
          (run, slot) -> {
            if (slot.scope != null && filter.test(run)) {
              scopes.add(slot.scope);
            }
          });
    }
    scopes.forEach(RunScope::end);
  }

  private long stopTimeoutNanos() {
    return node.orderlyStop().timeoutNanos();
  }

  /// Returns how long to wait for a run's threads after they have been interrupted.
  private long interruptedNanos() {
    return node.orderlyStop().interruptedNanos();
  }

  /// Stops all runs without waiting, because the node is down.
  private void abandon() {
    List<Slot> remaining;
    synchronized (this) {
      closed = true;
      remaining = List.copyOf(slots.values());
      slots.clear();
      notifyAll();
    }
    remaining.forEach(each -> scheduler.execute(() -> stop(each.run, each.scope)));
  }

  // ------------------------------------------------------------------------------------------ runs

  /// Assigns a run to this node.
  void assign(Run run, @Nullable OwnedShare owned) {
    boolean _ =
        step(
            now -> {
              Slot slot = slots.computeIfAbsent(run, _ -> new Slot());
              slot.owned = owned;
              if (slot.scope != null && slot.run == null) {
                // A start from this node's previous ownership of the share is still in progress. It
                // was given state that is now stale, so make it fail.
                slot.failure =
                    new IllegalStateException("the share was reassigned while it was starting");
              }
              return supervisor.onWanted(run, true, now);
            });
  }

  /// Stops a share and waits for it to end, so that the next owner can start it.
  void release(Run run, OwnedResource share) {
    boolean _ = step(now -> supervisor.onWanted(run, false, now));
    BooleanSupplier ended = () -> closed || !supervisor.status().containsKey(run);
    if (!Ownership.awaitWhileHeld(scheduler, share, this, stopTimeoutNanos(), ended)) {
      interruptRuns(run::equals); // It may still be starting.
      if (!Ownership.awaitWhileHeld(scheduler, share, this, interruptedNanos(), ended)) {
        LOG.warn("the application {} has not stopped, and may overlap with its next owner", run);
      }
    }
  }

  /// Returns the running application, waiting for it to start if necessary.
  synchronized ApplicationRun get(Run run) throws InterruptedException, RequestUnhandled {
    boolean _ =
        scheduler.await(this, START_TIMEOUT.toNanos(), () -> closed || running(run) != null);
    ApplicationRun running = running(run);
    if (running == null) {
      Supervisor.Status status = supervisor.status().get(run);
      throw new RequestUnhandled(
          "the application "
              + run.application()
              + " is not running"
              + (status == null || status.failure().isEmpty() ? "" : ": " + status.failure()));
    }
    return running;
  }

  private @Nullable ApplicationRun running(Run run) {
    Slot slot = slots.get(run);
    return slot == null ? null : slot.run;
  }

  public synchronized Map<Run, Supervisor.Status> status() {
    return supervisor.status();
  }

  public synchronized @Nullable String address(Run run) {
    Slot slot = slots.get(run);
    return slot == null || slot.scope == null ? null : slot.scope.address();
  }

  /// Feeds an input to the supervisor, and executes the effects asynchronously.
  ///
  /// @return false if the node is down, so that nothing was done
  private boolean step(LongFunction<List<Effect>> input) {
    List<Effect> effects;
    synchronized (this) {
      if (closed) {
        return false;
      }
      effects = input.apply(scheduler.nanoTime());
      notifyAll();
    }
    for (Effect effect : effects) {
      scheduler.execute(
          () -> {
            switch (effect) {
              case Effect.Begin(Run run) -> startRun(run);
              case Effect.End(Run run) -> stopRun(run);
              case Effect.GiveUp(Run run, String reason) -> giveUp(run, reason);
            }
          });
    }
    return true;
  }

  private void startRun(Run run) {
    Slot slot;
    RunScope scope;
    synchronized (this) {
      slot = slots.get(run);
      if (slot == null) {
        return; // The node is down.
      }
      slot.failure = null;
      scope = new RunScope(node, this, run, slot.owned);
      slot.scope = scope;
    }
    try {
      Application application = Objects.requireNonNull(applications.get(run.application()));
      ApplicationRun startedRun = scope.call(() -> application.start(scope));
      boolean nodeUp =
          step(
              now -> {
                slot.run = startedRun;
                List<Effect> effects = new ArrayList<>(supervisor.onBegun(run, now));
                Throwable failure = slot.failure;
                if (failure != null) {
                  effects.addAll(supervisor.onFailed(run, Failures.lineOf(failure), now));
                }
                return effects;
              });
      if (!nodeUp) {
        stop(startedRun, scope);
      }
    } catch (Throwable e) {
      failureLog.report(run, "failed to start", e);
      stop(null, scope);
      boolean _ =
          step(
              now -> {
                slot.scope = null;
                return supervisor.onFailed(run, Failures.lineOf(e), now);
              });
    }
  }

  void onFailure(RunScope scope, Throwable reason) {
    boolean _ =
        step(
            now -> {
              Slot slot = slots.get(scope.run());
              if (slot == null || slot.scope != scope) {
                return List.of(); // The failed run has already ended.
              }
              failureLog.report(scope.run(), "failed", reason);
              if (slot.run == null) {
                slot.failure = reason;
                return List.of();
              }
              return supervisor.onFailed(scope.run(), Failures.lineOf(reason), now);
            });
  }

  private void stopRun(Run run) {
    Slot slot;
    synchronized (this) {
      slot = slots.get(run);
    }
    if (slot != null) { // The slot is missing only if the node is down.
      stop(slot.run, slot.scope);
      boolean _ =
          step(
              now -> {
                slot.run = null;
                slot.scope = null;
                return supervisor.onEnded(run, now);
              });
    }
  }

  /// Stops a run, and waits for its threads.
  ///
  /// @param running the application, or null if it has not finished starting
  /// @param scope the scope that holds the run's threads, or null if the start has not begun
  private void stop(@Nullable ApplicationRun running, @Nullable RunScope scope) {
    if (scope == null) {
      return;
    }
    try {
      if (running != null) {
        awaitStop(running, scope);
      }
      scope.end();
      // During node shutdown, wait without a limit. The shutdown enforces its own timeout, and the
      // node's locks stay held as long as this thread waits.
      if (!scope.awaitThreads(leaving ? Long.MAX_VALUE : interruptedNanos())) {
        LOG.warn("a thread of the application {} did not stop when interrupted", scope.run());
      }
    } catch (InterruptedException _) {
      scope.end();
      Thread.currentThread().interrupt();
    }
  }

  private void awaitStop(ApplicationRun running, RunScope scope) throws InterruptedException {
    Callable<Boolean> stop =
        () -> {
          running.stop();
          return true;
        };
    try {
      boolean _ =
          scheduler
              .timeout(
                  scheduler.supply(() -> scope.call(stop)), Duration.ofNanos(stopTimeoutNanos()))
              .get();
    } catch (ExecutionException e) {
      LOG.warn("the application {} did not stop cleanly", scope.run(), e);
    }
  }

  private void giveUp(Run run, String reason) {
    OwnedShare owned;
    synchronized (this) {
      Slot slot = slots.get(run);
      owned = slot == null ? null : slot.owned;
    }
    if (owned != null) {
      owned.resource().giveUp(reason);
    }
  }

  /// Returns the application's setting, which all its runs share.
  @SuppressWarnings("unchecked") // A key has the type of its first use.
  <T> Setting<T> setting(
      String application, Class<T> type, T initial, Function<T, String> validator) {
    synchronized (settings) {
      return (Setting<T>)
          settings.computeIfAbsent(
              application,
              key -> configuration.configuration().setting(key, type, initial, validator));
    }
  }
}
