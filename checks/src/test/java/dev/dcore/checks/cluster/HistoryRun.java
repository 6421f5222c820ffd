package dev.dcore.checks.cluster;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.Verdict;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.cluster.Place;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs real agents under random faults while clients record a history, then checks that it is
/// linearizable. The seed determines the faults and the clients' requests, but nothing else.
///
/// @param duration how long to inject faults; a round (one fault of each kind) is always finished
/// @param directory the directory for the data and logs of agents and clients
/// @param noCuts the reason why agents cannot be partitioned on this machine, or empty if they can
record HistoryRun(
    int agents, long seed, Duration duration, Path directory, Optional<String> noCuts) {

  /// Longer than a failover.
  private static final Duration SLOW = Duration.ofSeconds(3);

  /// The statistics of a run.
  ///
  /// @param faults the number of faults of each kind
  /// @param onLeader how many faults hit the leader
  /// @param operations the number of client operations
  /// @param unknown the number of operations with an unknown outcome, by reason
  /// @param slowest the longest latency of an operation
  record Summary(
      Map<Fault.Kind, Integer> faults,
      int onLeader,
      int operations,
      Map<String, Integer> unknown,
      Duration slowest) {}

  /// @throws TestbedFailed if the history is not linearizable, or an agent or client misbehaved
  Summary run() throws TestbedFailed, IOException, InterruptedException {
    Path root = Path.of("").toAbsolutePath().getParent();
    try (Namespace namespace = noCuts.isEmpty() ? Namespace.make() : null) {
      Place place = namespace == null ? new ThisHost() : namespace;
      try (StoreAgents cluster = new StoreAgents(root, directory, place, agents)) {
        cluster.start(cluster.names());
        cluster.awaitLeader();
        try (RecordingClients clients = new RecordingClients(cluster, place, directory, seed)) {
          return run(cluster, clients);
        }
      }
    }
  }

  private Summary run(StoreAgents cluster, RecordingClients clients)
      throws TestbedFailed, IOException, InterruptedException {
    clients.begin();
    clients.awaitProgress(PATIENCE);
    Map<Fault.Kind, Integer> faults = new EnumMap<>(Fault.Kind.class);
    int onLeader = 0;
    long end = System.nanoTime() + duration.toNanos();
    for (int round = 1; round == 1 || System.nanoTime() - end < 0; round++) {
      for (Fault fault : Fault.round(seed, round, agents, noCuts.isEmpty())) {
        String leader = cluster.awaitLeader();
        List<String> victims = victims(cluster.names(), leader, fault);
        note(fault.kind() + " " + victims + " for " + fault.lasts().toMillis() + " ms");
        strike(cluster, fault, victims);
        faults.merge(fault.kind(), 1, Integer::sum);
        onLeader += victims.contains(leader) ? 1 : 0;
      }
    }
    clients.awaitProgress(PATIENCE);
    List<Operation<Input, Output>> history = clients.end();
    noteSlow(history);
    cluster.requireRunning();
    check(history);
    return new Summary(
        faults,
        onLeader,
        history.size(),
        clients.unknown(),
        Duration.ofNanos(
            history.stream()
                .filter(Operation::returned)
                .mapToLong(each -> each.returnedNanos() - each.invokedNanos())
                .max()
                .orElse(0)));
  }

  private void check(List<Operation<Input, Output>> history) throws TestbedFailed, IOException {
    KeyValueModel model = new KeyValueModel();
    switch (Linearizability.check(model, history)) {
      case Verdict.Linearizable _ -> {}
      case Verdict.Violation violation -> {
        Path picture = directory.resolve("history.html");
        Files.writeString(picture, HistoryPicture.html(model, violation));
        throw new TestbedFailed(
            "no order explains what clients saw of " + violation.part() + ": see " + picture);
      }
      case Verdict.Unknown(Object part, long steps) ->
          throw new TestbedFailed(
              "whether " + part + " is linearizable is not settled in " + steps + " steps");
    }
  }

  /// Appends to `run.log`, which is next to the agents' logs and uses the same clock.
  private void note(String what) throws IOException {
    Files.writeString(
        directory.resolve("run.log"),
        Instant.now() + " " + what + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /// Logs slow operations with their start times, to help find the cause.
  private void noteSlow(List<Operation<Input, Output>> history) throws IOException {
    long now = System.nanoTime();
    for (Operation<Input, Output> each : history) {
      long took = (each.returned() ? each.returnedNanos() : now) - each.invokedNanos();
      if (took > SLOW.toNanos()) {
        Instant asked = Instant.now().minusNanos(now - each.invokedNanos());
        String end = each.returned() ? " took " + took / 1_000_000 + " ms" : " was given up";
        note(each.input() + " of client " + each.client() + ", asked at " + asked + "," + end);
      }
    }
  }

  private static List<String> victims(List<String> names, String leader, Fault fault) {
    int first = fault.leader() ? names.indexOf(leader) : fault.first();
    List<String> victims = new ArrayList<>();
    for (int i = 0; i < fault.victims(); i++) {
      victims.add(names.get((first + i) % names.size()));
    }
    return victims;
  }

  private static void strike(StoreAgents cluster, Fault fault, List<String> victims)
      throws TestbedFailed, InterruptedException {
    cluster.requireRunning();
    switch (fault.kind()) {
      case KILL, KILL_ALL -> {
        cluster.kill(victims);
        Thread.sleep(fault.lasts());
        cluster.start(victims);
      }
      case FREEZE -> {
        cluster.signal(victims, "STOP");
        Thread.sleep(fault.lasts());
        cluster.signal(victims, "CONT");
      }
      case CUT_OFF, MUTE -> {
        cluster.cut(victims, fault.kind() == Fault.Kind.CUT_OFF);
        Thread.sleep(fault.lasts());
        cluster.heal();
      }
    }
    Thread.sleep(fault.calm());
  }
}
