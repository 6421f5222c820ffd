package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.process.Processes;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/// Runs `dcore` commands in a test's work directory, with its `.dcore` as the data directory.
///
/// [#run] and [#look] execute a command in this JVM where possible, and are safe in concurrent
/// tests. [#runProcess] and [#start] run the real `./dcore` with the jars of the current build.
///
/// @param environment additional environment variables
public record Dcore(Path workDirectory, Map<String, String> environment) {
  /// These commands start agents, pass their streams to a child process, or replace the JVM's
  /// streams or logging configuration.
  private static final List<List<String>> NEED_A_PROCESS =
      Stream.of(
              "up", "agent", "chaos random", "chaos restart", "dump", "lock", "elect", "queue work")
          .map(command -> List.of(command.split(" ")))
          .toList();

  /// Test agents exit before the optimizing compiler would pay off.
  private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

  private static final Duration POLL = Duration.ofMillis(50);

  public Dcore(Path workDirectory) {
    this(workDirectory, Map.of());
  }

  /// The exit code and output of a finished command.
  public record Ended(int exitCode, String out, String err) {
    public Ended succeeded() {
      if (exitCode != 0) {
        throw new AssertionError("exit code " + exitCode + ": " + err + out);
      }
      return this;
    }

    /// Asserts the exit code, and that the standard error contains this text.
    public void says(int expected, String said) {
      assertEquals(expected, exitCode, err);
      assertTrue(err.contains(said), err);
    }

    /// Like [#says], but also asserts that standard error is a single line starting with `dcore: `.
    public void is(int expected, String said) {
      says(expected, said);
      assertTrue(err.startsWith("dcore: "), err);
      assertEquals(1, err.lines().count(), err);
    }
  }

  /// A command that is running in a subprocess.
  public record Running(Process process, Path out, Path err) {
    public String said() throws IOException {
      return Files.readString(out) + Files.readString(err);
    }

    /// Waits until the command has printed this text.
    public void awaitOutput(String text) throws Exception {
      awaitOutput(Pattern.compile(text, Pattern.LITERAL));
    }

    /// Waits until the output contains a match. The failure message puts the output on one line,
    /// because the test summary keeps only one.
    public void awaitOutput(Pattern wanted) throws Exception {
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      while (true) {
        boolean alive = process.isAlive();
        String output = said();
        if (wanted.matcher(output).find()) {
          return;
        }
        if (!alive || System.nanoTime() > deadline) {
          throw new AssertionError(
              "the command %s without printing \"%s\": %s"
                  .formatted(alive ? "still runs" : "ended", wanted, output.replace("\n", " | ")));
        }
        Thread.sleep(POLL);
      }
    }

