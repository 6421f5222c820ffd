package dev.dcore.kernel.internal.recipes;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides when a node starts and stops its applications. Each `on…` method takes an input and the
/// time of a monotonic clock, and returns the effects for the node to carry out.
///
/// An application either runs on every node or is *placed*. A placed application consists of one or
/// more *shares* (shards), and the cluster assigns each share to a node, its owner. A [Run] is one
/// application or share on this node.
///
/// A run starts once all its dependencies are running, and stops before they do. A failed run is
/// restarted with exponential backoff. A share that keeps failing moves to another node.
///
/// The dependents of a placed application may be on other nodes. Their dependency is satisfied once
/// every share has had an owner. After that, shares can move without stopping any dependents.
public final class Supervisor {
  private static final long SECOND = 1_000_000_000;

  /// The first backoff: long enough for a port or a connection to be released.
  static final long PAUSE_MIN_NANOS = SECOND;

  /// The longest backoff. It is long enough to make retrying a persistent failure cheap, and short
  /// enough for a prompt recovery once the cause is fixed.
  static final long PAUSE_MAX_NANOS = 60 * SECOND;

  private static final BackoffPolicy BACKOFF = new BackoffPolicy(PAUSE_MIN_NANOS, PAUSE_MAX_NANOS);

  /// The backoff is reset if a run stays up this long before it fails.
  static final long STEADY_NANOS = 60 * SECOND;

  /// After this many consecutive failures, a node hands a share to another node.
  static final int FAILURES_HERE_MAX = 3;

  /// An application on this node, or one share of an application.
  ///
  /// @param share the share's index, or 0 if the application is not sharded
  public record Run(String application, int share) implements Comparable<Run> {
    @Override
    public int compareTo(Run other) {
      int byName = application.compareTo(other.application);
      return byName != 0 ? byName : Integer.compare(share, other.share);
    }

    /// Returns the run's name for log messages.
    @Override
    public String toString() {
      return share == 0 ? application : application + ", share " + share;
    }
  }

  /// An action for the node to carry out.
  public sealed interface Effect {
    /// Start the run, then call [#onBegun] or [#onFailed].
    record Begin(Run run) implements Effect {}

    /// Stop the run, then call [#onEnded].
    record End(Run run) implements Effect {}

    /// Let another node run this share.
    record GiveUp(Run run, String why) implements Effect {}
  }

  /// The lifecycle state of a run.
  public enum State {
    WAITING,
    STARTING,
    RUNNING,
    STOPPING
  }

  /// A snapshot of one run's state.
  ///
  /// @param sinceNanos when the run entered its state
  /// @param failures the number of consecutive failures
  /// @param failure the reason for the last failure, or an empty string
  /// @param awaited a dependency that the run is waiting for, or an empty string
  public record Status(
      State state, long sinceNanos, int failures, String failure, String awaited) {}

  private static final class Entry {
    State state = State.WAITING;
    long sinceNanos;
    boolean wanted;

    /// Whether the run has failed and has not been stopped yet.
    boolean broken;

    int failures;
    @Nullable String failure;
    // The earliest time for a restart, or Long.MIN_VALUE if no backoff applies.
    long notBeforeNanos = Long.MIN_VALUE;

    void enter(State next, long nowNanos) {
      state = next;
      sinceNanos = nowNanos;
    }
  }

  private final SortedMap<String, ApplicationSpec> applications = new TreeMap<>();
  private final SortedMap<Run, Entry> runs = new TreeMap<>();

  /// The names of the placed applications that count as available. An application is added once
  /// each of its shares has had an owner.
  private final Set<String> availablePlaced = new TreeSet<>();

  private boolean closing;

