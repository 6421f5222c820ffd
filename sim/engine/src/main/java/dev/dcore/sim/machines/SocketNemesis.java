package dev.dcore.sim.machines;

import static dev.dcore.sim.chaos.FaultKind.CONNECTION_RESET;
import static dev.dcore.sim.chaos.FaultKind.DNS_FAILURE;
import static dev.dcore.sim.chaos.FaultKind.IDLE_DROP;
import static dev.dcore.sim.chaos.FaultKind.SLOW_DNS;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.aim.RandomFaultFilter;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.sockets.IpNetwork;
import dev.dcore.sim.sockets.NameService.Outage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Injects faults into the TCP connections and name lookups of simulated processes, for the
/// duration of one fault schedule. The schedule divides time into *slots*.
///
/// A fault at a random time would rarely hit a reply or a lookup. So this class waits for the first
/// reply or lookup in each slot, and only then decides whether to inject a fault. It uses its own
/// random streams, so it does not affect the schedule's other faults. It is inactive until [#arm]
/// is called.
final class SocketNemesis {
  private static final List<FaultKind> KINDS =
      List.of(CONNECTION_RESET, IDLE_DROP, DNS_FAILURE, SLOW_DNS);

  /// Minimum probability of a fault at the first opportunity. It is high, because a program may
  /// send only one request, or look up a name only at startup.
  private static final double FIRST_PROBABILITY = 0.3;

  /// Maximum number of replies to skip before one is lost: enough for a handshake and a
  /// transaction.
  private static final int SKIPS_MAX = 12;

  /// The probability that the first commit of a slot loses its reply. For the nth commit it is
  /// divided by n, so that a busy database still makes progress.
  private static final double COMMIT_PROBABILITY = 0.2;

  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  /// Minimum idle time before a connection may be dropped silently. Real firewalls wait minutes,
  /// but most runs are shorter than that.
  private static final long IDLE_NANOS_MIN = SECOND_NANOS;

  /// Maximum delay of a slow lookup: two timeouts of glibc's resolver.
  private static final int LOOKUP_SECONDS_MAX = 10;

  private final Simulation simulation;
  private final IpNetwork network;
  private final FaultSchedule schedule;
  private final RandomFaultFilter filter;
  private final FaultPlan plan;
  private final String label;
  private final long lastNanos;
  private final List<Connection> dropped = new ArrayList<>();

  /// For each kind of reply or lookup fault, the last slot in which we decided whether to inject
  /// it.
  private final Map<String, Long> lastDecisionSlots = new TreeMap<>();

  private List<FaultKind> kinds = List.of();
  private boolean armed;

  /// The probability that a given kind of fault occurs in one slot.
  private double slotProbability;

  /// Number of replies to let through before one is lost; negative if no loss is planned.
  private int skipsLeft = -1;

  /// The number of commits, by slot.
  private final Map<Long, Integer> commitsBySlot = new TreeMap<>();

  private long commitCount;

  /// Creates an inactive injector.
  ///
  /// @param label the prefix for the names of this injector's random streams, which must be unique
  ///   within the run
  /// @param lastNanos the time after which no fault begins
  SocketNemesis(
      Simulation simulation,
      IpNetwork network,
      FaultSchedule schedule,
      RandomFaultFilter filter,
      FaultPlan plan,
      String label,
      long lastNanos) {
    this.simulation = simulation;
    this.network = network;
    this.schedule = schedule;
    this.filter = filter;
    this.plan = plan;
    this.label = label;
    this.lastNanos = lastNanos;
  }

  /// Activates this injector once the run has a process. Further calls do nothing.
  void arm(FaultChoice faults) {
    double density =
        switch (faults.strength()) {
          case NONE -> 0;
          case LIGHT -> 0.2;
          case MIXED -> 0.6;
          case HEAVY -> 1;
        };
    if (armed || density == 0) {
      return;
    }
    armed = true;
    kinds = KINDS.stream().filter(kind -> isIncluded(kind, faults)).toList();
    slotProbability = density / Math.max(1, kinds.size() + plan.kinds().size());
    if (kinds.contains(CONNECTION_RESET) || kinds.contains(IDLE_DROP)) {
      simulation.queue().at(Math.max(now(), plan.beginNanos()), this::onSlot);
    }
  }

  private boolean isIncluded(FaultKind kind, FaultChoice faults) {
    if (!faults.kinds().isEmpty()) {
      return faults.kinds().contains(kind);
    }
    return faults.strength() != FaultChoice.Strength.MIXED
        || simulation.choices("chaos").of("swarm").choice(nameOf(kind)).chance(0.5);
  }

  /// Ends the faults. A dropped connection stays dead, but using it now causes an immediate reset.
  void heal() {
    kinds = List.of();
    dropped.forEach(Connection::reject);
    network.names().heal();
  }

