package dev.dcore.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.internal.dns.DnsZone.Entry;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Awaited;
import dev.dcore.node.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ClusterZoneTest {
  @Test
  void aServiceHasItsStandardNamesAndTheirParentsExist() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      Address address = new Address("127.0.0.1", 8080);
      var _ =
          cluster
              .node(1)
              .services()
              .register("web", address, List.of("v1.2"), "", Duration.ofSeconds(1));
      ClusterZone zone = new ClusterZone(cluster.node(1));
      Optional<List<Entry>> web =
          Awaited.value(
              () -> zone.find("web.service"), found -> !found.orElse(List.of()).isEmpty());

      for (String same : List.of("_web._tcp", "_web._udp", "v1.2.web")) {
        assertEquals(web, zone.find(same + ".service"), same);
      }
      for (String parent : List.of("_tcp", "2.web")) {
        assertEquals(Optional.of(List.of()), zone.find(parent + ".service"), parent);
      }
      for (String none : List.of("_db._tcp", "3.web", "_web.tcp")) {
        assertEquals(Optional.empty(), zone.find(none + ".service"), none);
      }
    }
  }
}
