package dev.dcore.checks.client;

import static dev.dcore.checks.builds.Projects.forTests;
import static dev.dcore.checks.builds.Projects.ours;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.builds.Projects;
import dev.dcore.checks.client.EveryHandle.Mail;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.node.Node;
import dev.dcore.testbed.process.Child;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class LightClientIT {
  private static final Set<String> LIGHT =
      Set.of(
          "cron-utils",
          "dcore-client",
          "dcore-node",
          "dcore-io",
          "dcore-kernel",
          "jackson-core",
          "jackson-jr-objects",
          "jspecify",
          "slf4j-api");

  @TempDir private Path scratch;

  @Test
  void everyHandleWorksOnTheJarsThatMavenResolves() throws Exception {
    Projects projects = new Projects(scratch);
    projects.add("client", ours("client"));
    projects.resolve("runtime");
    assertEquals(LIGHT, artifacts(projects.jars("client", "runtime")));

    String said = runEveryHandle(projects.classPath("client", "runtime"));

    assertEquals(
        """
        transaction: written
        watch: seen
        locks: 1
        configuration: 1
        service: 8080
        schedule: 0
        queue: Mail[to=ann]
        durable topic: Mail[to=ann]
        topic: Mail[to=ann]
        request: Mail[to=ann]
        members: n1
        crdt: 3
        aggregate: Optional.empty
        state machine: e
        stranger: UNAUTHENTICATED
        """
            + ("member: a member needs Netty 4.2, which dcore-client leaves out:"
                    + " depend on dev.dcore:dcore-node\n")
                .repeat(2),
        said.lines().map(line -> line + "\n").collect(Collectors.joining()));
  }

  private String runEveryHandle(String jars) throws Exception {
    Path home = scratch.resolve("n1");
    Path issuer = scratch.resolve("issuer");
    Credentials.makeAuthority(issuer, "dcore");
    Path program =
        Path.of(EveryHandle.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (Node node =
        Node.builder()
            .name("n1")
            .dataDirectory(home)
            .expect(1)
            .authorityDirectory(issuer)
            .stateMachine("echo", new Echo())
            .admin()
            .start()) {
      node.messages().on(Mail.class, (mail, _) -> mail);
      List<String> command =
          List.of(
              Child.ofJdk("java"),
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseSerialGC",
              "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
              "-Dslf4j.internal.verbosity=WARN",
              "-cp",
              program + File.pathSeparator + jars,
              EveryHandle.class.getName(),
              home.toString(),
              issuer.resolve("authority.pem").toString(),
              PATIENCE.toString());
      return Child.run(PATIENCE.multipliedBy(3), command, 1, "").out();
    }
  }

  /// The exclusions of `dcore-client` affect any later dependency that also pulls in `dcore-node`.
  @Test
  @Tag("soak")
  @Tag("soak-only")
  void anotherModuleKeepsItsLibrariesInEitherOrder() throws Exception {
    List<String> modules =
        List.of(
            "node",
            "sim",
            "etcd",
            "adapters",
            "spring-boot-starter",
            "vertx",
            "jackson",
            "postgres");
    Projects projects = new Projects(scratch);
    for (String module : modules) {
      String other = module.matches("sim|postgres") ? forTests(ours(module)) : ours(module);
      projects.add(module + "-alone", other);
      projects.add(module + "-first", other + ours("client"));
      projects.add(module + "-last", ours("client") + other);
    }

    projects.resolve("test");
    projects.resolve("runtime");

    for (String module : modules) {
      assertEquals(Set.of(), lost(projects, module, "first"), module);
      if (!module.equals("jackson")) {
        assertEquals(Set.of(), lost(projects, module, "last"), module);
      }
    }
    assertEquals(LIGHT, artifacts(projects.jars("sim-last", "runtime")));
    Set<String> jackson = artifacts(projects.jars("jackson-last", "runtime"));
    jackson.removeAll(LIGHT);
    assertEquals(Set.of("dcore-jackson", "jackson-annotations", "jackson-databind"), jackson);
  }

  private static Set<String> lost(Projects projects, String module, String order)
      throws IOException {
    Set<String> lost = artifacts(projects.jars(module + "-alone", "test"));
    lost.removeAll(artifacts(projects.jars(module + "-" + order, "test")));
    lost.remove("protobuf-java"); // Modules that use it declare it.
    return lost;
  }

  /// The names of a class path's jars, with their classifiers and without their versions.
  private static Set<String> artifacts(List<Path> jars) {
    Set<String> names = new TreeSet<>();
    for (Path jar : jars) {
      String version = "-" + jar.getParent().getFileName();
      names.add(jar.getFileName().toString().replace(version, "").replace(".jar", ""));
    }
    return names;
  }

  private static final class Echo implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }
  }
}