  private void onSlot() {
    if (mayBegin(CONNECTION_RESET)) {
      for (Connection each : victims(CONNECTION_RESET, network.connections())) {
        schedule.recordFault(Fault.NETWORK, CONNECTION_RESET, each + " is reset", 0);
        each.reset();
      }
    }
    if (mayBegin(IDLE_DROP)) {
      List<Connection> idle = network.connections().stream().filter(this::isDroppable).toList();
      for (Connection each : victims(IDLE_DROP, idle)) {
        schedule.recordFault(
            Fault.NETWORK, IDLE_DROP, each + " is idle, and is dropped silently", 0);
        each.discard();
        dropped.add(each);
      }
    }
    if (!kinds.isEmpty() && now() + plan.slotNanos() < lastNanos) {
      simulation.queue().in(plan.slotNanos(), this::onSlot);
    }
  }

  /// Returns whether the connection may be dropped for being idle. The test's own connections are
  /// exempt, as they are from partitions.
  private boolean isDroppable(Connection connection) {
    return connection.idleNanos() >= IDLE_NANOS_MIN
        && connection.clientMachine() != IpNetwork.OUTSIDE
        && connection.serverMachine() != IpNetwork.OUTSIDE;
  }

  /// Picks no connection, a single one, or a whole pool (all from one machine to another).
  private List<Connection> victims(FaultKind kind, List<Connection> candidates) {
    Choices draws = draws(nameOf(kind));
    if (candidates.isEmpty() || !draws.choice("happens").chance(slotProbability)) {
      return List.of();
    }
    Connection chosen = candidates.get(draws.choice("target").below(candidates.size()));
    if (!draws.choice("pool").chance(0.5)) {
      return List.of(chosen);
    }
    return candidates.stream()
        .filter(each -> each.clientMachine() == chosen.clientMachine())
        .filter(each -> each.serverMachine() == chosen.serverMachine())
        .toList();
  }

  /// Decides whether to reset the connection instead of delivering the reply that a server is about
  /// to send. If so, it also records the fault.
  boolean losesReply(Connection connection) {
    if (!mayBegin(CONNECTION_RESET)) {
      return false;
    }
    if (skipsLeft < 0
        && decidesToInject("reply")
        && !filter.skips(CONNECTION_RESET, draws("reply"))) {
      Choices draws = draws("reply");
      skipsLeft = draws.choice("spared").below(1 + draws.choice("length").below(SKIPS_MAX + 1));
    }
    if (skipsLeft < 0 || skipsLeft-- > 0) {
      return false;
    }
    schedule.recordFault(Fault.NETWORK, CONNECTION_RESET, describeLostReply(connection), 0);
    return true;
  }

  /// Like [#losesReply], for a reply that is known to acknowledge a commit.
  boolean losesCommitReply(Connection connection) {
    if (!mayBegin(CONNECTION_RESET)) {
      return false;
    }
    int nth = commitsBySlot.merge(slot(), 1, Integer::sum);
    // Name the random stream after the commit's number rather than its slot. When the simulator
    // minimizes a failing run, a commit may move to an earlier slot, and it must still get the same
    // fault.
    commitCount++;
    Choices draws = simulation.choices("chaos").of(label + "commit-" + commitCount);
    if (!draws.choice("happens").chance(COMMIT_PROBABILITY / nth)) {
      return false;
    }
    schedule.recordFault(
        Fault.NETWORK,
        CONNECTION_RESET,
        connection + " is reset between a commit and its reply",
        0);
    return true;
  }

  static String describeLostReply(Connection connection) {
    return connection + " is reset between a request and its reply";
  }

  void beforeLookup(int machine) {
    String name = simulation.processes().get(machine).name();
    for (FaultKind kind : List.of(DNS_FAILURE, SLOW_DNS)) {
      String faultName = nameOf(kind) + "-" + name;
      if (mayBegin(kind) && decidesToInject(faultName) && !filter.skips(kind, draws(faultName))) {
        Choices draws = draws(faultName);
        boolean fails = kind == DNS_FAILURE;
        long nanos = draws.choice("duration").between(SECOND_NANOS, plan.durationMaxNanos());
        long seconds = fails ? 0 : draws.choice("delay-seconds").between(1, LOOKUP_SECONDS_MAX);
        String description =
            fails ? " cannot look up names" : " needs " + seconds + " s per name lookup";
        schedule.recordFault(name, kind, name + description, nanos);
        network.names().begin(machine, new Outage(fails, seconds * SECOND_NANOS, now() + nanos));
        return;
      }
    }
  }

  private boolean decidesToInject(String faultName) {
    Long previousSlot = lastDecisionSlots.put(faultName, slot());
    if (previousSlot != null && previousSlot == slot()) {
      return false;
    }
    double probability =
        previousSlot == null ? Math.max(slotProbability, FIRST_PROBABILITY) : slotProbability;
    return draws(faultName).choice("happens").chance(probability);
  }

  private boolean mayBegin(FaultKind kind) {
    return kinds.contains(kind) && now() < lastNanos;
  }

  private Choices draws(String faultName) {
    return simulation.choices("chaos").of(label + faultName + "-" + slot());
  }

  /// Returns the current slot, counting from 1, or 0 before the plan begins.
  private long slot() {
    return Math.max(0, 1 + Math.floorDiv(now() - plan.beginNanos(), plan.slotNanos()));
  }

  private long now() {
    return simulation.queue().nowNanos();
  }

  private static String nameOf(FaultKind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
