package dev.dcore.cli;

import dev.dcore.cli.cluster.JvmFlags;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.process.Jvms;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The training run that records which classes belong in the AOT caches ([StartUpCaches]). The
/// recorded agent starts, forms a cluster with two others, takes over from the killed leader,
/// answers a few commands, and leaves.
final class Training {
  /// The time limit for each step. Training runs at the lowest priority, perhaps on a busy machine.
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

  private final String classPath;
  private final Path scratch;
  private final Path log;
  private final List<Process> started = new ArrayList<>();

  /// Runs an agent that cannot outlive the training process: it halts when its standard input
  /// closes. Writing a byte to its input shuts it down gracefully. This replaces SIGTERM, which not
  /// every operating system has.
  static final class TiedAgent {
    /// The exit code that a shell reports for SIGKILL.
    static final int ORPHANED = 137;

    private TiedAgent() {}

    static void main(String[] arguments) {
      Thread.ofPlatform().daemon().start(TiedAgent::awaitEnd);
      Main.main(arguments);
    }

    private static void awaitEnd() {
      try {
        while (System.in.read() >= 0) {
          Thread.ofPlatform().start(() -> System.exit(0));
        }
      } catch (IOException _) {
        // A read error, like the end of input, means that the training process is gone.
      }
      Runtime.getRuntime().halt(ORPHANED);
    }
  }

  /// Runs several commands in one JVM, since a cache is made from a single recording.
  static final class Commands {
    private static final List<String> COMMON =
        List.of("members", "status", "kv put trained again", "kv get trained", "kv list");

    private Commands() {}

    /// @param options the options that select the agent
    static void main(String[] options) {
      AgentJvm.main(new String[] {"agent", "--name", "trained", "--expect", "3"});
      for (String command : COMMON) {
        var _ = Main.execute(Map.of(), (command + " " + String.join(" ", options)).split(" "));
      }
      Main.main(new String[] {"version"});
    }
  }

  private Training(String classPath, Path scratch, Path log) {
    this.classPath = classPath;
    this.scratch = scratch;
    this.log = log;
  }

  /// Runs the training, and builds as many of the caches as it can in the directory `scratch`.
  /// Implements [StartUpCaches.Trainer].
  static void run(String classPath, Path scratch, Path log)
      throws IOException, InterruptedException {
    Training training = new Training(classPath, scratch, log);
    try {
      training.record();
      training.buildCaches();
    } finally {
      for (Process each : training.started) {
        each.destroyForcibly().waitFor();
      }
    }
  }

  private void record() throws IOException, InterruptedException {
    // Use certificates, as `dcore up` does, so that the cryptography classes are cached. Otherwise
    // a real agent would spend most of its join loading them.
    command("certs init authority");
    List<String> voters = new ArrayList<>();
    for (String name : List.of("trained", "leader", "other")) {
      command("certs issue " + name + " --authority authority --data-dir " + name);
      voters.add(Node.identity(scratch.resolve(name)).toString());
    }
    String common = " --quiet --voters " + String.join(",", voters);
    Process agent =
        agent(
            withRecordingFlags(JvmFlags.common(), StartUpCaches.AGENT_CACHE),
            "trained",
            "3s",
            common);
    String joinOptions = common + " --join " + addressOf(agent, "trained");

    // Record a join and a failover too. Otherwise all agents of a real cluster would have to load
    // that code at the same moment. The agent with the shortest election timeout (500 ms) leads
    // first. Once it is killed, the recorded agent (3 s) takes over.
    Process leader = agent(JvmFlags.ofCommands(), "leader", "500ms", joinOptions);
    Process other = agent(JvmFlags.ofCommands(), "other", "10s", joinOptions);
    command("join " + addressOf(leader, "leader") + " --data-dir trained");
    String _ = addressOf(other, "other");
    command("members --view stable --data-dir trained");
    command("kv put trained follows --data-dir trained");
    leader.destroyForcibly().waitFor();
    command("kv put trained leads --data-dir other");
    command("kv get trained --data-dir other");
    command("crdt add trained 1 --data-dir trained");
    command("metrics --data-dir trained");

    List<String> flags = withRecordingFlags(JvmFlags.ofCommands(), StartUpCaches.COMMAND_CACHE);
    await(start(flags, Commands.class, "--data-dir trained"));
    agent.getOutputStream().write('\n');
    agent.getOutputStream().flush();
    await(agent);
    other.destroyForcibly();
  }

