package dev.dcore.sim.experiment;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.costs.Costs;
import dev.dcore.sim.costs.Regions;
import dev.dcore.sim.costs.Usage;
import dev.dcore.sim.program.Simulated;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MeasurementTest {
  private static final Regions REGIONS = Regions.parse(",a,b\na,2\nb,40,2");

  /// A request and its answer take 1 ms of processor time, so a node serves 1,000 per second.
  private static final Costs SLOW = Costs.free(REGIONS).withMessage(Duration.ofNanos(500_000));

  /// Unreplicated in-memory registers, which are linearizable only on a single node.
  private static final class Memory implements Service {
    record Access(Request request) implements Question<Long> {}

    private final Map<Long, Long> values = new TreeMap<>();

    Memory(Host host) {
      host.answer(Access.class, (access, answer) -> answer.accept(apply(access.request)));
    }

    private long apply(Request request) {
      return values.merge(request.key(), request.value(), (old, it) -> it == 0 ? old : it);
    }

    @Override
    public void start(NodeIdentity self) {}
  }

  /// The same registers as a standalone program.
  static final class Server {
    private Server() {}

    public static void main(String[] arguments) throws IOException {
      Map<Long, Long> values = new TreeMap<>();
      try (ServerSocket server = new ServerSocket(7000)) {
        while (true) {
          try (Socket socket = server.accept()) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            long value =
                values.merge(in.readLong(), in.readLong(), (old, it) -> it == 0 ? old : it);
            socket.getOutputStream().write(ByteBuffer.allocate(8).putLong(value).array());
          }
        }
      }
    }
  }

  private static Experiment memory(int nodes) {
    Experiment experiment = new Experiment(nodes, Map.of());
    experiment.service(Memory::new, Memory.Access::new);
    return experiment;
  }

  private static Measurement take(
      Experiment experiment, Costs costs, Load.Arrivals arrivals, long seed, TimedFault... faults) {
    Duration window = faults.length == 0 ? Duration.ZERO : ofSeconds(3);
    int operations = arrivals instanceof Load.Open ? 2_000 : 100;
    Load load = new Load(arrivals, List.of(0, 1), 0.5, 10, 0, operations, window, List.of(faults));
    List<Integer> placement = IntStream.range(0, experiment.nodes()).mapToObj(i -> i % 2).toList();
    return Measurement.take(
        experiment, new Measurement.Setup(costs, placement, load), seed, _ -> {});
  }

  @Test
  void anOpenLoadIsServedUpToTheCapacityOfTheProcessor() {
    Measurement half = take(memory(1), SLOW, new Load.Open(500), 1);
    Measurement beyond = take(memory(1), SLOW, new Load.Open(1_200), 1);

    assertEquals(500, half.throughput(), 25);
    assertEquals(0.5, half.busiest().share(), 0.03);
    assertFalse(half.saturated());
    assertEquals(1_000, beyond.throughput(), 50);
    assertEquals(Usage.Resource.PROCESSOR, beyond.busiest().resource());
    assertTrue(beyond.saturated());
  }

  @Test
  void eachClosedClientHasOneRequestInFlight() {
    Measurement run = take(memory(1), Costs.free(REGIONS), new Load.Closed(3), 1);

    assertEquals(2, run.regions().get("a").p99(), 0.01);
    assertEquals(40, run.regions().get("b").p50(), 0.01);
    assertEquals(2, run.writes().p50(), 0.01);
    assertEquals(3 / 0.002 + 3 / 0.040, run.throughput(), 30);
  }

  @Test
  void theSeedDeterminesEveryFigure() {
    Measurement first = take(memory(1), SLOW, new Load.Closed(2), 1);

    assertEquals(first, take(memory(1), SLOW, new Load.Closed(2), 1));
    assertNotEquals(first, take(memory(1), SLOW, new Load.Closed(2), 2));
  }

  @Test
  void theOutageIsTheTimeWithoutWrites() {
    Load.Arrivals load = new Load.Open(500);
    TimedFault pause = new TimedFault(FaultKind.PAUSE, List.of(0), ofSeconds(1), ofMillis(1_700));
    TimedFault crash = new TimedFault(FaultKind.CRASH, List.of(0), ofSeconds(1), Duration.ZERO);

    Measurement paused = take(memory(1), Costs.free(REGIONS), load, 1, pause);
    Measurement crashed = take(memory(1), Costs.free(REGIONS), load, 1, crash);

    assertEquals(700, paused.outageMillis(), 25);
    assertTrue(paused.recovered());
    assertEquals(2_000, crashed.outageMillis(), 25);
    assertEquals(2 / 3.0, crashed.failed(), 0.05);
    assertFalse(crashed.recovered());
  }

  @Test
  void aRequestInFlightAtTheEndFailsOnlyIfItIsNeverAnswered() {
    Load.Arrivals open = new Load.Open(200);
    TimedFault lasting = new TimedFault(FaultKind.PAUSE, List.of(0), ofSeconds(1), Duration.ZERO);
    TimedFault passing = new TimedFault(FaultKind.PAUSE, List.of(0), ofSeconds(1), ofSeconds(4));

    assertEquals(2 / 3.0, take(memory(1), SLOW, open, 1, lasting).failed(), 0.05);
    assertTrue(take(memory(1), SLOW, new Load.Closed(1), 1, lasting).failed() > 0);
    assertEquals(0, take(memory(1), SLOW, open, 1, passing).failed());
  }

  @Test
  void aGapBetweenRareRequestsIsNoOngoingOutage() {
    Load.Arrivals rare = new Load.Open(3);
    TimedFault brief = new TimedFault(FaultKind.PAUSE, List.of(0), ofSeconds(1), ofMillis(1_001));
    TimedFault lasting = new TimedFault(FaultKind.PAUSE, List.of(0), ofSeconds(1), Duration.ZERO);

    for (long seed = 1; seed <= 10; seed++) {
      assertTrue(take(memory(1), SLOW, rare, seed, brief).recovered(), "seed " + seed);
    }
    assertFalse(take(memory(1), SLOW, rare, 1, lasting).recovered());
  }

  @Test
  void theStoreElectsAnotherLeaderWithinItsTimeouts() {
    Experiment store = new Experiment(3, Map.of("election-timeout", "300ms"));
    store.store();
    TimedFault loss =
        new TimedFault(FaultKind.POWER_LOSS, List.of(0), ofMillis(500), Duration.ZERO);

    Measurement run = take(store, Costs.of(REGIONS), new Load.Open(100), 1, loss);

    assertTrue(
        run.recovered() && run.outageMillis() > 300 && run.outageMillis() < 1_500, run::toString);
  }

  @Test
  void aFastWrongProtocolHasNoFigures() {
    AssertionError failed =
        assertThrows(AssertionError.class, () -> take(memory(2), SLOW, new Load.Closed(1), 1));

    assertTrue(failed.getMessage().contains("is not linearizable"), failed::getMessage);
  }

  @Test
  void aProgramPaysForItsConnectionAndItsRequest() {
    Experiment program = new Experiment(2, Map.of());
    program.processes(
        () -> {
          Simulated.machine("n1").start(Server.class).awaitPort(7000);
          Simulated.machine("n2").start(Server.class);
        },
        (_, request) -> {
          try (Socket socket = new Socket(Simulated.machine("n1").address(), 7000)) {
            ByteBuffer bytes = ByteBuffer.allocate(16).putLong(request.key());
            socket.getOutputStream().write(bytes.putLong(request.value()).array());
            return new DataInputStream(socket.getInputStream()).readLong();
          }
        });
    Load load = new Load(new Load.Closed(1), List.of(1), 0.5, 1, 0, 10, Duration.ZERO, List.of());

    Measurement run =
        Measurement.take(
            program, new Measurement.Setup(Costs.free(REGIONS), List.of(0, 1), load), 1, _ -> {});

    assertEquals(2 + 40 + 40, run.latency().p50(), 1);
  }

  @Test
  void requestsHaveTheShareOfReadsAndTheSkew() {
    Requests requests = new Requests(0.9, 3, 1, Choices.seeded(1, "load"));

    List<Request> drawn = Stream.generate(requests::next).limit(11_000).toList();

    assertEquals(9_900, (double) drawn.stream().filter(Request::isRead).count(), 150.0);
    assertEquals(6_000, (double) drawn.stream().filter(each -> each.key() == 0).count(), 200.0);
    assertEquals(2_000, (double) drawn.stream().filter(each -> each.key() == 2).count(), 200.0);
  }
}
