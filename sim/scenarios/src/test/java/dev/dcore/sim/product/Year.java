package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.kernel.base.Choice;
import dev.dcore.node.Node;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.product.Fleet.Role;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Daily deployments without an operator, under the [Business] of an application.
///
/// Each day the agents restart and the instances are replaced, and some of them crash. A second
/// cluster trades addresses with the instances. Each month the agents are replaced too, and the
/// cluster's [Footprint] is compared with that of the first month.
///
/// The product's long timers must be scaled to a [#DAY], as `ScaledTimers` does.
public final class Year {
  static final Duration DAY = Duration.ofSeconds(20);

  /// How long the store keeps its history.
  static final Duration HISTORY = Duration.ofSeconds(5);

  /// How many of the latest changes the store keeps even after that time.
  public static final int RETAINED_POSITIONS = 50;

  private static final int AGENTS = 3;
  private static final int INSTANCES = 2;

  /// A member crashes in one of this many stops. The number shares no factor with the five stops of
  /// a day, so every role has its turn.
  private static final int STOPS_PER_CRASH = 17;

  /// On a busy day, the workloads run throughout the deployment.
  private static final int DAYS_PER_BUSY_DAY = 7;

  /// Every deployment ends with this much load, in which each activity begins at least once.
  private static final Duration BURST = Duration.ofMillis(600);

  /// A small budget, so that logs and caches reach their caps early.
  private static final long HEAP_BYTES = 8 << 20;

  private final Simulation simulation = World.current().simulation();
  private final Choice random = simulation.choices("year").choice("deployments");
  private final RunState runState = new RunState(simulation.queue(), 0);
  private final Business business = new Business(runState);
  private final StoredKeys keys = new StoredKeys();
  private final Fleet shop;
  private final Fleet staging;
  private int stops = random.below(STOPS_PER_CRASH);
  private int day;

  private Year() throws IOException {
    Path authority = Files.createTempDirectory("year").resolve("authority");
    shop = new Fleet("shop", AGENTS, authority, runState, business);
    staging = new Fleet("staging", 1, authority, runState, (_, _, _) -> {});
  }

  /// Runs the scenario, and prints each month's footprint.
  public static RunResult run(long seed, RunChoices log, int days, int months) {
    Trial trial = new Trial(seed, AGENTS, FaultChoice.DRAWN, log, _ -> {});
    List<Footprint> footprints = new ArrayList<>();
    RunResult result = Simulated.result(trial, () -> new Year().run(days, months, footprints));
    footprints.forEach(System.out::println);
    return result;
  }

  private void run(int days, int months, List<Footprint> footprints) throws Exception {
    World.current().memory(HEAP_BYTES);
    Simulated.turnLimit(Long.MAX_VALUE);
    staging.bootstrap();
    staging.add(Role.INSTANCE, 0);
    shop.bootstrap();
    Node veteran = shop.add(Role.VETERAN, 0).node();
    Instant firstExpiry = Instant.now().plus(Authority.VALID);
    keys.fill(veteran);
    for (int i = 0; i < INSTANCES; i++) {
      shop.add(Role.INSTANCE, 0);
    }
    for (int month = 1; month <= months; month++) {
      business.openMonth();
      deploy(veteran, Agents.RESTART);
      deploy(veteran, month % 2 == 1 ? Agents.REPLACE_IN_TURN : Agents.REPLACE_TOGETHER);
      while (day < days * month / months - 1) {
        deploy(veteran, Agents.RESTART);
      }
      business.closeMonth(shop);
      deploy(veteran, Agents.RESTART);
      business.deleteData(shop);
      footprints.add(Footprint.measure(day, shop));
    }
    shop.checkCertificates();
    check(Instant.now().isAfter(firstExpiry), "the run is too short for a certificate to expire");
    footprints.getLast().checkAgainst(footprints.getFirst());
  }

  /// What a deployment does to the agents.
  private enum Agents {
    RESTART,
    REPLACE_IN_TURN,
    REPLACE_TOGETHER
  }

  /// Runs one day. The workloads rest for much of it, to save CPU time.
  private void deploy(Node veteran, Agents change) throws Exception {
    day++;
    long endNanos = Simulated.nanos() + DAY.toNanos();
    boolean busy = change != Agents.RESTART || day % DAYS_PER_BUSY_DAY == 0;
    runState.enter(busy ? RunState.Stage.FAULTS : RunState.Stage.QUIESCING);
    keys.addExpiring(veteran);
    replaceInstances();
    List<Incarnation> agents = shop.running(Role.AGENT);
    switch (change) {
      case RESTART -> {
        for (Incarnation each : agents) {
          shop.restart(each, crashes());
          pause();
        }
      }
      case REPLACE_IN_TURN -> {
        for (Incarnation each : agents) {
          replace(List.of(each));
        }
      }
      case REPLACE_TOGETHER -> replace(agents);
    }
    runState.enter(RunState.Stage.FAULTS);
    Thread.sleep(BURST);
    runState.enter(RunState.Stage.QUIESCING);
    Thread.sleep(Duration.ofNanos(Math.max(endNanos - Simulated.nanos(), DAY.toNanos() / 3)));
    for (Fleet fleet : List.of(shop, staging)) {
      fleet.checkMemberLists();
      fleet.checkCertificates();
      Eventually.await("on day " + day, fleet::findMisplacedVote);
    }
    keys.verify(veteran);
  }

  /// Each new instance gets the address that was freed last. So staging's gets that of a seed which
  /// the shop's instances have met.
  private void replaceInstances() throws Exception {
    int port = staging.remove(staging.running(Role.INSTANCE).getFirst(), false);
    for (Incarnation old : shop.running(Role.INSTANCE)) {
      shop.add(Role.INSTANCE, day % 2 == 0 ? port : 0);
      pause();
      port = shop.remove(old, crashes());
    }
    staging.add(Role.INSTANCE, port);
  }

  private void replace(List<Incarnation> agents) throws Exception {
    List<Incarnation> successors = new ArrayList<>();
    for (int i = 0; i < agents.size(); i++) {
      successors.add(shop.add(Role.AGENT, 0));
    }
    pause();
    Fleet.moveVotes(agents, successors);
    List<Thread> stopping = new ArrayList<>();
    agents.forEach(each -> stopping.add(Thread.startVirtualThread(() -> shop.remove(each, false))));
    for (Thread each : stopping) {
      each.join();
    }
  }

  private boolean crashes() {
    return ++stops % STOPS_PER_CRASH == 0;
  }

  private void pause() throws InterruptedException {
    Thread.sleep(random.between(200, 1_500));
  }
}
