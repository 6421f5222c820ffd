package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that endless spins are told apart from long waits and long computations.
@Tag("slow")
final class SpinLoopsTest {
  /// Two threads spin. With a second argument, `main` releases them after ten seconds.
  @SuppressWarnings("LoopConditionChecker")
  static final class Spins {
    final AtomicBoolean locked = new AtomicBoolean(true);
    volatile long version = 1;
    boolean plain;

    void main(String[] arguments) throws InterruptedException {
      for (int i = 0; i < 2; i++) {
        new Thread(() -> spin(arguments[0])).start();
      }
      Thread.sleep(Duration.ofSeconds(10));
      if (arguments.length > 1) {
        plain = true;
        version = 2;
        locked.set(false);
      }
    }

    void spin(String how) {
      switch (how) {
        case "compare" -> {
          while (!locked.compareAndSet(false, true)) {
            Thread.onSpinWait();
          }
        }
        case "swap" -> {
          while (true) {
            if (!locked.getAndSet(true)) {
              break;
            }
          }
        }
        case "reread" -> {
          long seen = version;
          while (seen % 2 != 0) {
            seen = version;
          }
        }
        default -> {
          while (!plain) {}
        }
      }
      locked.set(false);
      Trials.say("through");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"compare", "swap", "reread", "plain"})
  void aProcessThatSpinsInVainCostsNoMoreThanOneThatWaits(String how) {
    Simulated.Outcome end =
        Trials.calmly(
            _ -> {
              Simulated.turnLimit(100_000);
              Simulated.waitLimit(Duration.ofMinutes(1));
              Simulated.machine("one").start(Spins.class, how).awaitExit();
            });

    assertTrue(end.why().contains("one has not exited"), end.why());
    assertTrue(end.details().contains("\" spins"), end.details());
  }

  static final class AwaitsTheTest {
    void main() {
      AtomicBoolean released = Simulated.shared("released", AtomicBoolean.class);
      while (!released.get()) {}
    }
  }

  @Test
  void theTestEndsASpinThroughASharedObject() {
    Trials.passes(
        _ -> {
          AtomicBoolean released = new AtomicBoolean();
          Simulated.share("released", released);
          var one = Simulated.machine("one").start(AwaitsTheTest.class);
          Thread.sleep(Duration.ofSeconds(10));
          released.set(true);
          Thread.sleep(Duration.ofSeconds(2));

          assertFalse(one.isRunning());
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"compare", "swap", "reread", "plain"})
  void aSpinEndsWhenItIsReleasedMuchLater(String how) {
    assertEquals(List.of("through", "through"), Trials.saidBy(Spins.class, how, "release"));
  }

  /// Each loop keeps its progress in another place.
  static final class Computes {
    static final int STEPS = 50_000;

    record Link(Link next) {}

    volatile boolean stopped;
    int field;

    void main() {
      AtomicInteger atomic = new AtomicInteger();
      Link chain = null;
      for (long i = 0; i < STEPS && !stopped; i++) {}
      while (field < STEPS) {
        field++;
      }
      while (atomic.getAndIncrement() < STEPS) {}
      while (atomic.get() > 0 && atomic.compareAndSet(atomic.get(), atomic.get() - 1)) {}
      for (int i = 0; i < STEPS; i = !stopped ? i + 1 : field) {}
      for (int i = 0; i < STEPS; i++) {
        while (!atomic.compareAndSet(i, i + 1)) {}
        chain = new Link(chain);
      }
      while (chain != null) {
        chain = chain.next;
      }
      Future<?> polled =
          new CompletableFuture<>() {
            @Override
            public boolean isDone() {
              return --field == 0;
            }
          };
      while (!polled.isDone()) {}
      Trials.say(atomic);
    }
  }

  @Test
  void aLongComputationIsNoSpin() {
    Trials.passes(
        said -> {
          Simulated.machine("one").start(Computes.class);
          Thread.sleep(
              Duration.ofMinutes(1)); // Polling would wake a thread that is wrongly suspended.

          assertEquals(List.of("50000"), said);
        });
  }
}
