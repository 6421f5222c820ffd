package dev.dcore.checks.agents;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Client;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Three agents with certificates, set up as in `docs/operation/security.md`, and two machines with
/// clients.
final class Cluster {
  static final List<String> AGENTS = List.of("n1", "n2", "n3");
  static final int ETCD_PORT = 2379;
  static final String AUTHORITY = "/etc/authority";

  private static final String MAIN = "dev.dcore.cli.Main";
  private static final int CLIENTS = 2;
  private static final String DATA = "/var/lib/dcore";

  private static final String AGENT =
      "agent --name %s --bind %1$s:7000 --etcd %1$s:%d --data-dir %s"
          + " --join n1:7000,n2:7000,n3:7000 --expect 3 --history 1h";

  /// After a long fault, TCP and gRPC can each back off for half a minute.
  private static final int RECOVERY_SECONDS_MAX = 90;

  /// The number of completed operations that shows that the cluster is serving.
  private static final int PROGRESS = 20;

  private final History history = new History();
  private final AgentLogs logs;

  /// The class path of the agents under test.
  private final String classPath;

  private String command = AGENT;

  /// @param logs observes the run
  Cluster(AgentLogs logs, String classPath) {
    this.logs = logs;
    this.classPath = classPath;
  }

  /// Faults begin with the first start, while the agents issue their certificates and bootstrap.
  void runUnderFaults() throws IOException, InterruptedException {
    startAsIssuers();
    Simulated.faults(Duration.ofSeconds(20));
    Thread.sleep(Duration.ofSeconds(22));
    healAndCheck();
  }

  /// The only fault is a power loss of all agents.
  void losePowerAfter(Duration time) throws IOException, InterruptedException {
    startAsIssuers();
    Thread.sleep(time);
    AGENTS.forEach(agent -> Simulated.machine(agent).losePower());
    for (String agent : AGENTS) {
      start(agent, classPath);
    }
    healAndCheck();
  }

  /// Upgrades the agents one by one during faults. Certificates are issued in advance, because an
  /// agent of release 0.3 cannot issue its own.
  void upgradeFrom(String oldClassPath) throws IOException, InterruptedException {
    prepare();
    for (String agent : AGENTS) {
      String[] issue =
          "certs issue %s --host %1$s --authority %s --data-dir %s"
              .formatted(agent, AUTHORITY, DATA)
              .split(" ");
      Simulated.machine(agent).classPath(oldClassPath).start(MAIN, issue).awaitExit();
      start(agent, oldClassPath);
    }
    awaitProgress();
    Simulated.faults(Duration.ofSeconds(20));
    for (String agent : AGENTS) {
      Thread.sleep(Duration.ofSeconds(2));
      replace(agent);
      Thread.sleep(Duration.ofSeconds(4));
    }
    Thread.sleep(Duration.ofSeconds(4));
    healAndCheck();
  }

  private void startAsIssuers() throws IOException, InterruptedException {
    prepare();
    command += " --authority-dir " + AUTHORITY;
    for (String agent : AGENTS) {
      start(agent, classPath);
    }
  }

  /// Copies the CA to the agents' machines, and starts the clients.
  private void prepare() throws IOException, InterruptedException {
    Simulated.heal();
    SimulatedMachine first = shareAuthority(AGENTS);
    Simulated.share("history", history);
    for (int i = 1; i <= CLIENTS; i++) {
      String name = "client" + i;
      copy(first, name, EtcdClient.FILES, "authority.pem", "client.pem", "client-key.pem");
      Simulated.machine(name)
          .property("keystore.pkcs12.keyPbeIterationCount", "1") // The default takes a second.
          .start(EtcdClient.class, String.valueOf(i));
    }
  }

  /// Creates a CA on the first machine, copies it to the others, and returns the first.
  static SimulatedMachine shareAuthority(List<String> machines)
      throws IOException, InterruptedException {
    SimulatedMachine first = Simulated.machine(machines.getFirst());
    first.start(Certificates.class).awaitExit();
    for (String machine : machines) {
      copy(first, machine, AUTHORITY, "authority.pem", "authority-key.pem", "secrets");
    }
    return first;
  }

  /// Does the work of `dcore certs init` and `dcore certs client` without loading the CLI twice.
  static final class Certificates {
    public static void main(String[] arguments) throws IOException {
      Credentials.makeAuthority(Path.of(AUTHORITY), "dcore");
      var _ =
          new Client("dcore", "test")
              .issue(Path.of(AUTHORITY), Authority.VALID, Path.of(EtcdClient.FILES));
    }
  }

  private static void copy(SimulatedMachine from, String to, String directory, String... files)
      throws IOException {
    for (String file : files) {
      Simulated.machine(to).write(directory + "/" + file, from.read(directory + "/" + file));
    }
  }

  /// Starts an agent with the system properties that the launcher would set.
  private void start(String agent, String jars) throws IOException {
    SimulatedMachine machine = Simulated.machine(agent).classPath(jars);
    try (InputStream in = Cluster.class.getResourceAsStream("/dev/dcore/cli/jvm-agent.flags")) {
      new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("-D"))
          .map(line -> line.substring(2).split("=", 2))
          .forEach(property -> machine.property(property[0], property[1]));
    }
    logs.runsRelease(agent, !jars.equals(classPath));
    machine.start(MAIN, command.formatted(agent, ETCD_PORT, DATA).split(" "));
  }

  private void replace(String agent) throws IOException, InterruptedException {
    var _ = Simulated.machine(agent).stop();
    start(agent, classPath);
  }

  private void healAndCheck() throws IOException, InterruptedException {
    Simulated.heal();
    awaitProgress();
    history.end();
    for (String agent : AGENTS) {
      await(agent + " does not serve", () -> history.hasLedgerOf(agent));
    }
    history.check(); // First, because no watch reports a write that is lost.
    await("no watch reports all acknowledged writes", history::isWatched);
    history.check();
    logs.requireNoBug();
  }

  private void awaitProgress() throws IOException, InterruptedException {
    long enough = history.completed() + PROGRESS;
    await("the clients make no progress", () -> history.completed() >= enough);
  }

  /// Waits for the condition, restarting any agent whose log asks for a restart.
  private void await(String failure, BooleanSupplier condition)
      throws IOException, InterruptedException {
    for (int second = 0; !condition.getAsBoolean(); second++) {
      logs.requireNoBug();
      if (second == RECOVERY_SECONDS_MAX) {
        throw new AssertionError(failure);
      }
      for (String agent : AGENTS) {
        if (logs.asksForRestart(agent)) {
          replace(agent);
        }
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
  }
}
