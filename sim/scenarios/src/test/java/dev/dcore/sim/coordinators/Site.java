package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.node.NodeFailed;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.time.EventQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The test harness for the lock, resource and catalogue simulations. It consists of one key-value
/// server, the programs that use it ([Client]), and a fault injector (*nemesis*) for each program.
/// Programs crash, stop, drain, pause, are suspended and lose their connections, and the server
/// compacts its history. Create and use the harness in the `main` of a simulated run.
///
/// No fault starts after the configured time, and every crashed program is restarted.
final class Site {
  /// The largest clock drift that is injected.
  private static final int DRIFT_PERMILLE_MAX = 50;

  /// Each run picks one of these as the mean time between two faults of a program. With the
  /// shortest interval, programs make little progress.
  private static final List<Duration> FAULT_INTERVALS =
      List.of(Duration.ofSeconds(4), Duration.ofSeconds(8), Duration.ofSeconds(16));

  private static final long COMPACT_MEAN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// Starts or restarts a program.
  @FunctionalInterface
  interface Launcher {
    void launch(Client client) throws NodeFailed, InterruptedException;
  }

  final Simulation simulation = World.current().simulation();
  final EventQueue queue = simulation.queue();
  final Choices choices = simulation.choices("site");
  final Path directory = Files.createTempDirectory("site");
  final StoreServer server = new StoreServer(queue, clockRate(choices));
  final Connection.Faults faults;

  /// Whether the server of this run supports reads in a write transaction.
  final boolean readsInWrites;

  /// Whether the watches of this run resume after a broken stream.
  final boolean resumes;

  final long leaseNanos;

  private final long faultIntervalNanos;
  private final SortedMap<Integer, Client> clients = new TreeMap<>();
  private final List<Thread> nemeses = new ArrayList<>();

  /// Creates a site for programs with the default lease.
  Site(long faultNanos) throws IOException {
    this(faultNanos, LinearizableStore.LEASE);
  }

  Site(long faultNanos, Duration lease) throws IOException {
    Choice draw = choices.choice("rules");
    this.faults = Connection.Faults.draw(draw, faultNanos);
    this.readsInWrites = draw.chance(0.5);
    this.resumes = draw.chance(0.5);
    this.faultIntervalNanos = FAULT_INTERVALS.get(draw.below(FAULT_INTERVALS.size())).toNanos();
    this.leaseNanos = lease.toNanos();
  }

  /// Runs a scenario, which ends at its first violation.
  ///
  /// @param figures the metrics for the result, which are read after the run
  static RunResult run(
      long seed,
      int programs,
      RunChoices log,
      Map<String, Object> figures,
      Simulated.Program main) {
    Trial trial = new Trial(seed, programs, FaultChoice.DRAWN, log, _ -> {});
    return Simulated.result(trial, main).with(figures);
  }

  /// Picks a random rate for a clock, relative to virtual time.
  static double clockRate(Choices choices) {
    return 1 + choices.choice("drift").between(-DRIFT_PERMILLE_MAX, DRIFT_PERMILLE_MAX) / 1e3;
  }

  /// Returns the running programs.
  List<Client> clients() {
    return List.copyOf(clients.values());
  }

  boolean hasFaults() {
    return queue.nowNanos() < faults.endNanos();
  }

  /// Starts the programs, and a fault injector for each.
  void start(int programs, Launcher launcher) throws NodeFailed, InterruptedException {
    for (int i = 0; i < programs; i++) {
      var _ = launch(i, 0, launcher);
    }
    if (hasFaults()) {
      clients()
          .forEach(
              each -> nemeses.add(Thread.startVirtualThread(() -> injectFaults(each, launcher))));
      repeat("compact", COMPACT_MEAN_NANOS, server::compact);
    }
  }

  private Client launch(int index, int restartCount, Launcher launcher)
      throws NodeFailed, InterruptedException {
    Client client = new Client(this, index, restartCount);
    launcher.launch(client);
    clients.put(index, client);
    return client;
  }

  /// Injects faults into one program until the faults end, and restarts it after each crash.
  private void injectFaults(Client first, Launcher launcher) {
    Choice fault = choices.choice("fault of " + first.name());
    Client client = first;
    int restartCount = 0;
    try {
      while (true) {
        long interval = fault.exponential(faultIntervalNanos);
        long left = faults.endNanos() - queue.nowNanos() - interval;
        if (left <= 0) {
          return;
        }
        sleep(interval);
        long nanos = Math.min(left, fault.between(0, 3 * leaseNanos / 2));
        inject(client, fault, nanos);
        if (client.hasCrashed()) {
          clients.remove(client.index);
          sleep(nanos);
          client = launch(client.index, ++restartCount, launcher);
        }
      }
    } catch (NodeFailed | InterruptedException e) {
      throw new IllegalStateException(client.name() + " failed to restart", e);
    }
  }

  private static void inject(Client client, Choice fault, long nanos) {
    switch (fault.below(10)) {
      case 0, 1 -> client.disconnect();
      case 2, 3 -> client.cut(nanos);
      case 4 -> client.pause(nanos, false);
      // Suspend the machine, which also stops its clock.
      case 5 -> client.pause(nanos, true);
      case 6, 7 -> client.drain(nanos);
      case 8 -> {
        client.close();
        client.crash();
      }
      default -> client.crash();
    }
  }

  /// Runs a non-blocking action at random intervals until the faults end.
  void repeat(String name, long meanNanos, Runnable action) {
    Choice pause = choices.choice(name);
    spawn(() -> repeat(pause, meanNanos, action));
  }

  private void repeat(Choice pause, long meanNanos, Runnable action) throws InterruptedException {
    for (sleep(pause.exponential(meanNanos)); hasFaults(); sleep(pause.exponential(meanNanos))) {
      action.run();
    }
  }

  /// Runs an action after a delay, on a thread that faults do not affect.
  void after(long nanos, Runnable action) {
    spawn(
        () -> {
          sleep(nanos);
          action.run();
        });
  }

  private static void spawn(Simulated.Program task) {
    var _ =
        Thread.startVirtualThread(
            () -> {
              try {
                task.run();
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            });
  }

  /// Waits until the faults have ended and all programs are running.
  void awaitFaultsEnd() throws InterruptedException {
    sleep(faults.endNanos() - queue.nowNanos());
    for (Thread nemesis : nemeses) {
      nemesis.join();
    }
  }

  /// Waits until late requests have arrived, and the leases of dead sessions have expired.
  void awaitLeases() throws InterruptedException {
    sleep(Connection.LATE_NANOS + 2 * leaseNanos);
  }

  /// Waits until a condition holds.
  ///
  /// @param pending a function that describes what is still missing, or returns empty once the
  ///   condition holds
  /// @throws AssertionError with that description, if the time runs out
  void await(long nanos, Supplier<Optional<String>> pending) throws InterruptedException {
    long end = queue.nowNanos() + nanos;
    for (Optional<String> problem = pending.get(); problem.isPresent(); problem = pending.get()) {
      if (queue.nowNanos() >= end) {
        throw new AssertionError(problem.get());
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  static void sleep(long nanos) throws InterruptedException {
    Thread.sleep(Duration.ofNanos(nanos));
  }
}