  /// @throws IllegalArgumentException if two applications have the same name, or if a dependency is
  ///   missing or circular
  public Supervisor(Collection<ApplicationSpec> all) {
    for (ApplicationSpec each : all) {
      if (applications.putIfAbsent(each.name(), each) != null) {
        throw new IllegalArgumentException("there are two applications \"" + each.name() + "\"");
      }
    }
    requireUniqueShareNames();
    for (ApplicationSpec each : all) {
      for (String need : each.needs()) {
        if (!applications.containsKey(need)) {
          throw new IllegalArgumentException(
              "the application " + each.name() + " needs " + need + ", which this node lacks");
        }
      }
      requireNoCycle(each, new ArrayList<>());
    }
  }

  /// Checks that no two shares get the same resource name. For example, share 1 of the application
  /// `shop` would collide with an application named `shop-1`.
  private void requireUniqueShareNames() {
    Set<String> resources = new TreeSet<>();
    for (ApplicationSpec each : applications.values()) {
      for (int share = 0; share < each.shares(); share++) {
        if (!resources.add(each.resource(share))) {
          throw new IllegalArgumentException(
              "two applications have a share named " + each.resource(share) + ": rename one");
        }
      }
    }
  }

  private void requireNoCycle(ApplicationSpec application, List<String> path) {
    path.add(application.name());
    for (String need : application.needs()) {
      if (path.contains(need)) {
        throw new IllegalArgumentException(
            "circular dependency: " + String.join(" needs ", path) + " needs " + need);
      }
      requireNoCycle(spec(need), path);
    }
    path.removeLast();
  }

  private ApplicationSpec spec(String name) {
    ApplicationSpec found = applications.get(name);
    if (found == null) {
      throw new IllegalArgumentException("there is no application \"" + name + "\"");
    }
    return found;
  }

  // ---------------------------------------------------------------------------------------- inputs

  /// Sets whether this node should host the run.
  public List<Effect> onWanted(Run run, boolean wanted, long nowNanos) {
    ApplicationSpec _ = spec(run.application());
    Entry entry = runs.computeIfAbsent(run, _ -> new Entry());
    if (wanted && !entry.wanted) {
      entry.notBeforeNanos = Long.MIN_VALUE;
      entry.failures = 0;
      if (entry.state == State.WAITING) {
        entry.sinceNanos = nowNanos;
      }
    }
    entry.wanted = wanted;
    return reconcile(nowNanos);
  }

  /// Records that every share of these placed applications has an owner.
  public List<Effect> onServed(Collection<String> names, long nowNanos) {
    availablePlaced.addAll(names);
    return reconcile(nowNanos);
  }

  public List<Effect> onBegun(Run run, long nowNanos) {
    entry(run, State.STARTING).enter(State.RUNNING, nowNanos);
    return reconcile(nowNanos);
  }

  /// Handles a run that failed to start, or failed while running.
  public List<Effect> onFailed(Run run, String why, long nowNanos) {
    Entry entry = runs.get(run);
    if (entry == null
        || entry.broken
        || entry.state == State.WAITING
        || entry.state == State.STOPPING) {
      return List.of(); // A duplicate report, or one from a run that is already stopping.
    }
    boolean wasRunning = entry.state == State.RUNNING;
    if (wasRunning && nowNanos - entry.sinceNanos >= STEADY_NANOS) {
      entry.failures = 0;
    }
    entry.failures++;
    entry.failure = why;
    entry.notBeforeNanos = nowNanos + BACKOFF.pauseNanos(entry.failures - 1, nowNanos);
    if (entry.state == State.STARTING) {
      entry.enter(State.WAITING, nowNanos);
    } else if (wasRunning) {
      entry.broken = true;
    }
    List<Effect> effects = reconcile(nowNanos);
    if (spec(run.application()).isPlaced() && entry.failures % FAILURES_HERE_MAX == 0) {
      effects.add(new Effect.GiveUp(run, why));
    }
    return effects;
  }

  public List<Effect> onEnded(Run run, long nowNanos) {
    Entry entry = entry(run, State.STOPPING);
    entry.enter(State.WAITING, nowNanos);
    entry.broken = false;
    return reconcile(nowNanos);
  }

  /// Restarts the runs whose backoff has elapsed. Call this at [#nextNanos].
  public List<Effect> onDue(long nowNanos) {
    return reconcile(nowNanos);
  }

