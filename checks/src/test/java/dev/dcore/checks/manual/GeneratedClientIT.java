package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.agent.Agent;
import dev.dcore.testbed.process.Child;
import java.io.File;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// OpenAPI Generator validates an agent's OpenAPI document and generates a client from it. A
/// program with no dependency on this project then calls the agent through that client.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class GeneratedClientIT {
  /// The build copies the generator here, so that its libraries stay off the tests' class path.
  private static final String TOOLS =
      Path.of("target", "generator").toAbsolutePath() + File.separator;

  private static final Path PROGRAM = Path.of("src/test/resources/generated-client/Shop.java");

  @TempDir private Path directory;

  @Test
  void aGeneratedClientUsesKeysQueuesAndMembers() throws Exception {
    generateAndUse("apis=Store:Queue:Members");
  }

  /// Like the test above, but generates and compiles a client for the whole API.
  @Test
  void aClientOfAllOperationsCompiles() throws Exception {
    Path sources = generateAndUse("apis");
    List<String> arguments = new ArrayList<>(List.of("-cp", TOOLS + "*", "-d", "classes"));
    try (Stream<Path> files = Files.walk(sources)) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
    }
    var _ = run("javac", arguments);
  }

  /// @return the directory of the client's sources
  private Path generateAndUse(String selection) throws Exception {
    Path home = directory.resolve("n1");
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Agent agent = Agent.start(Node.builder().name("n1").expect(1), home, anyPort)) {
      String base = "http://" + agent.facts().admin();
      try (InputStream document = URI.create(base + "/v1/openapi.json").toURL().openStream()) {
        Files.copy(document, directory.resolve("openapi.json"));
      }
      generate(selection);
      Path sources = directory.resolve("client/src/main/java");
      Path program = Files.copy(PROGRAM, sources.resolve(PROGRAM.getFileName()));
      String token = AdminClient.token(home.resolve(AdminServer.TOKEN_FILE));

      assertEquals(
          """
          members: n1 alive
          stored version 1
          read hello as utf-8
          swapped false, it is hello
          took mail at attempt 1, acked true
          404 NOT_FOUND
          """,
          java("-cp", TOOLS + "*", program.toString(), base, token));
      return sources;
    }
  }

  private void generate(String selection) throws Exception {
    var _ =
        java(
            "-Dlog.level=error",
            "-jar",
            TOOLS + "openapi-generator-cli.jar",
            "generate",
            "--input-spec=openapi.json",
            "--output=client",
            "--generator-name=java",
            "--library=native",
            "--additional-properties=openApiNullable=false,useJakartaEe=true,supportUrlQuery=false",
            "--global-property=models,supportingFiles,modelDocs=false,modelTests=false,"
                + "apiDocs=false,apiTests=false,"
                + selection);
  }

  private String java(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    all.addAll(List.of(arguments));
    return run("java", all);
  }

  /// Runs a JDK tool and returns its standard output.
  private String run(String tool, List<String> arguments) throws Exception {
    List<String> command = new ArrayList<>(arguments);
    command.addFirst(Child.ofJdk(tool));
    Path out = directory.resolve("out");
    Path errors = directory.resolve("errors");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      int exitCode = process.waitFor();
      assertEquals(0, exitCode, Files.readString(out) + Files.readString(errors));
      return Files.readString(out);
    } finally {
      process.destroyForcibly();
    }
  }
}
