package dev.dcore.sim.cluster;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.identity.IdTable;
import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the guarantees of SWIM membership against the events that each simulated node delivers. A
/// *view* is one node's member list, and a *boot* is one start of a node. At all times:
///
/// - a member's incarnation never decreases in a view;
/// - a view contains only incarnations that the member itself has announced (*claimed*);
/// - a dead or departed member revives only with a higher incarnation;
/// - no node reuses a boot number;
/// - every suspicion and declared death has evidence ([VerdictChecker]).
///
/// At the end of a run, every view reports the stopped nodes as gone ([#checkComplete]), and all
/// views are equal ([#checkAgreement]).
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class MembershipChecker implements Observer {
  /// Maximum number of violations to report. Later violations usually repeat the first.
  private static final int VIOLATIONS_MAX = 20;

  /// The member list that one node has reported since it last started. The arrays are indexed by
  /// member number.
  private static final class ObservedView {
    @Nullable NodeId selfId;
    long[] incarnations = new long[16];
    MemberState[] states = new MemberState[16];

    void reserve(int number) {
      if (number >= states.length) {
        int length = Math.max(number + 1, 2 * states.length);
        incarnations = Arrays.copyOf(incarnations, length);
        states = Arrays.copyOf(states, length);
      }
    }
  }

  private final Simulation simulation;

  /// Assigns each node id a dense member number, which indexes the following lists.
  private final IdTable<Integer> numbers = new IdTable<>();

  /// The highest incarnation that each member has claimed.
  private final List<Long> claimed = new ArrayList<>();

  private final List<SimProcess> owners = new ArrayList<>();
  private final List<Long> boots = new ArrayList<>();
  private final Map<SimProcess, ObservedView> views = new LinkedHashMap<>();
  private final VerdictChecker verdicts = new VerdictChecker(this::reportViolation);
  private final List<String> violations = new ArrayList<>();
  private long lastDeathNanos;
  private long deaths;
  private long falseDeaths;
  private long changes;

  public MembershipChecker(Simulation simulation) {
    this.simulation = simulation;
  }

  /// Returns a description of each violation found so far.
  public List<String> violations() {
    return violations;
  }

  /// The time at which a view last declared a member dead.
  public long lastDeathNanos() {
    return lastDeathNanos;
  }

  /// The number of times that a view declared a member dead.
  public long deaths() {
    return deaths;
  }

  /// The number of times that a running process was declared dead. The process may have been
  /// unreachable or paused.
  public long falseDeaths() {
    return falseDeaths;
  }

  /// The number of view changes on all nodes.
  public long changes() {
    return changes;
  }

  @Override
  public void started(SimProcess process) {
    views.put(process, new ObservedView());
    verdicts.started(process);
  }

  @Override
  public void stopped(SimProcess process) {
    views.remove(process);
    verdicts.stopped(process);
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    // A late claim is an announcement that this node ignored, because the member is already gone.
    if (event instanceof SwimTrace.LateClaim(String id, long incarnation, String _)) {
      Integer number =
          numbers.get(Invariant.present(NodeId.parse(id), "a traced node id is malformed"));
      if (number != null) {
        verdicts.sawIncarnation(process, number, incarnation);
      }
    }
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    if (delivery instanceof Delivery.MemberChanged(MemberEvent event)) {
      onEvent(process, event);
    } else if (delivery instanceof Delivery.Failed(String reason)
        && !process.disk().failing()
        && !reason.startsWith("buggified")) {
      // A node may stop because of an injected disk fault or an injected ("buggified") error. Any
      // other failure is a bug.
      reportViolation(process, "stopped by itself: " + reason);
    }
  }

  /// Checks completeness: no view lists a stopped node as alive or suspect.
  public void checkComplete() {
    for (SimProcess observer : running()) {
      for (Member member : observer.members()) {
        SimProcess owner = ownerOf(member.id());
        if (owner != null && !owner.running() && member.state().participates()) {
          reportViolation(
              observer,
              "still sees "
                  + member.name()
                  + " "
                  + member.state()
                  + ", although it stopped long ago");
        }
      }
    }
  }

  /// Checks that all nodes are up, except those in `staysDown`. If only one node is running, it may
  /// still be joining. It cannot tell whether its seed nodes are down or merely unreachable, so it
  /// must not start a second cluster.
  public void checkUp(Set<SimProcess> staysDown) {
    boolean alone = running().size() == 1;
    for (SimProcess process : simulation.processes()) {
      boolean waits = alone && process.phase() == Phase.JOINING;
      if (!staysDown.contains(process) && process.phase() != Phase.UP && !waits) {
        reportViolation(process, "should be up at the end, but is " + process.phase());
      }
    }
  }

  /// Reports that membership never settled: members were still being declared dead when the run
  /// ended.
  public void violateRest() {
    add("members were still being declared dead at the end");
  }

  /// Checks that all running nodes have the same view.
  public void checkAgreement() {
    Map<NodeId, Member> first = new LinkedHashMap<>();
    String firstName = null;
    for (SimProcess observer : running()) {
      List<Member> view = observer.members();
      if (firstName == null) {
        view.forEach(member -> first.put(member.id(), member));
        firstName = observer.name();
      } else if (!isSame(first, view)) {
        String difference = difference(describe(first.values()), describe(view));
        reportViolation(observer, "differs from the view of " + firstName + ": " + difference);
      }
    }
  }

  /// Returns whether two views are equal. `view` must not contain a member twice.
  private static boolean isSame(Map<NodeId, Member> first, List<Member> view) {
    for (Member member : view) {
      Member other = first.get(member.id());
      if (other == null
          || other.state() != member.state()
          || other.incarnation() != member.incarnation()
          || !other.name().equals(member.name())) {
        return false;
      }
    }
    return view.size() == first.size();
  }

  private void onEvent(SimProcess observer, MemberEvent event) {
    Member member = event.member();
    ObservedView observed =
        Invariant.present(views.get(observer), "an event came from a node that has not started");
    // A node's first event is about itself.
    if (observed.selfId == null) {
      observed.selfId = member.id();
      checkBoot(observer, member);
    }
    boolean isSelf = member.id().equals(observed.selfId);
    int number = isSelf ? recordClaim(observer, member) : numberOf(observer, member.id());
    if (number < 0) {
      return;
    }
    changes++;
    observed.reserve(number);
    MemberState previousState = observed.states[number];
    long known = observed.incarnations[number];
    if (member.incarnation() < known) {
      reportViolation(
          observer,
          "went back from incarnation "
              + known
              + " of "
              + member.name()
              + " to "
              + member.incarnation());
    }
    if (member.incarnation() > claimed.get(number)) {
      reportViolation(
          observer,
          "sees "
              + member.name()
              + " in incarnation "
              + member.incarnation()
              + ", which it never claimed");
    }
    boolean wasGone = previousState != null && !previousState.participates();
    if (wasGone && member.state().participates() && member.incarnation() <= known) {
      reportViolation(
          observer,
          "revived "
              + member.name()
              + ", "
              + previousState
              + " in incarnation "
              + known
              + ", although that member announced no newer incarnation");
    }
    verdicts.check(observer, number, event, previousState);
    observed.states[number] = member.state();
    observed.incarnations[number] = member.incarnation();
    if (event.kind() == MemberEvent.Kind.DIED) {
      onDeath(number);
    }
  }

  private void onDeath(int number) {
    deaths++;
    lastDeathNanos = simulation.queue().nowNanos();
    if (owners.get(number).running()) {
      falseDeaths++;
    }
  }

  /// Checks that a starting node has a higher boot number than ever before.
  private void checkBoot(SimProcess owner, Member self) {
    int number = getOrAssignNumber(owner, self);
    long boot = Incarnation.boot(self.incarnation());
    if (boot <= boots.get(number)) {
      reportViolation(owner, "starts with boot " + boot + " after boot " + boots.get(number));
    }
    boots.set(number, Math.max(boot, boots.get(number)));
  }

  /// Returns the node's member number, and assigns one if the node is new.
  private int getOrAssignNumber(SimProcess owner, Member self) {
    Integer known = numbers.get(self.id());
    if (known == null) {
      known = owners.size();
      numbers.put(self.id(), known);
      owners.add(owner);
      claimed.add(0L);
      boots.add(0L);
      verdicts.registerId(owner, self.id().toString());
    }
    return known;
  }

  /// Records the incarnation that a node announces for itself, and checks that it is higher than
  /// the previous one. Returns the node's member number.
  private int recordClaim(SimProcess owner, Member self) {
    int known = getOrAssignNumber(owner, self);
    if (self.incarnation() <= claimed.get(known)) {
      reportViolation(owner, "claims incarnation " + self.incarnation() + " again");
    }
    claimed.set(known, Math.max(self.incarnation(), claimed.get(known)));
    return known;
  }

  /// Returns the member number for an id. If the id is unknown, reports a violation and returns -1.
  private int numberOf(SimProcess observer, NodeId id) {
    Integer number = numbers.get(id);
    if (number == null) {
      reportViolation(observer, "sees a member that never existed: " + id);
      return -1;
    }
    return number;
  }

  private @Nullable SimProcess ownerOf(NodeId id) {
    Integer number = numbers.get(id);
    return number == null ? null : owners.get(number);
  }

  private List<SimProcess> running() {
    return simulation.processes().stream().filter(SimProcess::running).toList();
  }

  private static Map<NodeId, String> describe(Collection<Member> members) {
    Map<NodeId, String> view = new TreeMap<>();
    for (Member member : members) {
      view.put(member.id(), member.name() + " " + member.state() + " " + member.incarnation());
    }
    return view;
  }

  private static String difference(Map<NodeId, String> first, Map<NodeId, String> second) {
    List<String> parts = new ArrayList<>();
    first.forEach(
        (id, value) -> {
          String other = second.get(id);
          if (!value.equals(other)) {
            parts.add(value + " there, " + (other == null ? "unknown" : other) + " here");
          }
        });
    second.forEach(
        (id, value) -> {
          if (!first.containsKey(id)) {
            parts.add("unknown there, " + value + " here");
          }
        });
    return String.join("; ", parts.subList(0, Math.min(5, parts.size())));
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