  private Process agent(List<String> flags, String name, String electionTimeout, String options)
      throws IOException {
    String words =
        "agent --name %s --data-dir %s --election-timeout %s"
            .formatted(name, name, electionTimeout);
    return start(flags, TiedAgent.class, words + options);
  }

  private void buildCaches() throws IOException, InterruptedException {
    Process commandCacheBuild = startCacheBuild(JvmFlags.ofCommands(), StartUpCaches.COMMAND_CACHE);
    Process agentCacheBuild = startCacheBuild(JvmFlags.common(), StartUpCaches.AGENT_CACHE);
    renameIfBuilt(commandCacheBuild, StartUpCaches.COMMAND_CACHE);
    renameIfBuilt(agentCacheBuild, StartUpCaches.AGENT_CACHE);
  }

  /// Adds the flags that make a JVM record which classes it loads.
  private static List<String> withRecordingFlags(List<String> flags, String cache) {
    List<String> arguments = new ArrayList<>(flags);
    arguments.addAll(List.of("-XX:AOTMode=record", "-XX:AOTConfiguration=" + cache + ".config"));
    return arguments;
  }

  /// Starts a JVM that builds the cache from the recording.
  private Process startCacheBuild(List<String> flags, String cache) throws IOException {
    List<String> arguments = new ArrayList<>(flags);
    arguments.addAll(List.of("-XX:AOTMode=create", "-XX:AOTConfiguration=" + cache + ".config"));
    arguments.addAll(List.of("-XX:AOTCache=" + cache + ".new", "-cp", classPath));
    return java(arguments);
  }

  /// Gives the cache its final name, but only if it was built completely.
  private void renameIfBuilt(Process build, String cache) throws IOException, InterruptedException {
    if (await(build) == 0) {
      Files.move(scratch.resolve(cache + ".new"), scratch.resolve(cache));
    }
  }

  /// Waits until the agent listens, and returns its cluster address.
  private String addressOf(Process agent, String name) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
    while (!agent.waitFor(Duration.ofMillis(50)) && System.nanoTime() - deadline < 0) {
      Optional<AgentFacts> facts = AgentFacts.read(scratch.resolve(name));
      if (facts.isPresent()) {
        return facts.get().address();
      }
    }
    throw new IOException("the agent " + name + " did not start");
  }

  /// Runs a `dcore` command and waits for it. The exit code is ignored, because a failed command
  /// only leaves some classes out of the cache.
  private void command(String words) throws IOException, InterruptedException {
    await(start(JvmFlags.ofCommands(), Main.class, words));
  }

  private static int await(Process process) throws IOException, InterruptedException {
    if (!process.waitFor(STEP_TIMEOUT)) {
      throw new IOException("a training step timed out");
    }
    return process.exitValue();
  }

  private Process start(List<String> flags, Class<?> main, String words) throws IOException {
    List<String> arguments = new ArrayList<>(flags);
    arguments.addAll(List.of("-cp", classPath, main.getName()));
    arguments.addAll(List.of(words.split(" ")));
    return java(arguments);
  }

  private Process java(List<String> arguments) throws IOException {
    ProcessBuilder builder =
        Jvms.plain(arguments)
            .directory(scratch.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log.toFile()));
    // Remove the `DCORE_` variables, which would point the training run at the user's own agent.
    builder.environment().keySet().removeIf(name -> name.startsWith("DCORE_"));
    Process process = builder.start();
    started.add(process);
    return process;
  }
}
