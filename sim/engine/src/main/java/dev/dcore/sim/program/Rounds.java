package dev.dcore.sim.program;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Mistakes;
import dev.dcore.sim.threads.Stacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs each [SimulatedClient] of a test. They begin each round together, because clients that
/// drift apart rarely overlap.
final class Rounds {
  /// Spreads the rounds over the seconds in which faults strike.
  private static final Duration PAUSE = Duration.ofMillis(500);

  /// A client begins up to this many tenths of a round late, so that a short call can also meet the
  /// end of a long one.
  private static final int TENTHS = 10;

  /// One start in this many is late.
  private static final int STARTS_PER_DELAY = 2;

  private static final class Client {
    final String name;
    final SimulatedClient work;
    boolean hasSucceeded;
    @Nullable Exception failure;

    Client(String name, SimulatedClient work) {
      this.name = name;
      this.work = work;
    }

    void run(int round, long delayNanos) {
      try {
        if (delayNanos > 0) {
          Thread.sleep(Duration.ofNanos(delayNanos));
        }
        work.round(round);
        hasSucceeded = true;
      } catch (Exception e) {
        failure = e;
        System.out.println(name + " fails in round " + round + ": " + e);
        onFailure(Mistakes.unwrap(e));
      }
    }
  }

  private Rounds() {}

  /// Fails the run for a programming error that no fault explains, and counts any other exception.
  private static void onFailure(Throwable thrown) {
    World world = World.current();
    Carrier carrier = Objects.requireNonNull(Carrier.current());
    if (!world.programFaults().haveStruck()
        && carrier.really(() -> Mistakes.isProgrammingError(thrown))) {
      carrier.fail(thrown);
    } else {
      String line = carrier.really(() -> Stacks.line(thrown.getStackTrace()));
      world
          .simulation()
          .observer()
          .noted(
              new ApplicationFailure(
                  "a client failed: " + line + " throws " + thrown.getClass().getName()));
    }
  }

  static void run(int rounds, List<SimulatedClient> workloads) throws InterruptedException {
    World world = World.current();
    Choice delays =
        world.shared(
            Rounds.class, () -> world.simulation().choices("world").choice("client-delay"));
    List<Client> clients = new ArrayList<>();
    workloads.forEach(each -> clients.add(new Client("client " + (clients.size() + 1), each)));
    long shortestNanos = runRound(1, clients, delays, 0);
    for (int round = 2; round <= rounds; round++) {
      Thread.sleep(PAUSE);
      shortestNanos = Math.min(shortestNanos, runRound(round, clients, delays, shortestNanos));
    }
    for (Client client : clients) {
      Exception failure = client.failure;
      if (!client.hasSucceeded && failure != null) {
        String text =
            "%s of a workload failed in every round: %s throws %s"
                .formatted(
                    client.name,
                    Stacks.line(failure.getStackTrace()),
                    failure.getClass().getName());
        world.warn(new Caveat(ShownText.of(text), Caveat.Kind.WEAK_RUN));
      }
    }
  }

  /// Returns the round's duration.
  private static long runRound(int round, List<Client> clients, Choice delays, long roundNanos)
      throws InterruptedException {
    long startNanos = Simulated.nanos();
    List<Thread> threads = new ArrayList<>();
    for (Client client : clients) {
      int tenths = delays.below(STARTS_PER_DELAY * TENTHS);
      long delayNanos = tenths < TENTHS ? roundNanos * tenths / TENTHS : 0;
      threads.add(Thread.ofPlatform().name(client.name).start(() -> client.run(round, delayNanos)));
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      threads.forEach(Thread::interrupt);
      throw e;
    }
    return Simulated.nanos() - startNanos;
  }
}
