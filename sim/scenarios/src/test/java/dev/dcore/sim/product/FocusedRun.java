package dev.dcore.sim.product;

import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import java.util.function.Function;

/// Runs the `cluster` scenario with only a few features and no operator, or with a single operator
/// procedure. Queues and topics are also exercised through their pull APIs.
public final class FocusedRun {
  private FocusedRun() {}

  public static RunResult ofQueues(long seed, RunChoices log) {
    return run(seed, log, runState -> List.of(new Jobs(runState), new PulledJobs(runState)));
  }

  public static RunResult ofKeyedJobs(long seed, RunChoices log) {
    return run(seed, log, runState -> List.of(new KeyedJobs(runState)));
  }

  public static RunResult ofBusyWorkers(long seed, RunChoices log) {
    return run(seed, log, runState -> List.of(new JobBursts(runState)));
  }

  public static RunResult ofPipelines(long seed, RunChoices log) {
    return run(seed, log, _ -> List.of(new Pipelines()));
  }

  public static RunResult ofTickets(long seed, RunChoices log) {
    return run(seed, log, runState -> List.of(new Tickets(runState)));
  }

  public static RunResult ofRates(long seed, RunChoices log) {
    return new ProductScenario(ProductScenario.Settings.of(seed, 3), log)
        .run(
            _ -> {},
            run -> {
              run.only(runState -> List.of(new Rates(runState)));
              run.only(Procedures.Procedure.RESTORE);
            });
  }

  public static RunResult ofSchedules(long seed, RunChoices log) {
    return run(seed, log, runState -> List.of(new Ticks(runState)));
  }

  public static RunResult ofTopics(long seed, RunChoices log) {
    return run(
        seed,
        log,
        runState -> {
          Topics topics = new Topics(runState);
          return List.of(topics, new PulledTopic(runState, topics));
        });
  }

  public static RunResult ofAcknowledgedTopic(long seed, RunChoices log) {
    return run(seed, log, runState -> List.of(new AcknowledgedTopic(runState)));
  }

  public static RunResult ofResourcesAndChannels(long seed, RunChoices log) {
    return run(seed, log, runState -> List.of(new Rooms(runState), new Channels(runState)));
  }

  /// Runs a swarm of the workloads with which the mutants' seeds were recorded.
  public static RunResult ofRecordedSwarm(long seed, RunChoices log) {
    return new ProductScenario(ProductScenario.Settings.swarm(seed, 3), log)
        .run(_ -> {}, FocusedRun::keepRecordedWorkloads);
  }

  private static void keepRecordedWorkloads(ProductRun run) {
    run.without("keyed-jobs");
    run.without("rates");
    run.without("tickets");
  }

  /// Runs a swarm of workloads and faults in which the operator only performs restores.
  public static RunResult ofRestores(long seed, RunChoices log) {
    return new ProductScenario(ProductScenario.Settings.swarm(seed, 3), log)
        .run(
            _ -> {},
            run -> {
              keepRecordedWorkloads(run);
              run.only(Procedures.Procedure.RESTORE);
            });
  }

  /// Runs a swarm on a cluster of this size, in which five members have a replica.
  public static RunResult ofMembers(long seed, int members) {
    return new ProductScenario(ProductScenario.Settings.swarm(seed, 3), RunChoices.plain())
        .run(_ -> {}, run -> run.enlarge(members));
  }

  /// Runs only the final phase of a slow run, without workloads and other faults.
  public static RunResult ofSlowFailover(long seed, RunChoices log) {
    return new ProductScenario(new ProductScenario.Settings(seed, 3, 0, 0, true), log)
        .run(
            _ -> {},
            run -> {
              run.only(_ -> List.of());
              run.endSlowly();
            });
  }

  private static RunResult run(
      long seed, RunChoices log, Function<RunState, List<FeatureWorkload>> workloads) {
    return new ProductScenario(ProductScenario.Settings.of(seed, 3), log)
        .run(_ -> {}, run -> run.only(workloads));
  }
}
