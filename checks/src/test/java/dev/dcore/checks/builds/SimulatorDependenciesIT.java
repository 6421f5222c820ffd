package dev.dcore.checks.builds;

import static dev.dcore.checks.builds.Projects.forTests;
import static dev.dcore.checks.builds.Projects.library;
import static dev.dcore.checks.builds.Projects.ours;
import static java.util.Comparator.comparing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `dcore-sim-core` and `dcore-postgres-core` add the simulator to a build, and nothing else.
@Tag("slow")
@Tag("soak")
class SimulatorDependenciesIT {
  private static Projects projects;

  @BeforeAll
  static void resolve(@TempDir Path scratch) throws Exception {
    projects = new Projects(scratch);
    addInEachOrder("plain", "", "");
    addInEachOrder("vertx", "", library("io.vertx:vertx-web:4.5.14"));
    addInEachOrder("grpc", "", library("io.grpc:grpc-netty:1.70.0"));
    addInEachOrder("curator", "", library("org.apache.curator:curator-recipes:5.9.0"));
    addInEachOrder("s3", "", Projects.S3);
    addInEachOrder("boot", Projects.BOOT_PARENT, Projects.WEBFLUX);
    addInEachOrder("node", "", ours("node"));
    addInEachOrder("client", "", ours("client"));
    // A node that comes through a company's own libraries is farther away than the simulator.
    String distant = ours("node");
    for (String layer : List.of("base", "common", "platform", "service")) {
      projects.add(layer, "<packaging>pom</packaging>", distant);
      distant = library("com.example:" + layer + ":1").replace("<ver", "<type>pom</type><ver");
    }
    addInEachOrder("distant", "", distant);
    projects.resolve("runtime");
    projects.resolve("test");
  }

  private static void addInEachOrder(String name, String parent, String own) throws IOException {
    String simulator = forTests(ours("sim-core") + ours("postgres-core"));
    projects.add(name, parent, own);
    projects.add(name + "-first", parent, simulator + own);
    projects.add(name + "-last", parent, own + simulator);
  }

  @ParameterizedTest
  @ValueSource(strings = {"vertx", "grpc", "curator", "s3", "boot", "node", "client", "distant"})
  void theProductionClassPathStaysTheSame(String name) throws IOException {
    List<Path> without = production(name);

    assertTrue(without.size() > 5, without::toString);
    assertEquals(without, production(name + "-first"));
    assertEquals(without, production(name + "-last"));
  }

  /// Puts the kernel first, since Maven lists it after whichever dependency is nearest to it.
  private static List<Path> production(String name) throws IOException {
    return projects.jars(name, "runtime").stream()
        .sorted(comparing(jar -> !jar.getFileName().toString().startsWith("dcore-kernel")))
        .toList();
  }

  @Test
  void testsGetOnlyTheSimulatorAndTheKernel() throws IOException {
    List<Path> jars = projects.jars("plain-last", "test");

    assertEquals(
        List.of("dcore-kernel", "dcore-postgres", "dcore-postgres-core", "dcore-sim-core"),
        jars.stream()
            .map(jar -> jar.getFileName().toString().replaceAll("-[0-9].*", ""))
            .sorted()
            .toList());
  }

  static List<String> simulatedProjects() {
    return Soak.ON
        ? List.of("plain", "vertx", "grpc", "curator", "s3", "boot")
        : List.of("plain", "boot");
  }

  @ParameterizedTest
  @MethodSource("simulatedProjects")
  void aSimulationFindsALostWrite(String name) throws Exception {
    String said = projects.run(name + "-last", "LostWrite");

    assertTrue(said.contains("an acknowledged write is lost"), said);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node-first", "node-last"})
  void aLocalClusterIsSimulatedBesideTheNode(String name) throws Exception {
    String said = projects.run(name, "Cluster");

    assertTrue(said.contains("read hello"), said);
  }
}
