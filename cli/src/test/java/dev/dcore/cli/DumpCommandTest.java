package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.security.IssuedNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `dcore dump` redacts secrets, using a protected agent whose log is full of them.
@Tag("real-time")
class DumpCommandTest {
  private static final String VALUE = "hunter2-of-the-store";

  @TempDir private Path directory;

  @Test
  void reportHasWhatHelpsAndNoSecret() throws Exception {
    Path home = directory.resolve("n1");
    Path issuer = directory.resolve("issuer");
    Path own = home.resolve(Credentials.DIRECTORY);
    Credentials.makeAuthority(issuer, "dcore");
    Credentials.issue(issuer, new Peer("dcore", "n1", Node.identity(home)), List.of(), own);
    Authority.load(issuer).copyTo(own);
    new IssuedNames(own).addClient("dcore_members"); // A name is no secret.
    List<String> secrets = new ArrayList<>(List.of(VALUE, "s3cr3t-of-etcd", "dXNlcjpwYXNz"));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Agent agent = Agent.start(Node.builder().name("n1").expect(1), home, any)) {
      Node node = agent.node().awaitUp(PATIENCE);
      node.keyValues().put("password", VALUE);
      node.queue("jobs", byte[].class).put(Bytes.utf8(VALUE)).join();
      AdminClient client = AdminClient.of(agent.facts(), home);
      secrets.add(client.token());
      secrets.add(client.post("/v1/access", "name", "alice", "role", "read").text("token"));
      secrets.add(node.security().createToken(Duration.ofHours(1)));
      secrets.addAll(privateLines(own));
      leak(home, secrets);

      Map<String, String> report = dump(home, "one.zip");

      assertNone(secrets, report);
      assertNone(List.of("exit code 2"), report); // A command was not as it is called here.
      assertHas("n1", report, "status.txt");
      assertHas("disk", report, "doctor.txt");
      assertHas("it said (secret)", report, "logs.txt");
      assertHas("Thread", report, "n1/process.txt");
      assertHas(node.members().getFirst().id().toString(), report, "n1/group.json");
      assertHas("dcore_members", report, "n1/metrics.txt");
    }

    Map<String, String> later = dump(home, "two.zip");

    assertNone(secrets, later);
    assertHas("it said (secret)", later, "logs.txt");
    CommandLineTest.run("dump", directory.resolve("two.zip").toString()).is(1, "choose another");
  }

  /// Returns the lines of the private keys and shared cluster secrets. Certificates are public.
  private static List<String> privateLines(Path credentials) throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(credentials)) {
      for (Path file : files.toList()) {
        if (file.toString().endsWith("-key.pem") || file.endsWith("secrets")) {
          // The shared secrets change during the test, and their last line may be very short.
          Files.readAllLines(file).stream().filter(line -> line.length() > 40).forEach(lines::add);
        }
      }
    }
    assertFalse(lines.isEmpty());
    return lines;
  }

  /// Writes the secrets to the logs, as a careless application would.
  private static void leak(Path home, List<String> secrets) throws IOException {
    StringBuilder log = new StringBuilder();
    for (String secret : secrets.subList(3, secrets.size())) {
      log.append("2026-01-01T12:00:00.123Z WARN  it said ").append(secret).append('\n');
    }
    log.append("2026-01-01T12:00:00.123Z WARN  Authorization: Basic dXNlcjpwYXNz\n");
    log.append("2026-01-01T12:00:00.123Z WARN  http://root:s3cr3t-of-etcd@127.0.0.1/\n");
    Files.writeString(home.resolve("agent.log"), log);
    Files.writeString(home.resolve("agent.out"), log + "password=s3cr3t-of-etcd\n");
  }

  private Map<String, String> dump(Path home, String name) throws IOException {
    Path file = directory.resolve(name);
    Dcore.Ended ended = CommandLineTest.run("dump", file.toString(), "--data-dir", home.toString());
    assertEquals(0, ended.exitCode(), ended::err);
    Map<String, String> report = new LinkedHashMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        report.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return report;
  }

  private static void assertHas(String text, Map<String, String> report, String name) {
    assertTrue(report.get(name).contains(text), () -> text + " is not in " + report.get(name));
  }

  private static void assertNone(List<String> secrets, Map<String, String> report) {
    for (String secret : secrets) {
      report.forEach(
          (name, text) -> assertFalse(text.contains(secret), () -> secret + " is in " + name));
    }
  }
}
