package dev.dcore.sim.paths;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Checks that `sim/paths/put.txt`, the trace of one write through the code, matches a real run.
final class PutPathTest {
  private static final long FIRST = 1;
  private static final long FOLLOWED = 2;

  private static final CodePath PATH =
      new CodePath(
          "put.txt",
          """
          # One write: `dcore kv put greeting hello`, sent to an agent that follows. From the simulator,
          # three nodes, seed 1.
          #
          # Before it: KvCommand.Put, AdminClient.send, over HTTP to Routes.answer,
          # KvRoutes.put, KeyValues.put, ReplicaClient.submit, NodeLoop.submit, as a Command.Submit to
          # NodeRuntime.onCommand.
          #
          # Each line: virtual time since that, node, and what happened there.
          """
              + CodePath.LEGEND
              + """
              #
              # On the way, to read along:
              #   the client numbers it        Client.onNew, Client.assignSequences, StoreClients.execute
              #   the leader's replica         StoreCalls.onCall, RequestServer.request, GroupCallers.add
              #   at the end of the turn       GroupProposer.onTurnEnded, Raft.onProposal
              #   into the log                 Replication.append, GroupLog.append, Log.step
              #   to the followers meanwhile   Replication.replicate, GroupLog.send
              #   a follower                   Follower.onAppend, and its answer when that is durable:
              #                                GroupLog.onAcknowledged, GroupLog.release
              #   a majority has it            Replication.onAppended, Replication.maybeCommit
              #   it is applied                EntryApplier.applyBatch, GroupState.apply, KvMachine.apply
              #   the answer                   GroupCallers.onApplied, StoreCalls.reply
              # After it: ResponseRouter completes the future that KvRoutes.put waits for. The
              # followers carry it out when the next message of their leader says how far that is.
              #
              # PutPathTest regenerates this file and fails when it differs, or when it names a class or
              # method that is not there. To rewrite: ./dcore test -pl sim/scenarios -am -Ddcore.golden=rewrite
              """);

  /// Records from the client's step to the answer, omitting unrelated activity such as probes.
  private static final class Recorder implements Observer {
    private static final List<String> CONCERNED = List.of("Client", "Raft", "Log");

    private final List<String> lines = new ArrayList<>();
    private final Simulation simulation;
    private SimProcess leader;
    private boolean armed;
    private boolean concerned;
    private boolean answered;
    private long beganNanos;

    Recorder(Simulation simulation) {
      this.simulation = simulation;
    }

    @Override
    public boolean wants(TraceEvent.Level level) {
      return true;
    }

    @Override
    public void delivered(SimProcess process, Delivery delivery) {
      if (delivery instanceof Delivery.Completed(long ticket, Outcome outcome)) {
        if (!(outcome instanceof Outcome.Ok)) {
          throw new AssertionError("the write ended as " + outcome);
        }
        answered |= ticket == FOLLOWED;
      }
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof RaftTrace.RoleChanged changed && changed.role() == Role.LEADER) {
        leader = process;
      }
      if (!armed || answered) {
        return;
      }
      if (event instanceof RuntimeTrace.Stepped step) {
        concerned = CONCERNED.contains(step.protocol());
      }
      if (concerned) {
        long nanos = simulation.queue().nowNanos() - beganNanos;
        lines.add(CodePath.line(nanos, process.name(), event));
      }
    }
  }

  @Test
  void fileIsWhatHappens() throws IOException {
    PATH.assertIs(record());
  }

  @Test
  void fileNamesOnlyMethodsThatExist() throws IOException {
    PATH.assertNamesOnlyMethodsThatExist();
  }

  @Test
  void fileNamesOnlyInputsAndEffectsThatExist() throws IOException {
    PATH.assertNamesOnlyInputsAndEffectsThatExist();
  }

  private static List<String> record() {
    Simulation simulation = new Simulation(1, RunChoices.plain(), false);
    Recorder recorder = new Recorder(simulation);
    simulation.observe(recorder);
    List<NodeId> voters = LongStream.rangeClosed(1, 3).mapToObj(i -> new NodeId(0, i)).toList();
    for (NodeId voter : voters) {
      SimProcess process = simulation.add(config("n" + voter.low(), voters));
      process.disk().load(IdentityFiles.of(voter));
      process.start();
    }
    simulation.runFor(Duration.ofSeconds(5).toNanos());
    SimProcess asked =
        simulation.processes().stream()
            .filter(each -> each != recorder.leader)
            .findFirst()
            .orElseThrow();
    // A client's first write opens its session, so trace the second.
    asked.command(put(FIRST));
    simulation.runFor(Duration.ofSeconds(1).toNanos());
    recorder.beganNanos = simulation.queue().nowNanos();
    recorder.armed = true;
    asked.command(put(FOLLOWED));
    simulation.runFor(Duration.ofSeconds(1).toNanos());
    return recorder.lines;
  }

  private static NodeConfig config(String name, List<NodeId> voters) {
    Swim.Settings settings =
        new Swim.Settings(
            name, Simulation.address(name), Metadata.EMPTY, List.of(Simulation.address("n1")));
    return new NodeConfig("path", SwimConfig.DEFAULT, settings).withGroup(GroupConfig.of(voters));
  }

  private static Command put(long ticket) {
    KvOp.Put put =
        new KvOp.Put(
            "greeting".getBytes(StandardCharsets.UTF_8), "hello".getBytes(StandardCharsets.UTF_8));
    return new Command.Submit(
        ticket, KvMessages.MUTATIONS.encode(put), Duration.ofSeconds(5).toNanos());
  }
}
