package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.node.internal.store.KvApi;
import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Verdict;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One run of `dcore chaos random`: injects a schedule of faults into the agents of `dcore up`
/// while clients use the store, and then checks the clients' history.
final class RandomRun {
  private static final double NANOS_PER_MILLI = 1e6;

  /// How long to wait for pending restarts. Each takes seconds, or much longer on a busy machine.
  private static final Duration RESTARTS_MAX = Duration.ofMinutes(2);

  private final Agents agents;
  private final long seed;
  private final Duration duration;
  private final boolean asksProtocol;
  private final Consumer<String> progress;

  /// Restarts killed agents. It has only one thread, because each restart needs the cluster's lock,
  /// so restarts cannot overlap.
  private final ScheduledExecutorService restarts =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("dcore-restarts").factory());

  /// Prepares a run.
  ///
  /// @param progress a callback that receives a line of text for each fault
  RandomRun(
      Agents agents,
      long seed,
      Duration duration,
      boolean asksProtocol,
      Consumer<String> progress) {
    this.asksProtocol = asksProtocol;
    this.agents = agents;
    this.seed = seed;
    this.duration = duration;
    this.progress = progress;
  }

  /// Results of a run.
  ///
  /// @param figures the metrics by name, with latencies in milliseconds
  /// @param violation why the linearizability check failed or was undecided, or empty if it passed
  record Outcome(Map<String, Double> figures, String violation) {
    boolean passed() {
      return violation.isEmpty() && figures.getOrDefault("kv.lost", 1.0) == 0;
    }
  }

  /// Runs the workload under faults, heals the cluster, and checks the results.
  ///
  /// @throws CommandFailed if there is no cluster, or its store does not recover
  Outcome run() throws CommandFailed, InterruptedException {
    Path directory = agents.directory();
    ClusterFile cluster =
        ClusterFile.read(directory)
            .orElseThrow(
                () ->
                    new CommandFailed(
                        "random faults need a cluster started by `dcore up`, but none is "
                            + "recorded in "
                            + directory));
    if (cluster.voters().isEmpty() && !cluster.coordinatedElsewhere()) {
      throw new CommandFailed(
          "random faults need a store that all agents share, but these have standalone stores");
    }
    String prefix = "chaos-" + Integer.toHexString(ThreadLocalRandom.current().nextInt()) + "/";
    ChaosClient chaos = new ChaosClient(agents);
    ProtocolWorkload protocol =
        asksProtocol ? new ProtocolWorkload(directory, cluster, seed) : null;
    if (protocol != null) {
      protocol.begin();
    }
    ChaosWorkload workload = new ChaosWorkload(directory, prefix, seed);
    workload.begin();
    try {
      inject(chaos, ChaosSchedule.of(seed, cluster.names(), duration));
    } finally {
      restarts.shutdown();
      if (!restarts.awaitTermination(RESTARTS_MAX.toSeconds(), TimeUnit.SECONDS)) {
        progress.accept("some agents have not restarted yet");
      }
      var _ = chaos.heal();
    }
    ProtocolWorkload.Results asked = protocol == null ? null : protocol.end();
    ChaosWorkload.Results results = workload.end();
    deleteKeys(prefix);
    Map<String, Double> figures = figures(results);
    String violation = violation(results);
    if (asked != null) {
      figures.put("app.answers", (double) asked.answered());
      figures.put("app.errors", (double) asked.errors());
      violation = (violation + "\n" + asked.violation()).strip();
    }
    return new Outcome(figures, violation);
  }

  private void inject(ChaosClient chaos, ChaosSchedule schedule) throws InterruptedException {
    long began = System.nanoTime();
    for (ChaosSchedule.Step step : schedule.steps()) {
      sleepUntil(began + step.at().toNanos());
      String description =
          String.format(
              Locale.ROOT,
              "%5.1f s  %s for %s",
              (System.nanoTime() - began) / 1e9,
              step.fault(),
              TypedSpan.text(step.lasts().toMillis()));
      try {
        var _ = chaos.begin(step.fault(), step.lasts(), false);
        progress.accept(description);
        if (step.restarts()) {
          var _ =
              restarts.schedule(
                  () -> restart(chaos, step.fault().victim()),
                  step.lasts().toMillis(),
                  TimeUnit.MILLISECONDS);
        }
      } catch (CommandFailed e) {
        progress.accept(description + ": skipped, because " + withoutAdvice(e));
      }
    }
    sleepUntil(began + duration.toNanos());
  }

  /// Returns the error message up to its first colon. The rest of such a message is advice to the
  /// user.
  private static String withoutAdvice(CommandFailed e) {
    return String.valueOf(e.getMessage()).replaceFirst(":.*", "");
  }

  private void restart(ChaosClient chaos, String victim) {
    try {
      chaos.restart(victim);
    } catch (CommandFailed e) {
      progress.accept(victim + " failed to restart: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void sleepUntil(long nanos) throws InterruptedException {
    Thread.sleep(Duration.ofNanos(Math.max(0, nanos - System.nanoTime())));
  }

  private static Map<String, Double> figures(ChaosWorkload.Results results) {
    Map<String, Double> figures = new LinkedHashMap<>();
    figures.put("kv.reads", (double) results.reads());
    figures.put("kv.writes", (double) results.writes());
    figures.put("kv.errors", (double) results.errors());
    figures.put("kv.lost", (double) results.lost());
    figures.put("kv.p50", results.percentileNanos(0.5) / NANOS_PER_MILLI);
    figures.put("kv.p99", results.percentileNanos(0.99) / NANOS_PER_MILLI);
    figures.put("kv.max", results.percentileNanos(1) / NANOS_PER_MILLI);
    return figures;
  }

  private static String violation(ChaosWorkload.Results results) {
    KeyValueModel model = new KeyValueModel();
    return switch (Linearizability.check(model, results.history())) {
      case Verdict.Linearizable _ -> "";
      case Verdict.Violation violation ->
          "NOT linearizable: " + HistoryPicture.text(model, violation);
      case Verdict.Unknown(Object part, long steps) ->
          "could not decide whether " + part + " is linearizable within " + steps + " steps";
    };
  }

  private void deleteKeys(String prefix) throws CommandFailed, InterruptedException {
    var request = new KvApi.DeleteAll(prefix.getBytes(StandardCharsets.UTF_8));
    boolean more = true;
    while (more) {
      more = agents.callKeys(KvApi.DELETE_ALL, request).more();
    }
  }
}
