package dev.dcore.sim.cluster;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that each [StableView] that a simulated node delivers meets its guarantees. A stable view
/// is a member list that the nodes agree on by vote, as in the Rapid protocol. Views are numbered
/// within a *lineage*, the chain of views that descend from one initial view. Each *boot* (start)
/// of a node counts as a separate member.
///
/// At all times:
///
/// - views with the same lineage and number are equal on all nodes;
/// - the view numbers that a process sees in a lineage never decrease;
/// - a member either is unchanged from the previous view, or is marked as added by this view
///   (`since`);
/// - an older boot of a node never follows a newer one;
/// - every member is a process that really started.
///
/// At the end of a run, all running processes hold the same view, and that view lists exactly those
/// processes ([#checkAgreement]).
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class StableChecker implements Observer {
  /// Maximum number of violations to report. Later violations usually repeat the first.
  private static final int VIOLATIONS_MAX = 20;

  private record Key(long lineage, long number) {}

  /// One boot of a node.
  private record ProcessId(NodeId id, long boot) {}

  /// What one running process has delivered.
  private static final class Observed {
    @Nullable ProcessId self;
    @Nullable StableView view;
    boolean member;

    /// Maps each lineage to the number of the latest view that the process delivered.
    final Map<Long, Long> numbers = new LinkedHashMap<>();
  }

  private final Simulation simulation;

  /// The first view that any node delivered for each lineage and number.
  private final Map<Key, StableView> views = new LinkedHashMap<>();

  /// For each lineage, maps each node to the boot number with which it was last listed.
  private final Map<Long, Map<NodeId, Long>> boots = new LinkedHashMap<>();

  private final Set<ProcessId> started = new LinkedHashSet<>();
  private final Map<SimProcess, Observed> processes = new LinkedHashMap<>();
  private final List<String> violations = new ArrayList<>();
  private long removedRunning;

  public StableChecker(Simulation simulation) {
    this.simulation = simulation;
  }

  /// Returns a description of each violation found so far.
  public List<String> violations() {
    return violations;
  }

  /// The number of distinct views in all lineages.
  public int views() {
    return views.size();
  }

  public int lineages() {
    return boots.size();
  }

  /// The number of times that a view change removed a running process, which may have been paused,
  /// partitioned or leaving.
  public long removedRunning() {
    return removedRunning;
  }

  @Override
  public void started(SimProcess process) {
    processes.put(process, new Observed());
  }

  @Override
  public void stopped(SimProcess process) {
    processes.remove(process);
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    Observed observed = processes.get(process);
    if (observed == null) {
      return;
    }
    if (delivery instanceof Delivery.MemberChanged(MemberEvent event) && observed.self == null) {
      // A node's first event is about itself.
      observed.self =
          new ProcessId(event.member().id(), Incarnation.boot(event.member().incarnation()));
      started.add(observed.self);
    } else if (delivery instanceof Delivery.StableViewChanged(StableView view, boolean member)) {
      onView(process, observed, view, member);
    }
  }

  private void onView(SimProcess process, Observed observed, StableView view, boolean member) {
    ProcessId self = observed.self;
    if (self == null || member != view.contains(self.id, self.boot)) {
      reportViolation(process, "misreports whether it is a member of " + view);
    }
    StableView previousView = observed.view;
    boolean sameLineage = previousView != null && previousView.lineage() == view.lineage();
    long last = observed.numbers.getOrDefault(view.lineage(), 0L);
    if (sameLineage ? view.number() <= last : view.number() < last) {
      reportViolation(process, "went back to " + view);
    }
    observed.numbers.put(view.lineage(), view.number());
    observed.view = view;
    observed.member = member;
    StableView first = views.putIfAbsent(new Key(view.lineage(), view.number()), view);
    if (first == null) {
      onNewView(process, view);
    } else if (!first.equals(view)) {
      reportViolation(
          process,
          "holds "
              + view
              + " members, which differ from those on the first node that installed it");
    }
  }

  private void onNewView(SimProcess process, StableView view) {
    Map<NodeId, Long> latestBoots =
        boots.computeIfAbsent(view.lineage(), _ -> new LinkedHashMap<>());
    StableView previousView = views.get(new Key(view.lineage(), view.number() - 1));
    Map<NodeId, StableMember> old = new LinkedHashMap<>();
    if (previousView != null) {
      previousView.members().forEach(each -> old.put(each.id(), each));
    }
    for (StableMember each : view.members()) {
      if (!started.contains(new ProcessId(each.id(), each.boot()))) {
        reportViolation(process, "holds " + view + " with a process that never started: " + each);
      }
      if (each.boot() < latestBoots.getOrDefault(each.id(), 0L)) {
        reportViolation(process, "holds " + view + " with an older boot: " + each);
      }
      latestBoots.put(each.id(), each.boot());
      boolean unchanged = each.equals(old.remove(each.id()));
      if (previousView != null && !unchanged && each.since() != view.number()) {
        reportViolation(
            process, "holds " + view + " with a member that is neither unchanged nor new: " + each);
      }
    }
    for (StableMember gone : old.values()) {
      removedRunning += isRunning(new ProcessId(gone.id(), gone.boot())) ? 1 : 0;
    }
  }

  /// Returns whether all running processes hold the same view, and that view lists exactly those
  /// processes.
  public boolean isAgreed() {
    return disagreement().isEmpty();
  }

  /// Returns whether the protocol is required to reach agreement. A majority of all nodes must be
  /// running. In addition, every view that a running member holds must meet one of two conditions:
  ///
  /// - A quorum of its members is running, and can vote for the next view.
  /// - So many of its members have restarted that it can never have a quorum again. The nodes can
  ///   then abandon it and start a new lineage.
  public boolean mustAgree() {
    Set<ProcessId> running = running();
    Set<NodeId> ids = new LinkedHashSet<>();
    running.forEach(each -> ids.add(each.id));
    for (Observed observed : processes.values()) {
      StableView view = observed.view;
      if (view == null || !observed.member) {
        continue;
      }
      int live = 0;
      int replaced = 0;
      for (StableMember each : view.members()) {
        if (running.contains(new ProcessId(each.id(), each.boot()))) {
          live++;
        } else if (ids.contains(each.id())) {
          replaced++;
        }
      }
      if (live < view.quorum() && view.size() - replaced >= view.quorum()) {
        return false;
      }
    }
    return 2 * running.size() > simulation.processes().size();
  }

  /// Checks that no running member was removed. Call it only after a run without faults.
  public void checkNobodyRemoved() {
    if (removedRunning > 0) {
      add("the stable view removed running members in a run without faults: " + removedRunning);
    }
  }

  /// Checks [#isAgreed], if agreement is required.
  public void checkAgreement() {
    if (mustAgree()) {
      disagreement()
          .ifPresent(difference -> add("the stable views do not agree at the end: " + difference));
    }
  }

  /// Describes the first difference that is found, if there is one.
  private Optional<String> disagreement() {
    Set<ProcessId> running = running();
    StableView first = null;
    String firstName = null;
    for (Map.Entry<SimProcess, Observed> each : processes.entrySet()) {
      StableView view = each.getValue().view;
      if (view == null) {
        return Optional.of(each.getKey().name() + " holds no view");
      }
      if (first == null) {
        first = view;
        firstName = each.getKey().name();
      } else if (!first.equals(view)) {
        return Optional.of(
            firstName + " holds " + first + ", " + each.getKey().name() + " holds " + view);
      }
    }
    if (first == null) {
      return Optional.empty();
    }
    for (StableMember each : first.members()) {
      if (!running.remove(new ProcessId(each.id(), each.boot()))) {
        return Optional.of(first + " has " + each + ", which is not running");
      }
    }
    return running.isEmpty() ? Optional.empty() : Optional.of(first + " lacks " + running);
  }

  private Set<ProcessId> running() {
    Set<ProcessId> running = new LinkedHashSet<>();
    for (Observed observed : processes.values()) {
      if (observed.self != null) {
        running.add(observed.self);
      }
    }
    return running;
  }

  private boolean isRunning(ProcessId process) {
    for (Observed observed : processes.values()) {
      if (process.equals(observed.self)) {
        return true;
      }
    }
    return false;
  }

  private void reportViolation(SimProcess observer, String what) {
    if (violations.size() < VIOLATIONS_MAX) {
      double seconds = simulation.queue().nowNanos() / 1e9;
      add(String.format(Locale.ROOT, "at %.3f s %s %s", seconds, observer.name(), what));
    }
  }

  private void add(String violation) {
    violations.add(violation);
    simulation.observer().violated(violation);
  }
}
