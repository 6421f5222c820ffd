package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.monitoring.events.RunEnded;
import dev.dcore.sim.program.Register;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedClient;
import dev.dcore.sim.runtime.Observer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// No checker passes a register that answers null, nothing, or always an error.
class UselessSubjectsTest {
  enum Flaw {
    NULL,
    SILENCE,
    REFUSAL,
    UNKNOWN_OUTCOME
  }

  /// @param value 0 for a read
  record Request(int value) implements Question<Object> {}

  /// A write answers `ok`, and a read the last value, or null before the first.
  private static final class Model implements SequentialModel<Integer, Request, Object> {
    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public @Nullable Integer apply(Integer state, Request request, @Nullable Object answer) {
      Integer next = request.value == 0 ? state : request.value;
      return answer == null || answer.equals(request.value == 0 ? next : "ok") ? next : null;
    }
  }

  private static final class Protocol implements Service {
    private final @Nullable Flaw flaw;
    private @Nullable Integer stored;

    Protocol(Host host, @Nullable Flaw flaw) {
      this.flaw = flaw;
      host.answer(Request.class, this::onRequest);
    }

    private void onRequest(Request request, Consumer<Object> answer) {
      stored = request.value == 0 ? stored : Integer.valueOf(request.value);
      switch (flaw) {
        case null -> answer.accept(request.value == 0 ? stored : "ok");
        case NULL -> answer.accept(request.value == 0 ? null : "ok");
        case SILENCE -> {}
        case REFUSAL -> answer.accept(new Outcome.Rejected("busy"));
        case UNKNOWN_OUTCOME -> answer.accept(new Outcome.Indeterminate("lost"));
      }
    }
  }

  private static void simulate(Trial trial, @Nullable Flaw flaw) {
    SimulatedCluster cluster = trial.start(host -> new Protocol(host, flaw));
    var clients = cluster.clients(2, draw -> new Request(draw.below(3)), new Model());
    cluster.runFor(Duration.ofSeconds(3));
    clients.check();
  }

  private static boolean passesModelCheck(@Nullable Flaw flaw) {
    Bounds bounds = Bounds.DEFAULT.withNodes(1).withCrashes(0).withOperations(3);
    return ModelCheck.run(bounds, trial -> simulate(trial, flaw)).passed();
  }

  @Test
  void aCorrectRegisterMayAnswerNullWhileItIsEmpty() {
    for (long seed = 1; seed <= 8; seed++) {
      simulate(new Trial(seed, 1), null);
    }
    assertTrue(passesModelCheck(null));
  }

  @ParameterizedTest
  @EnumSource
  void aProtocolFailsItsRunAndItsModelCheck(Flaw flaw) {
    String why = assertThrows(RunFailed.class, () -> simulate(new Trial(1, 1), flaw)).getMessage();

    assertTrue(why.contains(flaw == Flaw.NULL ? "→ null" : "no request was answered"), why);
    assertFalse(passesModelCheck(flaw));
  }

  @Test
  void aProtocolThatAnswersNoReadWarns() {
    SimulatedCluster cluster =
        new Trial(1, 1)
            .start(
                host -> {
                  host.answer(
                      Request.class,
                      (request, answer) -> {
                        if (request.value != 0) {
                          answer.accept("ok");
                        }
                      });
                  return new Service() {};
                });
    var clients = cluster.clients(3, draw -> new Request(draw.below(3)), new Model());
    cluster.runFor(Duration.ofSeconds(10));
    clients.check();

    assertTrue(clients.caveat().orElseThrow().endsWith("no request Request() was answered"));
  }

  @Test
  void aStateMachineFailsOrWarns() {
    assertThrows(RunFailed.class, () -> checked(null, ""));
    assertTrue(
        checked(new byte[1], "busy").caveat().orElseThrow().endsWith("no command succeeded"));
    assertEquals(Optional.empty(), checked(new byte[1], "").caveat());
  }

  private static Clients<?, ?> checked(byte @Nullable [] answer, String refusal) {
    StateMachine machine =
        new StateMachine() {
          @Override
          public byte[] apply(byte[] command, StateWriter state) {
            return answer;
          }

          @Override
          public byte[] query(byte[] query, StateHistory state) {
            return answer;
          }

          @Override
          public String refusal(byte[] command, StateReader state) {
            return refusal;
          }
        };
    var cluster = SimulatedCluster.replicated(1, 1, () -> machine);
    var clients = cluster.clients(2, _ -> new byte[1], _ -> new byte[1]);
    cluster.runFor(Duration.ofSeconds(3));
    clients.check();
    return clients;
  }

  /// A campaign fails if none of its runs reaches what a history requires.
  @ParameterizedTest
  @EnumSource
  void aProgramFailsOrIsInconclusive(Flaw flaw) {
    Map<String, Boolean> reached = new TreeMap<>();
    Observer notes =
        new Observer() {
          @Override
          public void noted(TraceEvent event) {
            if (event instanceof RunEnded end) {
              reached.putAll(end.evidence().reached());
            }
          }
        };
    Simulated.Program main =
        () -> {
          Register<Integer> register = Register.of("stock", 0);
          SimulatedClient.run(3, _ -> register.read(() -> read(flaw)));
        };
    String why =
        Simulated.attempt(
                new Trial(
                    1,
                    0,
                    FaultChoice.DRAWN,
                    run -> run.observe(Observer.both(run.observer(), notes))),
                main)
            .why();

    assertEquals(flaw == Flaw.NULL, why.contains("is not linearizable"), why);
    assertEquals(List.of(flaw == Flaw.NULL), List.copyOf(reached.values()));
  }

  private static @Nullable Integer read(Flaw flaw) throws Exception {
    return switch (flaw) {
      case NULL -> null;
      case SILENCE -> new CompletableFuture<Integer>().get(1, TimeUnit.SECONDS);
      case REFUSAL, UNKNOWN_OUTCOME -> throw new IOException("busy");
    };
  }
}
