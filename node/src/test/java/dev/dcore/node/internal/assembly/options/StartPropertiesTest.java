package dev.dcore.node.internal.assembly.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.transport.Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartPropertiesTest {
  private static final String DIRECTORY = "data-directory";

  private static StartProperties of(String name, String value) {
    return new StartProperties(Map.of(name, value));
  }

  @Test
  void pathsMeanWhatTheyWouldInAShellOrInSpring() {
    Path home = Path.of(System.getProperty("user.home"), "data");
    assertEquals(home, of(DIRECTORY, "~/data").path(DIRECTORY));
    for (String typed : List.of("\"/a b\"", " '/a b' ", "file:/a b", "file:///a%20b")) {
      assertEquals(Path.of("/a b"), of(DIRECTORY, typed).path(DIRECTORY), typed);
    }
    assertEquals(Path.of("./a"), of(DIRECTORY, "file:./a").path(DIRECTORY));
    assertNull(of(DIRECTORY, "\"\"").path(DIRECTORY));
  }

  @Test
  void aDirectoryThatWasTakenLiterallyStaysInUse(@TempDir Path scratch) throws Exception {
    Path literal = scratch.resolve("${VOLUME}");
    StartProperties properties = of(DIRECTORY, literal.toString());
    assertThrows(Misconfigured.class, () -> properties.path(DIRECTORY));

    Files.createDirectory(literal);

    assertEquals(literal, properties.path(DIRECTORY));
  }

  @Test
  void temporaryIsAFlagOrATimeWithAUnit() {
    assertEquals(Optional.of(Duration.ofHours(1)), StartProperties.temporary(" TRUE "));
    assertEquals(Optional.of(Duration.ofMinutes(10)), StartProperties.temporary("10m"));
    assertEquals(Optional.empty(), StartProperties.temporary("off"));
    for (String typed : List.of("0", "1", "30", "0s", "25h", "soon")) {
      assertThrows(IllegalArgumentException.class, () -> StartProperties.temporary(typed), typed);
    }
  }

  @Test
  void listsHaveAnySeparatorAndQuotes() {
    for (String typed : List.of("a:1,b:2,", "\"a:1, b:2\"", "'a:1','b:2'", "a:1 b:2", "a:1;b:2")) {
      assertEquals(List.of("a:1", "b:2"), of("seeds", typed).addresses("seeds"), typed);
    }
  }

  @Test
  void tagsAreAMapOrAList() {
    Map.of("tags.zone", "a", "tags", "zone=a", "tags.0", "zone=a", "tags.0.zone", "a")
        .forEach((name, value) -> assertEquals(Map.of("zone", "a"), of(name, value).tags(), name));
    assertThrows(Misconfigured.class, () -> of("tags.0", "ssd").tags());
  }

  @Test
  void durationsHaveTheFormsOfTheCommandsAndOfSpring() {
    for (String typed : List.of("1m30s", "1.5m", "90 s", "PT90S", "90000")) {
      assertEquals(Duration.ofSeconds(90), StartProperties.duration(typed), typed);
    }
    assertThrows(IllegalArgumentException.class, () -> StartProperties.duration("soon"));
  }

  @Test
  void theVariablesOfAnAgentFillInPropertiesThatAreNotSet() {
    Map<String, String> variables = Map.of("DCORE_JOIN", "a:1", "DCORE_STATE", "rocksdb");

    StartProperties filled = AgentVariables.fill(of("storage-engine", "memory"), variables::get);

    assertEquals(List.of("a:1"), filled.addresses("seeds"));
    assertEquals("memory", filled.text("storage-engine"));
  }

  @Test
  void theVariableDoesNotMoveAMemberAwayFromItsData(@TempDir Path volume) throws Exception {
    String name = UUID.randomUUID().toString();
    Map<String, String> variables = Map.of("DCORE_DATA_DIR", volume.toString());
    assertEquals(volume, AgentVariables.fill(of("name", name), variables::get).path(DIRECTORY));

    Path earlier = Files.createDirectories(MemberStart.DIRECTORIES.resolve(name));
    try {
      assertNull(AgentVariables.fill(of("name", name), variables::get).path(DIRECTORY));
    } finally {
      PrivateFiles.deleteTree(earlier);
    }
  }

  @Test
  void aLabelThatDiffersFromTheDefaultOnlyInCaseIsKept() {
    assertEquals("Dcore", of("cluster", "Dcore").options().text(NodeOption.CLUSTER));
  }

  @Test
  void onANetworkAMemberListensWhereItReachesTheSeeds() {
    List<Address> seeds = List.of(Address.parse("192.0.2.1:7000"), Address.parse("192.0.2.2:7001"));
    assertEquals(
        List.of("192.0.2.2:7001"),
        ThisMachine.listenAddresses(seeds, _ -> InetAddress.ofLiteral("192.0.2.2")));
    assertEquals(
        List.of("192.0.2.9:7000"),
        ThisMachine.listenAddresses(seeds, _ -> InetAddress.ofLiteral("192.0.2.9")));
  }
}