  /// Begins the node's shutdown. Applications that run on every node stop after their dependents.
  /// Shares keep running until they are handed over.
  public List<Effect> onClose(long nowNanos) {
    closing = true;
    runs.forEach((run, entry) -> entry.wanted = entry.wanted && spec(run.application()).isPlaced());
    return reconcile(nowNanos);
  }

  private Entry entry(Run run, State expected) {
    Entry entry = runs.get(run);
    if (entry == null || entry.state != expected) {
      throw new IllegalStateException(run + " is not " + expected);
    }
    return entry;
  }

  // ------------------------------------------------------------------------------------- decisions

  private List<Effect> reconcile(long nowNanos) {
    List<Effect> effects = new ArrayList<>();
    runs.forEach(
        (run, entry) -> {
          if (entry.state == State.WAITING
              && shouldRun(run, entry)
              && !isBackingOff(entry, nowNanos)) {
            entry.enter(State.STARTING, nowNanos);
            effects.add(new Effect.Begin(run));
          } else if (entry.state == State.RUNNING
              && !shouldRun(run, entry)
              && !hasActiveDependent(run.application())) {
            entry.enter(State.STOPPING, nowNanos);
            effects.add(new Effect.End(run));
          }
        });
    return effects;
  }

  private static boolean isBackingOff(Entry entry, long nowNanos) {
    return entry.notBeforeNanos != Long.MIN_VALUE && nowNanos - entry.notBeforeNanos < 0;
  }

  private boolean shouldRun(Run run, Entry entry) {
    return entry.wanted
        && !entry.broken
        && (closing
            ? entry.state != State.WAITING
            : missingDependency(spec(run.application())).isEmpty());
  }

  /// Returns the first dependency that is not available, or an empty string.
  private String missingDependency(ApplicationSpec application) {
    return application.needs().stream().filter(need -> !isAvailable(need)).findFirst().orElse("");
  }

  /// Whether the application is running and is not about to stop.
  private boolean isAvailable(String application) {
    Run run = new Run(application, 0);
    Entry entry = runs.get(run);
    return spec(application).isPlaced()
        ? availablePlaced.contains(application)
        : entry != null && entry.state == State.RUNNING && shouldRun(run, entry);
  }

  /// Whether a dependent on this node has yet to stop.
  private boolean hasActiveDependent(String application) {
    return !spec(application).isPlaced()
        && runs.entrySet().stream()
            .anyMatch(
                each ->
                    each.getValue().state != State.WAITING
                        && spec(each.getKey().application()).needs().contains(application));
  }

  // ----------------------------------------------------------------------------------------- views

  /// Returns when to call [#onDue], or `Long.MAX_VALUE` if no restart is pending.
  public long nextNanos() {
    return runs.entrySet().stream()
        .filter(each -> each.getValue().state == State.WAITING)
        .filter(each -> each.getValue().notBeforeNanos != Long.MIN_VALUE)
        .filter(each -> shouldRun(each.getKey(), each.getValue()))
        .mapToLong(each -> each.getValue().notBeforeNanos)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// Returns the runs that are wanted on this node or have not stopped yet.
  public SortedMap<Run, Status> status() {
    SortedMap<Run, Status> all = new TreeMap<>();
    runs.forEach(
        (run, entry) -> {
          if (entry.wanted || entry.state != State.WAITING) {
            String awaited =
                entry.state == State.WAITING ? missingDependency(spec(run.application())) : "";
            all.put(
                run,
                new Status(
                    entry.state,
                    entry.sinceNanos,
                    entry.failures,
                    Objects.requireNonNullElse(entry.failure, ""),
                    awaited));
          }
        });
    return Collections.unmodifiableSortedMap(all);
  }

  /// Returns whether an application depends on a placed application that [#onServed] has not
  /// reported yet.
  public boolean awaitsPlaced() {
    return applications.values().stream()
        .flatMap(each -> each.needs().stream())
        .anyMatch(need -> spec(need).isPlaced() && !availablePlaced.contains(need));
  }
}
