package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.FailureDetector;
import dev.dcore.kernel.cluster.FailureDetector.Observation;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.internal.membership.swim.SwimMessage;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that a service can replace the failure detector and the gossip policy.
@Tag("soak")
final class ReplacedPartsTest {
  private record Detector(Predicate<Observation> accuses, Predicate<Observation> convicts)
      implements FailureDetector {
    @Override
    public boolean suspects(Observation member) {
      return accuses.test(member);
    }

    @Override
    public boolean declaresDead(Observation suspect) {
      return convicts.test(suspect);
    }
  }

  private static SimulatedCluster start(long seed, Consumer<Host> replace) {
    return SimulatedCluster.start(
        seed,
        5,
        host -> {
          replace.accept(host);
          return new Service() {};
        });
  }

  /// Returns the states in which the other nodes see the last one.
  private static List<MemberState> verdicts(SimulatedCluster cluster) {
    return cluster.nodes().subList(0, 4).stream()
        .flatMap(node -> node.members().stream())
        .filter(member -> member.name().equals("n5"))
        .map(Member::state)
        .distinct()
        .toList();
  }

  @Seeds(3)
  void theDetectorDecidesWhenASuspectIsDead(long seed) {
    FailureDetector patient =
        new Detector(Observation::probeFailed, it -> it.suspectedNanos() > 30_000_000_000L);
    SimulatedCluster cluster = start(seed, host -> host.failureDetector(patient));
    cluster.nodes().getLast().losePower();

    cluster.runFor(Duration.ofSeconds(29));
    assertEquals(List.of(MemberState.SUSPECT), verdicts(cluster));
    cluster.runFor(Duration.ofSeconds(15));
    assertEquals(List.of(MemberState.DEAD), verdicts(cluster));
  }

  @Test
  void aFailedProbeIsNoSuspicionUnlessTheDetectorSaysSo() {
    SimulatedCluster cluster =
        start(1, host -> host.failureDetector(new Detector(_ -> false, _ -> true)));
    cluster.nodes().getLast().losePower();

    cluster.runFor(Duration.ofMinutes(1));

    assertEquals(List.of(MemberState.ALIVE), verdicts(cluster));
  }

  @Test
  void aHastyDetectorCausesNoStormOfRefutations() {
    List<Long> incarnations = new ArrayList<>();
    FailureDetector hasty =
        new Detector(
            it -> it.member().name().equals("n5") && incarnations.add(it.member().incarnation()),
            _ -> true);
    SimulatedCluster cluster = start(1, host -> host.failureDetector(hasty));

    cluster.runFor(Duration.ofSeconds(15));

    long refutations = incarnations.stream().distinct().count();
    assertTrue(refutations > 10 && refutations < 30, refutations + " in 20 seconds");
  }

  @Seeds(3)
  void aPolicyThatCopiesTheDefaultsTargetsGivesTheSameRun(long seed) {
    GossipPolicy copy = round -> List.copyOf(GossipPolicy.RANDOM.targets(round));

    assertEquals(hash(start(seed, _ -> {})), hash(start(seed, host -> host.gossipPolicy(copy))));
  }

  @Test
  void gossipGoesOnlyWhereThePolicySendsIt() {
    GossipPolicy hub =
        round -> round.peers().stream().filter(it -> it.name().equals("n2")).toList();
    SimulatedCluster cluster = start(1, host -> host.gossipPolicy(hub));
    Set<Integer> receivers = new TreeSet<>();
    cluster.simulation().network().tap(new GossipTap(receivers));

    cluster.nodes().getLast().losePower();
    cluster.runFor(Duration.ofSeconds(20));

    assertEquals(Set.of(1), receivers);
    assertEquals(List.of(MemberState.DEAD), verdicts(cluster));
  }

  private record GossipTap(Set<Integer> receivers) implements NetworkTap {
    @Override
    public void datagramPasses(int from, int to, byte[] bytes, long arrivesNanos) {
      try {
        Frame frame = Frame.ofDatagram(bytes);
        if (SwimMessages.TABLE.knows(frame.type())
            && SwimMessages.TABLE.decode(frame.type(), frame.body())
                instanceof SwimMessage.Gossip) {
          receivers.add(to);
        }
      } catch (MalformedFrame e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void streamFramePassed(
        int from, int to, byte[] frame, long sentNanos, long arrivedNanos) {}
  }

  private static String hash(SimulatedCluster cluster) {
    cluster.runWithFaults(Duration.ofSeconds(30));
    return cluster.simulation().traceHash();
  }

  @Test
  void aPartThatMisbehavesIsNamed() {
    String test = ReplacedPartsTest.class.getName();
    FailureDetector broken = new Detector(_ -> List.<Boolean>of().getFirst(), _ -> true);

    assertStops(
        "the failure detector " + test + "$Detector failed", host -> host.failureDetector(broken));
    assertStops("the gossip policy of " + test + " failed", host -> host.gossipPolicy(_ -> null));
    assertStops("which is not among the peers", host -> host.gossipPolicy(_ -> host.members()));
    assertStops(
        "the node already has the failure detector",
        host -> List.of(1, 2).forEach(_ -> host.failureDetector(FailureDetector.SWIM)));
  }

  private static void assertStops(String message, Consumer<Host> replace) {
    RuntimeException thrown = assertThrows(RuntimeException.class, () -> start(1, replace));
    assertTrue(String.valueOf(thrown.getMessage()).contains(message), thrown::toString);
  }
}
