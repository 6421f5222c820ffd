package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import dev.dcore.sim.scenario.Operator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Simulates a human operator in the Raft scenario. It transfers the leadership, forces
/// checkpoints, and changes the voters, always keeping a majority of the nodes as voters. It also
/// restarts a node that has stopped itself, as a process supervisor would.
final class RaftOperations implements Nemesis, Observer {
  /// Every 900 ms, the operator acts with a probability of 0.4. The strings name random streams.
  private static final Operator.Pace PACE =
      new Operator.Pace(Duration.ofMillis(900), 0.4, "slot-", "action");

  private static final long RESTART_MIN_NANOS = Duration.ofMillis(200).toNanos();
  private static final long RESTART_MAX_NANOS = Duration.ofSeconds(2).toNanos();

  private enum Action {
    LEADER_TRANSFER,
    VOTER_CHANGE,
    FORCED_CHECKPOINT
  }

  private final Simulation simulation;
  private final RaftWorkload workload;
  private final RaftChecker checker;

  RaftOperations(Simulation simulation, RaftWorkload workload, RaftChecker checker) {
    this.simulation = simulation;
    this.workload = workload;
    this.checker = checker;
  }

  @Override
  public void start(Faults faults) {
    List<Action> actions = List.of(Action.values());
    actions.forEach(action -> faults.count(Faults.label(action), 0));
    new Operator<>(faults, PACE, actions)
        .schedule(
            () -> checker.leader() != null, (action, choices) -> perform(faults, action, choices));
  }

  private void perform(Faults faults, Action action, Choices choices) {
    SimProcess leader = Objects.requireNonNull(checker.leader());
    List<SimProcess> nodes = simulation.processes();
    switch (action) {
      case LEADER_TRANSFER -> {
        int to = choices.choice("to").below(nodes.size());
        faults.report(
            leader.name(), Operator.KIND, "is asked to let " + nodes.get(to) + " lead", 0);
        ask(faults, action, leader, new GroupRequest.TransferLeadership(RaftScenario.id(to)));
      }
      case VOTER_CHANGE -> {
        List<NodeId> voters = new ArrayList<>();
        List<String> names = new ArrayList<>();
        int count = (int) choices.choice("voters").between(nodes.size() / 2 + 1, nodes.size());
        int first = choices.choice("first").below(nodes.size());
        for (int i = 0; i < count; i++) {
          int voter = (first + i) % nodes.size();
          voters.add(RaftScenario.id(voter));
          names.add(nodes.get(voter).name());
        }
        faults.report(
            leader.name(),
            Operator.KIND,
            "is asked to change the voters to " + String.join(", ", names),
            0);
        ask(faults, action, leader, new GroupRequest.Reconfigure(voters));
      }
      case FORCED_CHECKPOINT -> {
        SimProcess target = nodes.get(choices.choice("which").below(nodes.size()));
        if (target.running()) {
          faults.report(target.name(), Operator.KIND, "is asked for a checkpoint", 0);
          ask(faults, action, target, new GroupRequest.Checkpoint(1));
        }
      }
    }
  }

  /// Sends the action's request to a node, and counts the action if it succeeds.
  private void ask(Faults faults, Action action, SimProcess process, GroupRequest request) {
    long _ =
        workload.ask(
            process,
            request,
            (_, answer) -> {
              if (answer instanceof GroupAnswer.Done
                  || answer instanceof GroupAnswer.Checkpointed) {
                faults.count(Faults.label(action), 1);
              }
            });
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    if (delivery instanceof Delivery.Failed) {
      restartSoon(process);
    }
  }

  private void restartSoon(SimProcess process) {

    long wait =
        simulation
            .choices("operator")
            .of(process.name())
            .choice("restart-" + process.starts())
            .between(RESTART_MIN_NANOS, RESTART_MAX_NANOS);
    new Cluster(simulation)
        .unlessRestarted(
            process,
            wait,
            () -> {
              if (process.running()) {
                process.kill();
              }
              process.start();
            });
  }
}
