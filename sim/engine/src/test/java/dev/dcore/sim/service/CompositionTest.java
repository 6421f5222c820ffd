package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.junit.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that protocols share a node, and build on each other.
@Tag("soak")
final class CompositionTest {
  /// Sends a value of its own to every member, once a second.
  abstract static class Talker<M> implements Service {
    final Host host;
    final Set<String> heard = new TreeSet<>();
    private final Channel<M> channel;
    private final M message;

    Talker(Host host, Class<M> type, Carrier carrier, M message) {
      this.host = host;
      this.message = message;
      channel = host.channel(type, carrier, (_, received) -> heard.add(received.toString()));
    }

    @Override
    public void start(NodeIdentity self) {
      host.every(
          Duration.ofSeconds(1),
          () -> host.members().stream().skip(1).forEach(peer -> channel.send(peer.id(), message)));
    }
  }

  record Beat(long number) {}

  record Vote(long term) {}

  static final class Detector extends Talker<Beat> {
    Detector(Host host, long number) {
      super(host, Beat.class, Carrier.DATAGRAM, new Beat(number));
    }
  }

  static final class Election extends Talker<Vote> {
    final Detector detector;

    Election(Host host) {
      super(host, Vote.class, Carrier.STREAM, new Vote(7));
      detector = host.use(inner -> new Detector(inner, 3));
    }
  }

  private static SimulatedCluster start(Trial trial) {
    return trial.start(host -> new Detector(host, 1), host -> new Detector(host, 2), Election::new);
  }

  private static List<String> heard(SimulatedCluster cluster) {
    return cluster.services(Talker.class).stream()
        .map(it -> it.heard.toString())
        .distinct()
        .toList();
  }

  private static final List<String> OWN =
      List.of("[Beat[number=1]]", "[Beat[number=2]]", "[Beat[number=3]]", "[Vote[term=7]]");

  @Seeds(5)
  void eachProtocolHearsOnlyItsOwnMessages(long seed) {
    SimulatedCluster cluster = start(new Trial(seed, 3));
    cluster.runWithFaults(Duration.ofSeconds(10));

    cluster.eventually("all have heard", Duration.ofMinutes(1), () -> heard(cluster).equals(OWN));
  }

  @Test
  void theModelCheckerKeepsThemApartToo() {
    ModelCheck.run(
            Bounds.DEFAULT.withNodes(2).withTimers(0),
            trial -> {
              SimulatedCluster cluster = start(trial);
              cluster.always(
                  "none hears another",
                  () ->
                      heard(cluster).stream().allMatch(it -> it.equals("[]") || OWN.contains(it)));
              cluster.sometimes("all have heard", () -> heard(cluster).equals(OWN));
            })
        .assertPassed();
  }

  @Test
  void aNodeWithoutALaterProtocolDropsItsMessages() {
    SimulatedCluster cluster =
        SimulatedCluster.start(
            1,
            2,
            host -> new Detector(host, 1),
            host -> host.name().equals("n1") ? new Election(host) : new Service() {});

    assertEquals(List.of("[Beat[number=1]]", "[]"), heard(cluster));
  }

  @Test
  void aServiceCannotUseAnotherAfterItsStart() {
    Service.Factory late =
        host ->
            new Service() {
              @Override
              public void start(NodeIdentity self) {
                Election _ = host.use(Election::new);
              }
            };

    assertEquals(
        "a service must use another service in its constructor",
        assertThrows(IllegalArgumentException.class, () -> SimulatedCluster.start(1, 1, late))
            .getMessage());
  }
}
