package dev.dcore.sim.experiment;

import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs a user's service on every node for a load test; see [Experiment#service].
record ServiceSubject(
    Service.Factory service, Function<Request, ? extends Question<Long>> questions)
    implements Subject {
  @Override
  public void run(
      long seed, int nodes, Consumer<Simulation> prepare, Consumer<RunningSystem> body) {
    Simulation simulation =
        BareNodes.start(seed, nodes, prepare, node -> node.services(List.of(service)));
    body.accept(
        BareNodes.asRunningSystem(
            simulation,
            (node, request, reply) -> node.ask(questions.apply(request), reply::answered)));
  }
}
