package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.swim.Evidence;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A simulation with a membership checker attached, plus helpers that query its nodes.
final class World implements Observer {
  private static final Evidence NOTHING =
      new Evidence(NodeId.NONE, "", 0, MemberState.ALIVE, NodeId.NONE, "", List.of());

  final Simulation simulation;
  final MembershipChecker checker;
  final List<TraceEvent> traced = new ArrayList<>();
  final List<String> happened = new ArrayList<>();
  String detail = "";
  Evidence explained = NOTHING;
  private List<Member> members = List.of();

  World(long seed) {
    simulation = new Simulation(seed, RunChoices.plain(), false);
    checker = new MembershipChecker(simulation);
    simulation.observe(this);
  }

  @Override
  public void started(SimProcess process) {
    checker.started(process);
  }

  @Override
  public void stopped(SimProcess process) {
    checker.stopped(process);
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    traced.add(event);
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    checker.delivered(process, delivery);
    if (delivery instanceof Delivery.MemberChanged(MemberEvent event)) {
      happened.add(process.name() + " " + event.kind().label() + " " + event.member().name());
    }
    if (delivery instanceof Delivery.Members answer) {
      members = answer.members();
    } else if (delivery instanceof Delivery.Explained answer) {
      explained = answer.own() == null ? NOTHING : answer.own();
    } else if (delivery instanceof Delivery.PhaseChanged(Phase _, String why)) {
      detail = why.isEmpty() ? detail : why;
    }
  }

  List<Member> members(SimProcess process) {
    members = List.of();
    process.command(new Command.ListMembers(0));
    return members;
  }

  List<String> listedAt(SimProcess process) {
    return members(process).stream().map(Member::name).sorted().toList();
  }

  List<String> aliveAt(SimProcess process) {
    return members(process).stream().filter(Member::alive).map(Member::name).sorted().toList();
  }

  MemberState stateAt(SimProcess process, String member) {
    return members(process).stream()
        .filter(each -> each.name().equals(member))
        .map(Member::state)
        .findFirst()
        .orElse(null);
  }

  void passUntil(String event) {
    for (int i = 0; !happened.contains(event); i++) {
      assertTrue(i < 60, () -> event + " is not in " + happened);
      pass(1);
    }
  }

  void pass(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds).toNanos());
  }

  Choice choice(String label) {
    return simulation.choices("test").choice(label);
  }

  void startAll(int spreadSeconds) {
    Choice delay = choice("start-delay");
    for (SimProcess process : simulation.processes()) {
      if (!process.running()) {
        simulation
            .queue()
            .in(delay.between(0, Duration.ofSeconds(spreadSeconds).toNanos()), process::start);
      }
    }
    pass(spreadSeconds);
  }

  void assertHealthy() {
    checker.checkAgreement();
    assertEquals(List.of(), checker.violations());
  }
}