    public Ended await() throws Exception {
      if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
        throw new AssertionError("it does not end; so far it said: " + said());
      }
      return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    }
  }

  /// Runs a command to completion. It runs in this JVM unless it needs a process or environment
  /// variables are set. In this JVM, relative paths are resolved against the work directory, and
  /// appear resolved in the output.
  public Ended run(String... arguments) throws Exception {
    List<String> words = List.of(arguments);
    boolean needsProcess =
        !environment.isEmpty()
            || NEED_A_PROCESS.stream()
                .anyMatch(each -> Collections.indexOfSubList(words, each) == 0);
    return needsProcess ? runProcess(arguments) : runHere(arguments);
  }

  /// Runs a command in this JVM. A command that normally needs a process may run here too, if it is
  /// rejected before that matters.
  public Ended runHere(String... arguments) {
    return runWithInput(new byte[0], arguments);
  }

  /// Runs a command in this JVM, with these bytes as its standard input.
  public Ended runWithInput(byte[] input, String... arguments) {
    return execute(
        new ByteArrayInputStream(input), () -> Main.execute(environment, this::resolve, arguments));
  }

  /// Runs a command to completion in a subprocess, for tests of the launcher, locales or signals.
  public Ended runProcess(String... arguments) throws Exception {
    return start(arguments).await();
  }

  private Path resolve(Path path) {
    boolean standardStream = path.toString().equals("-");
    return standardStream ? path : workDirectory.resolve(path);
  }

  /// Runs code in this JVM as if it were a command: on a thread with its own standard streams, and
  /// with a timeout.
  ///
  /// @param command returns the exit code
  public static Ended execute(InputStream input, Callable<Integer> command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    FutureTask<Integer> exitCode =
        new FutureTask<>(
            () -> {
              try (StandardStreams _ = StandardStreams.redirect(input, out, err)) {
                return command.call();
              }
            });
    Thread thread = Thread.ofPlatform().name("command").daemon().start(exitCode);
    try {
      int code = exitCode.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      return new Ended(code, text(out), text(err));
    } catch (ExecutionException e) {
      throw new AssertionError(
          "it threw after: " + out.toString(UTF_8) + err.toString(UTF_8), e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      e.setStackTrace(thread.getStackTrace());
      thread.interrupt();
      throw new AssertionError(
          "it does not end; so far it said: " + out.toString(UTF_8) + err.toString(UTF_8), e);
    }
  }

  private static String text(ByteArrayOutputStream printed) {
    return printed.toString(UTF_8).replace(System.lineSeparator(), "\n");
  }

  /// Repeats a read-only command until its result satisfies the predicate. A single run could
  /// observe a transient state, such as an election, a suspicion or a lagging replica.
  public Ended look(Predicate<Ended> wanted, String... arguments) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Ended shown = run(arguments);
    while (!wanted.test(shown)) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError(String.join(" ", arguments) + " still shows " + shown);
      }
      Thread.sleep(POLL);
      shown = run(arguments);
    }
    return shown;
  }

  /// Starts a command as a real process.
  public Running start(String... arguments) throws IOException {
    Path root = Path.of("").toAbsolutePath().getParent();
    List<String> command = new ArrayList<>(List.of("/bin/bash", root.resolve("dcore").toString()));
    command.addAll(List.of(arguments));
    Path out = Files.createTempFile(workDirectory, "out", ".txt");
    Path err = Files.createTempFile(workDirectory, "err", ".txt");
    Process process =
        process(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    return new Running(process, out, err);
  }

  /// Prepares any program to run in the work directory, with the environment that tests give
  /// `./dcore`.
  public ProcessBuilder process(List<String> command) throws IOException {
    Programs.assume("posix");
    ProcessBuilder builder = new ProcessBuilder("/usr/bin/env");
    // A shell's background job ignores SIGINT, and its children inherit that. Only GNU env resets
    // it.
    if (OS.LINUX.isCurrentOs()) {
      builder.command().add("--default-signal=INT");
    }
    builder.directory(workDirectory.toFile()).command().addAll(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("DCORE_"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("DCORE_NO_BUILD", "1");
    if (!Soak.ON) {
      builder.environment().put("DCORE_JVM_FLAGS", QUICK_COMPILER + " -Ddcore.java=" + quickJava());
    }
    builder.environment().putAll(environment);
    return builder;
  }

  /// Returns a `java` wrapper that reduces JIT compilation, for the agents that `up` starts. The
  /// path is relative because the launcher splits its flags at spaces.
  private String quickJava() throws IOException {
    Path script = workDirectory.resolve(".quick-java");
    synchronized (Dcore.class) {
      if (!Files.exists(script)) {
        Files.writeString(
            script, "#!/bin/sh\nexec \"$JAVA_HOME/bin/java\" " + QUICK_COMPILER + " \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
      }
    }
    return "./" + script.getFileName();
  }

  /// The members as this agent sees them.
  public List<MemberInfo> members(String agent) throws Exception {
    return Caller.of(client(agent)).call(MembersApi.MEMBERS);
  }

  public AdminClient client(String agent) throws Exception {
    RecordedNode node = cluster().node(agent).orElseThrow();
    Path home = node.directory(dataDirectory());
    String token = AdminClient.token(home.resolve(AdminServer.TOKEN_FILE));
    return new AdminClient(agent, Address.parse(node.admin()), token)
        .recordedIn(home)
        .within(PATIENCE);
  }

  public MemberInfo member(String agent, String name) throws Exception {
    return members(agent).stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError(agent + " does not know " + name));
  }

  /// Waits until the store has a leader, and returns its name.
  public String leader() throws Exception {
    AtomicReference<String> leader = new AtomicReference<>();
    await(
        "a leader",
        PATIENCE,
        () -> {
          leader.set(JsonObject.parse(run("status", "--json").out()).textOrNull("leader"));
          return leader.get() != null;
        });
    return leader.get();
  }

  public Path dataDirectory() {
    return workDirectory.resolve(".dcore");
  }

  public ClusterFile cluster() throws Exception {
    return ClusterFile.read(dataDirectory()).orElseThrow();
  }

  public long pid(String name) throws Exception {
    return cluster()
        .node(name)
        .orElseThrow()
        .running(dataDirectory())
        .orElseThrow(() -> new AssertionError(name + " is not running"))
        .pid();
  }

  /// Sends a signal. After KILL, waits for the process to exit: until then `up` considers it
  /// running, and it may still write to its files.
  ///
  /// @param name the signal's name without the SIG prefix
  public static void signal(String name, long pid) throws Exception {
    int exitCode =
        new ProcessBuilder("/bin/bash", "-c", "kill -" + name + " " + pid).start().waitFor();
    if (exitCode != 0) {
      throw new AssertionError("kill -" + name + " " + pid + " failed");
    }
    if (name.equals("KILL")) {
      await(
          "the end of " + pid,
          PATIENCE,
          () -> ProcessHandle.of(pid).isEmpty() || Processes.isZombie(pid));
    }
  }

  public static void await(String what, Duration limit, Callable<Boolean> condition)
      throws Exception {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("not within " + limit.toSeconds() + " s: " + what);
      }
      Thread.sleep(POLL);
    }
  }
}
