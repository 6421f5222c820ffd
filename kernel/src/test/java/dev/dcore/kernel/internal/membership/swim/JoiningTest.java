package dev.dcore.kernel.internal.membership.swim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests a joining node's requests, progress messages and first probes.
class JoiningTest {
  private static final Address OWN = new Address("::1", 7000);
  private static final Address SEED = new Address("127.0.0.1", 7001);

  private final List<SwimEffect> effects = new ArrayList<>();

  private Swim swim = withSeeds(List.of(SEED));

  private static Swim withSeeds(List<Address> seeds) {
    return new Swim(
        SwimConfig.DEFAULT,
        new Swim.Settings("n1", OWN, Metadata.EMPTY, seeds),
        Choices.seeded(1, "n1"),
        DecodedClaim.Decoder.UNSHARED);
  }

  private void step(long second, SwimInput input) {
    swim.step(Duration.ofSeconds(second).toNanos(), input, effects::add);
  }

  private void join(long seconds, SwimInput answer) {
    step(1, new SwimInput.Start(new NodeIdentity(Claims.id(1), 1), MembersSnapshot.EMPTY, false));
    for (long second = 2; second <= seconds; second++) {
      long deadline = Duration.ofSeconds(second).toNanos();
      step(second, new SwimInput.TimerFired(new SwimTimer.JoinRetry(), deadline));
      if (answer != null) {
        step(second, answer);
      }
    }
  }

  /// Returns when a running node sends join requests, after an operator has asked for one at 2 s.
  private List<Long> requestSeconds(SwimInput reply) {
    swim = withSeeds(List.of());
    step(1, new SwimInput.Start(new NodeIdentity(Claims.id(1), 1), MembersSnapshot.EMPTY, false));
    List<Long> sent = new ArrayList<>();
    SwimInput input = new SwimInput.Join(SEED);
    for (long second = 2; input != null && second < 600; ) {
      effects.clear();
      step(second, input);
      step(second, reply);
      long now = second;
      input = null;
      for (SwimEffect effect : effects) {
        if (effect.equals(
            new SwimEffect.Trace(new SwimTrace.ReconciliationSent(SEED, "join", 0)))) {
          sent.add(now);
        } else if (effect
            instanceof SwimEffect.SetTimer(SwimTimer.JoinRetry timer, long deadline)) {
          input = new SwimInput.TimerFired(timer, deadline);
          second = Duration.ofNanos(deadline).toSeconds();
        }
      }
    }
    return sent;
  }

  @Test
  void anOperatorsJoinIsRetriedForTenSeconds() {
    List<Long> sent = requestSeconds(new SwimInput.StreamClosed(SEED, "the handshake timed out"));

    assertTrue(sent.getLast() >= 10 && sent.getLast() < 12, sent::toString);
  }

  @Test
  void anUnansweredJoinEventuallyAcceptsNoWelcome() {
    var _ = requestSeconds(new SwimInput.StreamClosed(SEED, "connection refused"));

    assertFalse(swim.followsWelcome());
  }

  @Test
  void aRefusedJoinAcceptsNoWelcome() {
    SwimMessage refusal = new SwimMessage.JoinRefused(Optional.of(SEED), "no room", false);

    var _ = requestSeconds(new SwimInput.Received(Claims.id(2), 1, SEED, refusal));

    assertFalse(swim.followsWelcome());
  }

  @Test
  void anOperatorsJoinIsNotRetriedAfterARefusal() {
    SwimMessage refusal = new SwimMessage.JoinRefused(Optional.of(SEED), "no room", false);

    assertEquals(
        List.of(2L), requestSeconds(new SwimInput.Received(Claims.id(2), 1, SEED, refusal)));
  }

  @Test
  void anOperatorsJoinIsStillRetriedAfterAnotherMemberReplies() {
    Address elsewhere = new Address("127.0.0.1", 7002);
    Self other =
        Claims.self(
            new NodeIdentity(Claims.id(3), 1),
            new Profile("n3", elsewhere, Metadata.EMPTY, false, ProtocolRange.OURS));

    for (SwimMessage reply :
        List.of(
            new SwimMessage.Welcome(List.of(other.stateEntry())),
            new SwimMessage.JoinRefused(Optional.of(elsewhere), "no room", false))) {
      List<Long> sent = requestSeconds(new SwimInput.Received(other.id(), 1, elsewhere, reply));

      assertEquals(10, sent.size(), reply::toString);
    }
  }

  @Test
  void tcpPingWaitsOnlyIfTheNodeStallsSoonAfterAJoin() {
    assertEquals(1, timeoutsUntilTcpPing(1, 0));
    assertEquals(2, timeoutsUntilTcpPing(1, 100));
    assertEquals(1, timeoutsUntilTcpPing(11, 100));
  }

