package dev.dcore.sim.experiment;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs a user's program for a load test; see [Experiment#processes]. The simulator does not
/// preempt the program's threads, because that would inflate the measured latency.
record ProcessSubject(Simulated.Program start, Experiment.Client client) implements Subject {
  private static final FaultChoice NO_FAULTS =
      new FaultChoice(List.of(), FaultChoice.Strength.NONE);

  @Override
  public void run(
      long seed, int nodes, Consumer<Simulation> prepare, Consumer<RunningSystem> body) {
    Trial trial = new Trial(seed, nodes, NO_FAULTS, prepare);
    String failure = Simulated.attempt(trial, new Main(this, nodes, body)).why();
    if (!failure.isEmpty()) {
      throw new AssertionError(failure);
    }
  }

  /// The simulated main program. It runs the user's startup code and then the load test.
  private record Main(ProcessSubject subject, int nodeCount, Consumer<RunningSystem> body)
      implements Simulated.Program, Delegating {
    @Override
    public void run() throws Exception {
      World world = World.current();
      world.preempt(Preemption.NONE);
      // Create these machines before the program can create others, so that n1 gets index 0.
      for (int number = 1; number <= nodeCount; number++) {
        var _ = world.machine("n" + number);
      }
      List<SimProcess> nodes = new ArrayList<>(world.simulation().processes());
      subject.start.run();
      for (SimProcess node : nodes) {
        if (!node.running()) {
          throw new AssertionError(
              "no process runs on " + node + ": start one on each of n1 to n" + nodeCount);
        }
      }
      Dispatcher dispatcher =
          (node, request, reply) ->
              world.machine(node.name()).spawn("client", () -> subject.call(node, request, reply));
      body.accept(
          new RunningSystem(world.simulation(), nodes, dispatcher, ProcessSubject::sleepUntil));
    }

    @Override
    public Class<?> target() {
      return subject.start.getClass();
    }
  }

  private void call(SimProcess node, Request request, Reply reply) {
    try {
      reply.answered(client.call(node.name(), request));
    } catch (Exception e) {
      reply.failed(e.toString());
    }
  }

  private static void sleepUntil(BooleanSupplier condition, long deadlineNanos) {
    try {
      while (!condition.getAsBoolean() && Simulated.nanos() < deadlineNanos) {
        Thread.sleep(1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("the run was interrupted", e);
    }
  }
}
