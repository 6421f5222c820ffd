package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Node;
import dev.dcore.node.internal.security.ThisMachine;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineDefaultsTest {
  @Test
  void theNameOfTheCertificateComesBeforeTheHostName(@TempDir Path directory) throws Exception {
    assertEquals(ThisMachine.name().orElseThrow(), MachineDefaults.name(directory));

    Path own = directory.resolve(Credentials.DIRECTORY);
    Credentials.makeAuthority(own, "dcore");
    Credentials.issue(own, new Peer("dcore", "earlier", Node.identity(directory)), List.of(), own);

    assertEquals("earlier", MachineDefaults.name(directory));
  }

  @Test
  void anAgentAdvertisesTheOneSeedThatIsItself() {
    List<String> seeds = List.of("10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.2:7001");
    InetAddress first = InetAddress.ofLiteral("10.0.0.1");
    InetAddress second = InetAddress.ofLiteral("10.0.0.2");

    assertEquals(
        Optional.of("10.0.0.2:7000"), MachineDefaults.byAddress(seeds, 7000, List.of(second)));
    assertEquals(Optional.empty(), MachineDefaults.byAddress(seeds, 7001, List.of(first)));
    assertEquals(Optional.empty(), MachineDefaults.byAddress(seeds, 7000, List.of(first, second)));
  }

  @Test
  void aSeedWithTheHostNameIsThisAgent() {
    List<String> seeds = List.of("db1.example:7000", "db10.example:7000");

    assertEquals(Optional.of("db1.example:7000"), MachineDefaults.byName(seeds, 7000, "DB1"));
    assertEquals(Optional.empty(), MachineDefaults.byName(seeds, 7000, "db"));
  }
}