  /// Joins a cluster, and counts the timeouts of the probe that begins late in the given period.
  private int timeoutsUntilTcpPing(int period, long lateMillis) {
    swim = withSeeds(List.of(SEED));
    join(1, null);
    List<SwimMessage.StateEntry> members = new ArrayList<>();
    for (int i = 2; i <= 200; i++) {
      Profile profile = new Profile("n" + i, new Address("::1", 7000 + i), Metadata.EMPTY);
      members.add(Claims.self(new NodeIdentity(Claims.id(i), 1), profile).stateEntry());
    }
    step(1, new SwimInput.Received(Claims.id(2), 1, SEED, new SwimMessage.Welcome(members)));
    for (int second = 1; second <= period; second++) {
      effects.clear();
      long deadline = Duration.ofSeconds(second).minusMillis(lateMillis).toNanos();
      step(second, new SwimInput.TimerFired(new SwimTimer.ProbePeriod(), deadline));
    }
    int timeouts = 0;
    for (int i = 0; !(effects.get(i) instanceof SwimEffect.SendStream); i++) {
      if (effects.get(i) instanceof SwimEffect.SetTimer(SwimTimer.PingTimeout timer, long at)) {
        timeouts++;
        swim.step(at, new SwimInput.TimerFired(timer, at), effects::add);
      }
    }
    return timeouts;
  }

  private List<String> progress() {
    return effects.stream()
        .filter(SwimEffect.Trace.class::isInstance)
        .map(effect -> ((SwimEffect.Trace) effect).event())
        .filter(SwimTrace.JoinProgress.class::isInstance)
        .map(event -> ((SwimTrace.JoinProgress) event).outcome())
        .toList();
  }

  @Test
  void aSeedThatTakesRequestsAndIsSilentMayNotReachTheAdvertisedAddress() {
    join(20, null);

    assertEquals(1, progress().size(), progress()::toString);
    assertTrue(progress().getFirst().contains("can reach this node at [::1]:7000"));
  }

  @Test
  void theSameRefusalIsReportedOnce() {
    SwimMessage refusal = new SwimMessage.JoinRefused(Optional.of(SEED), "no room", false);

    join(20, new SwimInput.Received(Claims.id(2), 1, SEED, refusal));

    assertEquals(List.of("refused: no room"), progress());
  }

  @Test
  void aTakenNameIsRefusedWithTheAddressOfItsOwner() {
    step(1, new SwimInput.Start(new NodeIdentity(Claims.id(1), 1), MembersSnapshot.EMPTY, false));
    Claim namesake =
        Claims.self(
                new NodeIdentity(Claims.id(3), 1),
                new Profile("n1", SEED, Metadata.EMPTY, false, ProtocolRange.OURS))
            .claim();

    step(2, new SwimInput.Received(Claims.id(3), 1, SEED, new SwimMessage.Join(namesake, true)));

    assertEquals(
        List.of(
            "turned away: the name n1 belongs to another live member, at [::1]:7000: give this"
                + " node another name, or stop that one"),
        progress());
  }

  @Test
  void nodesThatRestartTogetherContactAMemberThatKeptRunningAtOnce() {
    Address running = new Address("127.0.0.1", 7002);
    Claim other =
        Claims.self(
                new NodeIdentity(Claims.id(2), 2),
                new Profile("n2", SEED, Metadata.EMPTY, false, ProtocolRange.OURS))
            .claim();
    var living =
        List.of(
            new MembersSnapshot.Living(other.id(), other.incarnation(), "n2", SEED),
            new MembersSnapshot.Living(Claims.id(3), other.incarnation(), "n3", running));
    var snapshot = new MembersSnapshot(living, List.of(), MembersSnapshot.EMPTY.own());
    step(1, new SwimInput.Start(new NodeIdentity(Claims.id(1), 2), snapshot, true));
    step(1, new SwimInput.Received(other.id(), 2, SEED, new SwimMessage.Join(other, false)));
    effects.clear();

    var entry = new SwimMessage.StateEntry(other, other.state(), NodeId.NONE);
    var welcome = new SwimMessage.Welcome(List.of(entry));
    step(1, new SwimInput.Received(other.id(), 2, SEED, welcome));

    assertEquals(
        List.of(running),
        effects.stream()
            .<Address>mapMulti(
                (effect, contacted) -> {
                  if (effect instanceof SwimEffect.Trace(SwimTrace.ReconciliationSent sent)) {
                    contacted.accept(sent.to());
                  }
                })
            .toList());
  }

  @Test
  void aNodeComesUpWhenAllThatItRemembersHaveJoinedThroughIt() {
    swim = withSeeds(List.of());
    Claim other =
        Claims.self(
                new NodeIdentity(Claims.id(2), 2),
                new Profile("n2", SEED, Metadata.EMPTY, false, ProtocolRange.OURS))
            .claim();
    var remembered = new MembersSnapshot.Living(other.id(), other.incarnation(), "n2", SEED);
    var snapshot = new MembersSnapshot(List.of(remembered), List.of(), MembersSnapshot.EMPTY.own());
    step(1, new SwimInput.Start(new NodeIdentity(Claims.id(1), 2), snapshot, true));
    step(2, new SwimInput.Received(other.id(), 2, SEED, new SwimMessage.Join(other, false)));
    step(
        3,
        new SwimInput.TimerFired(new SwimTimer.ReconnectRound(), Duration.ofSeconds(3).toNanos()));

    step(6, new SwimInput.TimerFired(new SwimTimer.JoinAlone(), Duration.ofSeconds(6).toNanos()));

    assertEquals(
        List.of(Phase.JOINING, Phase.UP),
        effects.stream()
            .filter(SwimEffect.PhaseChanged.class::isInstance)
            .map(effect -> ((SwimEffect.PhaseChanged) effect).phase())
            .toList());
  }
}
