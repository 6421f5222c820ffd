package dev.dcore.checks.deploy;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.testbed.cluster.ThisHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests the systemd units. The test stands in for systemd: it runs the units' commands and
/// receives the agent's notifications.
@Tag("real-time")
@EnabledOnOs(OS.LINUX)
class SystemdIT {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final List<String> UNITS =
      List.of("dcore.service", "dcore-backup.service", "dcore-backup.timer");

  /// On the scale of `systemd-analyze security`, from 0 to 100.
  private static final int EXPOSURE_MAX = 20;

  @TempDir private Path directory;

  @Test
  @Needs("systemd-analyze")
  void systemdAcceptsTheUnitsAndFindsThemHardened() throws Exception {
    List<String> verify = new ArrayList<>(List.of("systemd-analyze", "verify", "--man=no"));
    for (String unit : UNITS) {
      verify.add(Files.writeString(directory.resolve(unit), installed(unit)).toString());
    }
    // systemd-analyze exits with 0 even if it warns about an unknown setting.
    Dcore.Ended verified = run(verify);
    assertEquals(0, verified.exitCode(), verified::err);
    assertEquals(List.of(), verified.err().lines().filter(line -> line.contains("dcore")).toList());

    for (String service : UNITS.subList(0, 2)) {
      String file = directory.resolve(service).toString();
      Dcore.Ended rated =
          run(
              List.of(
                  "systemd-analyze",
                  "security",
                  "--offline=true",
                  "--threshold=" + EXPOSURE_MAX,
                  file));
      assertEquals(0, rated.exitCode(), rated::out);
    }
  }

  @Test
  void aFirstStartEndsWithoutThePeersAndTheUnitsBackUpDrainAndStop() throws Exception {
    int port = configure();
    try (Notices notices = Notices.at(directory.resolve("notify").toString())) {
      Process agent = startAgent(notices);
      try {
        notices.await("READY=1");
        try (Node _ = peer(port)) {
          notices.await("STATUS=running");
          notices.await("WATCHDOG=1");

          Path backups = Files.createDirectory(directory.resolve("data-backups"));
          Dcore.Ended backup = run(command("dcore-backup.service", "ExecStart="));
          assertEquals(0, backup.exitCode(), backup::err);
          try (Stream<Path> files = Files.list(backups)) {
            assertEquals(1, files.count());
          }

          Dcore.Ended drain = run(command("dcore.service", "ExecStop=-"));
          assertEquals("a is draining, and has no resources", drain.out().strip(), drain::err);
          assertEquals(0, stop(agent));
        }
      } finally {
        agent.destroyForcibly();
      }
    }
  }

  @Test
  void aRestartEndsOnlyWhenTheAgentIsReady() throws Exception {
    int port = configure();
    try (Node first = member("a", "data").bind("127.0.0.1:" + port).start();
        Node _ = peer(port)) {
      first.keyValues().put("key", "value");
    }
    // Use an abstract socket name, as systemd does inside a container.
    try (Notices notices = Notices.at("@" + directory)) {
      Process agent = startAgent(notices);
      try {
        notices.await("STATUS=not ready");
        notices.await("STATUS=not ready");
        assertFalse(notices.received("READY=1"), "the store has no majority");

        try (Node _ = peer(port)) {
          notices.await("READY=1");
        }
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  void aReplacedVoterHasNotStartedBeforeItHasItsVote() throws Exception {
    int port = configure();
    try (Node peer = peer(port);
        Notices notices = Notices.at(directory.resolve("notify").toString())) {
      try (Node lost = member("a", "lost").bind("127.0.0.1:" + port).start()) {
        lost.keyValues().put("key", "value");
        peer.keyValues().put("key", "value");
      }
      // Without a seed, the agent would learn of the store only when the peer next looks for it.
      Files.writeString(directory.resolve("agent.conf"), "join = " + peer.address(), APPEND);
      Process agent = startAgent(notices);
      try {
        for (int i = 0; i < 13; i++) { // These take longer than a first start waits.
          notices.await("STATUS=not ready");
        }
        assertFalse(notices.received("READY=1"), "no majority can move the vote");
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }

  /// @return the port of the agent
  private int configure() throws Exception {
    int port = ThisHost.freePorts(1).getFirst();
    Files.writeString(
        directory.resolve("agent.conf"), "name = a\nexpect = 2\nbind = 127.0.0.1:" + port + "\n");
    return port;
  }

  private NodeBuilder member(String name, String home) {
    return Node.builder().name(name).dataDirectory(directory.resolve(home)).expect(2);
  }

  private Node peer(int port) throws Exception {
    return member("b", "peer").seeds("127.0.0.1:" + port).start();
  }

  private Process startAgent(Notices notices) throws IOException {
    Map<String, String> variables =
        Map.of("NOTIFY_SOCKET", notices.address(), "WATCHDOG_USEC", "3000000");
    return new Dcore(directory, variables)
        .process(command("dcore.service", "ExecStart="))
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("agent.out").toFile())
        .start();
  }

  private static int stop(Process agent) throws InterruptedException {
    agent.destroy();
    assertTrue(agent.waitFor(PATIENCE), "the agent stops");
    return agent.exitValue();
  }

  private Dcore.Ended run(List<String> command) throws Exception {
    Path out = Files.createTempFile(directory, "out", ".txt");
    Path err = Files.createTempFile(directory, "err", ".txt");
    ProcessBuilder builder = new Dcore(directory).process(command);
    Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    return new Dcore.Running(process, out, err).await();
  }

  private List<String> command(String unit, String key) throws IOException {
    String line =
        installed(unit).lines().filter(each -> each.startsWith(key)).findFirst().orElseThrow();
    return List.of(line.substring(key.length()).split(" ", -1));
  }

  /// The unit's text, with its paths replaced by this test's paths.
  private String installed(String unit) throws IOException {
    return Files.readString(ROOT.resolve("deploy/systemd").resolve(unit))
        .replace("/opt/dcore/bin/dcore", ROOT.resolve("dcore").toString())
        .replace("/etc/dcore/agent.conf", directory.resolve("agent.conf").toString())
        .replace("/var/lib/dcore", directory.resolve("data").toString());
  }
}
