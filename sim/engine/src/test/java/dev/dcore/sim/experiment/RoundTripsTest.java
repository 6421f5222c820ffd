package dev.dcore.sim.experiment;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.costs.Costs;
import dev.dcore.sim.costs.Regions;
import dev.dcore.sim.costs.Usage.Resource;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares simulated latencies with the round trips and syncs that each protocol needs.
class RoundTripsTest {
  /// A client is 2 ms from the node of its own region.
  private static final Regions REGIONS =
      Regions.parse(
          """
           ,a  ,b  ,c  ,d  ,e
          a,2
          b,10 ,2
          c,20 ,26 ,2
          d,130,120,140,2
          e,150,160,110,80 ,2
          """);

  private static final Costs COSTS = Costs.of(REGIONS).withSync(Duration.ofMillis(5));
  private static final Load.Arrivals ONE_CLIENT = new Load.Closed(1);

  /// The leader is in region a. For a majority it needs b's answer with three voters, and c's with
  /// five. A write also waits for the follower's sync, which overlaps with the leader's own.
  @ParameterizedTest
  @CsvSource({
    // voters, client region, round trip to the leader, round trip from the leader to a majority
    "3, a, 0, 10",
    "3, b, 10, 10",
    "3, c, 20, 10",
    "5, a, 0, 20",
    "5, e, 150, 20"
  })
  void theStoreNeedsOneRoundTripToTheLeaderAndOneToAMajority(
      int voters, String region, double toLeader, double toMajority) {
    Experiment store = new Experiment(voters, Map.of());
    store.store();

    assertMillis(2 + toLeader + toMajority + 5, take(store, COSTS, ONE_CLIENT, region, 0));
    assertMillis(2 + toLeader + toMajority, take(store, COSTS, ONE_CLIENT, region, 1));
  }

  /// Passes each request once around all nodes, and stores nothing.
  static final class Ring implements Service {
    record Lap(int hops) implements Question<Long> {}

    private final Deque<Consumer<Long>> waiting = new ArrayDeque<>();
    private Consumer<Lap> pass = _ -> {};

    Ring(Host host, Carrier carrier) {
      var channel = host.channel(Lap.class, carrier, (_, lap) -> onLap(lap));
      pass = lap -> channel.send(new NodeId(0, (3 - lap.hops + 1) % 3 + 1), new Lap(lap.hops - 1));
      host.answer(
          Lap.class,
          (lap, reply) -> {
            waiting.add(reply);
            pass.accept(lap);
          });
    }

    private void onLap(Lap lap) {
      if (lap.hops == 0) {
        waiting.remove().accept(0L);
      } else {
        pass.accept(lap);
      }
    }
  }

  private static Experiment ring(Carrier carrier) {
    Experiment ring = new Experiment(3, Map.of());
    ring.service(host -> new Ring(host, carrier), _ -> new Ring.Lap(3));
    return ring;
  }

  @Test
  void eachMessageOfAServiceTakesHalfARoundTrip() {
    for (Carrier carrier : List.of(Carrier.DATAGRAM, Carrier.STREAM)) {
      assertMillis(2 + (10 + 26 + 20) / 2, take(ring(carrier), COSTS, ONE_CLIENT, "a", 0));
    }
  }

  /// A lap takes five messages, including the client's. A lost one is retransmitted after 200 ms.
  @Test
  void aLostMessageOfAStreamCostsARetransmission() {
    Costs lossy = COSTS.withRegions(REGIONS.withLoss(0.01));
    var latency = take(ring(Carrier.STREAM), lossy, ONE_CLIENT, "a", 0, 300).latency();

    assertEquals(30, latency.p50(), 0.6);
    assertEquals(30 + 200, latency.p99(), 4);
  }

  /// The first node receives a request and a lap, and sends a lap and an answer.
  @Test
  void aNodeSaturatesWhenItsMessagesTakeAllOfItsProcessor() {
    Costs slow = COSTS.withMessage(Duration.ofMillis(1));
    Measurement measured = take(ring(Carrier.STREAM), slow, new Load.Closed(200), "a", 0);

    assertEquals(1_000 / 4.0, measured.throughput(), 15);
    assertEquals(0, measured.busiest().machine());
    assertEquals(Resource.PROCESSOR, measured.busiest().resource());
    assertTrue(measured.busiest().share() > 0.95, measured.toString());
  }

  /// Reads one byte from each connection and syncs it to a file before answering.
  public static final class Server {
    private Server() {}

    public static void main(String[] arguments) throws IOException {
      try (var port = new ServerSocket(80);
          var file = FileChannel.open(Path.of("log"), CREATE, WRITE)) {
        while (true) {
          try (Socket socket = port.accept()) {
            file.write(ByteBuffer.wrap(socket.getInputStream().readNBytes(1)));
            file.force(false);
            socket.getOutputStream().write(1);
          }
        }
      }
    }
  }

  /// One round trip opens the connection and another carries the request. Six messages cost
  /// processor time: the server and the client's node each receive and send a byte, and that node
  /// also handles the client's request and answer.
  @Test
  void aProcessPaysForItsSocketsAndFiles() {
    Experiment processes = new Experiment(2, Map.of());
    processes.processes(
        () -> {
          Simulated.machine("n1").start(Server.class).awaitPort(80);
          Simulated.machine("n2").start(Server.class).awaitPort(80);
        },
        (_, _) -> {
          try (var socket = new Socket(InetAddress.getAllByName("n1")[0], 80)) {
            socket.getOutputStream().write(1);
            return socket.getInputStream().read();
          }
        });
    Costs slow = COSTS.withMessage(Duration.ofMillis(2));

    assertMillis(2 + 2 * 10 + 5 + 6 * 2, take(processes, slow, ONE_CLIENT, "b", 0));
  }

  private static void assertMillis(double expected, Measurement measured) {
    assertEquals(0, measured.failed());
    assertEquals(expected, measured.latency().mean(), 0.02 * expected);
  }

  private static Measurement take(
      Experiment experiment, Costs costs, Load.Arrivals arrivals, String region, double reads) {
    return take(experiment, costs, arrivals, region, reads, 20);
  }

  private static Measurement take(
      Experiment experiment,
      Costs costs,
      Load.Arrivals arrivals,
      String region,
      double reads,
      int operations) {
    List<Integer> clients = List.of(REGIONS.find(region));
    Load load = new Load(arrivals, clients, reads, 1_000, 0, operations, Duration.ZERO, List.of());
    List<Integer> placement = IntStream.range(0, experiment.nodes()).boxed().toList();
    return Measurement.take(experiment, new Measurement.Setup(costs, placement, load), 1, _ -> {});
  }
}
