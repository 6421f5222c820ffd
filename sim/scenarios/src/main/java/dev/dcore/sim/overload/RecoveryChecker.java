package dev.dcore.sim.overload;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Checks that a cluster which is short of CPU recovers from a *trigger*, such as a stall or a
/// crash. The recovery itself must cause few verdicts, connections and elections. Soon afterwards,
/// work and traffic must be as they were before.
public final class RecoveryChecker implements Observer {
  /// How long work is measured, before the trigger and after the recovery.
  public static final Duration SAMPLE = Duration.ofSeconds(5);

  /// How long the recovery from a stall or a crash may take.
  public static final Duration RECOVERY = Duration.ofSeconds(10);

  /// A member that has been silent may be declared dead until its refutation has spread.
  private static final Duration REFUTATION = Duration.ofSeconds(5);

  private static final int FALSE_VERDICTS_MAX = 1;

  /// A cluster's start takes up to 25.
  private static final int CONNECTIONS_PER_MEMBER_MAX = 30;

  /// Totals since the checker was created, or their growth during a time.
  public record Counts(
      long successes, long messages, long connections, long falseVerdicts, long elections) {
    Counts since(Counts earlier) {
      return new Counts(
          successes - earlier.successes,
          messages - earlier.messages,
          connections - earlier.connections,
          falseVerdicts - earlier.falseVerdicts,
          elections - earlier.elections);
    }
  }

  /// Lets virtual time pass, under the scenario's load.
  public interface Passing<X extends Exception> {
    void pass(Duration time) throws X;
  }

  private final Simulation simulation;
  private final LongSupplier successes;
  private final Map<String, Long> excusedUntilNanos = new TreeMap<>();
  private final long earlierConnections;

  /// The members and incarnations that were declared dead while they ran.
  private final Set<String> falseVerdicts = new TreeSet<>();

  private long elections;

  private RecoveryChecker(Simulation simulation, LongSupplier successes) {
    this.simulation = simulation;
    this.successes = successes;
    this.earlierConnections = simulation.network().connections();
  }

  /// Begins to count.
  ///
  /// @param successes counts the calls that were answered while their callers waited
  public static RecoveryChecker observe(Simulation simulation, LongSupplier successes) {
    RecoveryChecker checker = new RecoveryChecker(simulation, successes);
    simulation.observe(Observer.both(simulation.observer(), checker));

    return checker;
  }

  /// Returns the counts of the next [#SAMPLE].
  public <X extends Exception> Counts sample(Passing<X> time) throws X {
    Counts before = totals();
    time.pass(SAMPLE);
    return totals().since(before);
  }

  /// Freezes some processes for a while, and returns how the cluster fails to recover.
  public <X extends Exception> List<String> checkStall(
      Collection<SimProcess> victims, Duration stall, Passing<X> time) throws X {
    Counts normal = sample(time);
    for (SimProcess each : victims) {
      simulation
          .observer()
          .struck(new Fault(each.name(), "pause", each + " is paused", stall.toNanos()));
      excusedUntilNanos.put(
          each.name(), simulation.queue().nowNanos() + stall.plus(REFUTATION).toNanos());
      each.pause();
    }
    time.pass(stall);
    victims.forEach(SimProcess::resume);
    time.pass(RECOVERY);
    return violations(normal, sample(time));
  }

  /// Judges the totals, and compares a sample after the recovery with one of a healthy cluster.
  public List<String> violations(Counts normal, Counts recovered) {
    long members = simulation.processes().stream().filter(SimProcess::running).count();
    List<String> found = new ArrayList<>();
    long connections = totals().connections;
    if (falseVerdicts.size() > FALSE_VERDICTS_MAX || recovered.falseVerdicts > 0) {
      found.add(falseVerdicts.size() + " running members were declared dead");
    }
    if (connections > CONNECTIONS_PER_MEMBER_MAX * members
        || recovered.connections > normal.connections + 2 * members) {
      found.add(
          members
              + " members opened "
              + connections
              + " connections, "
              + recovered.connections
              + " of them after the recovery");
    }
    if (elections > 1) {
      found.add("one trigger caused " + elections + " elections");
    }
    if (10 * recovered.successes < 9 * normal.successes) {
      found.add(
          "only " + recovered.successes + " calls succeed in the time of " + normal.successes);
    }
    if (recovered.messages > 3 * normal.messages) {
      found.add(recovered.messages + " messages are sent in the time of " + normal.messages);
    }
    return found.stream()
        .map(each -> "short of CPU, the cluster does not recover: " + each)
        .toList();
  }

  public Counts totals() {
    var network = simulation.network().counters();
    return new Counts(
        successes.getAsLong(),
        network.datagrams() + network.streamFrames(),
        simulation.network().connections() - earlierConnections,
        falseVerdicts.size(),
        elections);
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof RaftTrace.RoleChanged change && change.role() == Role.LEADER) {
      elections++;
    }
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    if (delivery instanceof Delivery.MemberChanged(MemberEvent(var kind, Member member, _))
        && kind == MemberEvent.Kind.DIED
        && shouldAnswer(member)) {
      falseVerdicts.add(member.name() + "#" + member.incarnation());
    }
  }

  private boolean shouldAnswer(Member member) {
    return simulation.queue().nowNanos() >= excusedUntilNanos.getOrDefault(member.name(), 0L)
        && simulation.processes().stream().anyMatch(it -> it.runs(member.id()));
  }
}
