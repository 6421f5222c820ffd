package dev.dcore.kernel.internal.membership.swim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks that a node echoes a member's stored claim back to that member if the claim may have come
/// from a copy of the member's data directory.
class ClaimsOfCopiesTest {
  private static final Address KNOWN = new Address("host", 2);
  private static final Address OTHER = new Address("host", 3);
  private static final Claim HELD = Claims.of(2, Incarnation.ofBoot(1), false);

  private final Swim swim =
      new Swim(
          SwimConfig.DEFAULT,
          new Swim.Settings("n1", new Address("host", 1), Metadata.EMPTY, List.of()),
          Choices.seeded(1, "n1"),
          DecodedClaim.Decoder.UNSHARED);

  @BeforeEach
  void admit() {
    NodeIdentity identity = new NodeIdentity(Claims.id(1), 1);
    swim.step(0, new SwimInput.Start(identity, MembersSnapshot.EMPTY, false), _ -> {});
    var _ = welcomeFor(HELD);
  }

  @Test
  void pingsFromAnotherAddressGetARateLimitedEchoAndNoGossip() {
    Rumors held = new Rumors(List.of(HELD), List.of(), List.of());

    assertEquals(held, ackedToOther(1));
    assertEquals(Rumors.NONE, ackedToOther(1));
    assertEquals(Rumors.NONE, ackedToOther(2));
    assertEquals(held, ackedToOther(60));
  }

  @Test
  void aWelcomeContainsAnotherClaimOfEqualIncarnation() {
    Profile draining = new Profile("n2", KNOWN, Metadata.EMPTY, true, ProtocolRange.OURS);

    assertFalse(welcomeFor(HELD).contains(HELD));
    assertTrue(
        welcomeFor(Claims.claim(HELD.id(), HELD.incarnation(), false, draining)).contains(HELD));
  }

  private Rumors ackedToOther(long second) {
    var ping = new SwimMessage.Ping(1, Pings.shortened(Claims.id(1)), 0, 0, 0, Rumors.NONE);
    return reply(second, OTHER, ping, SwimMessage.Ack.class).rumors();
  }

  private List<Claim> welcomeFor(Claim joiner) {
    return reply(0, KNOWN, new SwimMessage.Join(joiner, true), SwimMessage.Welcome.class)
        .entries()
        .stream()
        .map(SwimMessage.StateEntry::claim)
        .toList();
  }

  private <M> M reply(long second, Address from, SwimMessage message, Class<M> type) {
    List<SwimMessage> sent = new ArrayList<>();
    swim.step(
        Duration.ofSeconds(second).toNanos(),
        new SwimInput.Received(HELD.id(), 1, from, message),
        effect -> {
          switch (effect) {
            case SwimEffect.SendDatagram datagram -> sent.add(datagram.message());
            case SwimEffect.SendStream stream -> sent.add(stream.message());
            default -> {}
          }
        });
    return sent.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }
}
