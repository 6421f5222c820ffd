package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.monitoring.evidence.EvidenceText;
import dev.dcore.sim.service.Hermes.Bug;
import dev.dcore.sim.service.Hermes.Read;
import dev.dcore.sim.service.Hermes.Request;
import dev.dcore.sim.service.Hermes.Write;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ClientsTest {
  /// A register on one node, whose 30th read is wrong.
  private static final class Cell implements Service {
    long value;
    int reads;

    Cell(Host host) {
      host.answer(
          Write.class,
          (write, answer) -> {
            value = write.value();
            host.trace("stores " + value);
            answer.accept(value);
          });
      host.answer(
          Read.class,
          (_, answer) -> {
            if (++reads == 30) {
              host.trace("misreads its cell");
            }
            answer.accept(reads == 30 ? -1 : value);
          });
    }
  }

  private static Clients<Request, Long> clients(SimulatedCluster cluster, int count) {
    return cluster.clients(
        count,
        draw -> draw.chance(0.5) ? new Read() : new Write(draw.between(1, 99)),
        SequentialModel.register(
            0L, request -> request instanceof Write(long value) ? value : null));
  }

  private static void runHermes(long seed, int clientCount, Bug bug) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 5, host -> new Hermes(host, 5, bug));
    Clients<?, ?> clients = clients(cluster, clientCount);
    cluster.runWithFaults(Duration.ofSeconds(20));
    clients.check();
  }

  @Test
  void aRunFailsAtTheWrongAnswer() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 1, Cell::new);
    Clients<?, ?> _ = clients(cluster, 1);

    String report =
        assertThrows(RunFailed.class, () -> cluster.runFor(Duration.ofMinutes(1))).getMessage();

    assertTrue(report.contains("Read[] → -1") && report.contains("misreads its cell"), report);
    assertTrue(report.contains("reads=30"), report);
  }

  @Test
  void aStateMachineThatAnswersWithPositionsFailsOnlyInCheck() {
    StateMachine positions =
        new StateMachine() {
          @Override
          public byte[] apply(byte[] command, StateWriter state) {
            return new byte[] {(byte) state.position()};
          }

          @Override
          public byte[] query(byte[] query, StateHistory state) {
            return query;
          }

          @Override
          public String refusal(byte[] command, StateReader state) {
            return "";
          }
        };
    SimulatedCluster cluster = SimulatedCluster.replicated(1, 1, () -> positions);
    Clients<?, ?> clients = cluster.clients(2, _ -> new byte[1], _ -> new byte[1]);
    cluster.runFor(Duration.ofSeconds(5));

    String why = assertThrows(RunFailed.class, clients::check).why();

    assertTrue(why.startsWith("no order explains") && why.contains("events at that time"), why);
  }

  @Test
  void aClientGoesOnWhileOneNodeIsPaused() {
    SimulatedCluster cluster =
        SimulatedCluster.start(
            1,
            2,
            host -> {
              host.answer(Read.class, (_, answer) -> answer.accept(0L));
              return new Service() {};
            });
    cluster.nodes().getFirst().pause();
    Clients<Read, Long> clients =
        cluster.clients(1, _ -> new Read(), SequentialModel.register(0L, _ -> null));
    cluster.runFor(Duration.ofSeconds(5));

    assertTrue(clients.answered() > 10, clients.answered() + " answers");
    assertEquals(clients.answered() + 1, clients.sent());
    assertEquals(
        "  operations: " + clients.answered() + " answered, 1 unanswered\n",
        EvidenceText.ofProtocol(cluster.evidence()));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aBugThatShowsOnlyBrieflyIsFoundWithin200Seeds(Bug bug) {
    RunFailed failed =
        assertThrows(
            RunFailed.class,
            () -> {
              for (long seed = 1; seed <= 200; seed++) {
                runHermes(seed, 3, bug);
              }
            });

    assertTrue(failed.why().startsWith("no order explains"), failed.why());
  }

  @Tag("slow")
  @Test
  void theHistoryOfManyClientsIsDecided() {
    for (long seed = 1; seed <= 10; seed++) {
      runHermes(seed, 15, Bug.NONE);
    }
  }
}
