package dev.dcore.kernel.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.swim.DecodedClaim;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.wire.Seals;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.transport.Address;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FrameRouterTest {
  private static final Address ADDRESS = new Address("node", 1);

  private static final Transport SILENT =
      new Transport() {
        @Override
        public void sendDatagram(Address to, byte[] frame) {}

        @Override
        public void sendStream(Address to, long ticket, byte[] frame) {}

        @Override
        public void consumed(long inboundStream, int bytes) {}
      };

  /// A reply is matched by address and request number. If numbers repeated, a node could accept a
  /// reply meant for its predecessor at that address.
  @Test
  void nodesThatFollowEachOtherAtAnAddressNumberTheirRequestsDifferently() {
    Set<Long> numbers = new HashSet<>();
    Random draws = new Random(1);
    for (int copy = 1; copy <= 10; copy++) {
      for (int boot = 1; boot <= 10; boot++) {
        FrameRouter router = wire(SILENT);
        router.setIdentity(new NodeIdentity(new NodeId(1, 1), boot), draws.nextLong());
        for (int i = 0; i < 100; i++) {
          numbers.add(router.nextRequest());
        }
      }
    }

    assertEquals(10 * 10 * 100, numbers.size());
  }

  static FrameRouter wire(Transport transport) {
    Swim.Settings settings = new Swim.Settings("node", ADDRESS, Metadata.EMPTY, List.of());
    Choices choices = Choices.seeded(1, "wire");
    Swim swim = new Swim(SwimConfig.DEFAULT, settings, choices, DecodedClaim.Decoder.UNSHARED);
    ClusterIdGuard clusterIdGuard =
        new ClusterIdGuard(swim, () -> 0, (_, _) -> {}, (_, _) -> {}, _ -> {});
    return new FrameRouter(
        "cluster", ADDRESS, transport, Seals.none(), clusterIdGuard, (_, _) -> {});
  }
}
