package dev.dcore.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.KnownAgents;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.members.MembersApi.OfMember;
import dev.dcore.node.internal.members.MembersApi.Verdict;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.StoreApi;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Implements `dcore dump`, which collects diagnostics in a zip file and redacts any secrets in
/// them.
@Command(
    name = "dump",
    description = {
      "Collects diagnostics for a bug report.",
      "The zip file contains each agent's status, logs, threads and metrics, and details of "
          + "this machine. It contains no secret keys, tokens or stored data. Also works when "
          + "agents are stopped."
    })
final class DumpCommand extends AskingCommand {
  /// The commands whose output a bug report needs. Each gets a file in the archive.
  private static final List<String> COMMANDS =
      List.of(
          "version",
          "doctor",
          "status",
          "members",
          "overview",
          "reachability",
          "topology",
          "voters",
          "quorum show",
          "resource list",
          "chaos list",
          "logs --lines 2000");

  /// Maps the name of a file in the archive to the HTTP path from which each agent serves its
  /// contents.
  private static final Map<String, String> ROUTES = routes();

  private static final List<String> SYSTEM_FILES =
      List.of(
          "/etc/os-release",
          "/proc/version",
          "/proc/loadavg",
          "/proc/meminfo",
          "/proc/pressure/cpu",
          "/proc/pressure/io",
          "/proc/pressure/memory",
          "/proc/self/limits",
          "/sys/fs/cgroup/cpu.max",
          "/sys/fs/cgroup/memory.max");

  /// Timeout for each request. It is short because a dump makes many requests, and the agent may be
  /// unresponsive.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The maximum number of members for which each agent is asked to explain why they are not alive.
  /// A few explanations are usually enough to show the cause.
  private static final int EXPLAINED_MAX = 10;

  private static final int TAIL_BYTES = 256 << 10;

  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "FILE.zip", description = "The file to create. Only you can read it.")
  private Path file = Path.of("dcore.zip");

  private final Secrets secrets = new Secrets();

  private static Map<String, String> routes() {
    Map<String, String> routes = new LinkedHashMap<>();
    routes.put("status.json", MembersApi.STATUS.path());
    routes.put("members.json", MembersApi.MEMBERS.path());
    routes.put("stable-view.json", MembersApi.STABLE_VIEW.path());
    routes.put("group.json", GroupApi.STATUS.path());
    routes.put("store.json", StoreApi.STATUS.path());
    routes.put("ready.json", DiagnosticsApi.READY.path());
    routes.put("metrics.txt", DiagnosticsApi.METRICS.path());
    routes.put("process.txt", DiagnosticsApi.PROCESS.path());
    return routes;
  }

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    try (ZipOutputStream zip =
        new ZipOutputStream(
            Channels.newOutputStream(
                PrivateFiles.open(
                    file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)))) {
      Map<String, Path> homes = homes();
      List<AdminClient> runningAgents = runningAgents();
      collectSecretsToRedact(homes.values());
      exemptMemberIdsFromRedaction(homes.values(), runningAgents);
      add(zip, "machine.txt", machine());
      for (String command : COMMANDS) {
        add(zip, command.replaceAll(" --.*", "").replace(' ', '-') + ".txt", output(command));
      }
      for (AdminClient agent : runningAgents) {
        addResponses(zip, agent.within(TIMEOUT));
      }
      addFile(zip, "", agents.directory().resolve(ClusterFile.NAME));
      for (Map.Entry<String, Path> home : homes.entrySet()) {
        String folder = home.getKey() + "/";
        add(zip, folder + "options.txt", options(home.getValue()));
        add(zip, folder + "files.txt", list(home.getValue()));
        addFile(zip, folder, home.getValue().resolve("agent.out"));
      }
    } catch (FileAlreadyExistsException e) {
      throw new CommandFailed(file + " already exists: choose another name", e);
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be written: " + e.getMessage(), e);
    }
    return output.line(
        new JsonObject().with("file", file.toString()),
        _ -> "created " + file + ": review its contents before you share it");
  }

  /// Returns the data directory ("home") of each local agent, keyed by the agent's name.
  private Map<String, Path> homes() {
    try {
      return agents.known().homes();
    } catch (CommandFailed _) {
      return Map.of(); // The output of `doctor` in the dump reports the problem.
    }
  }

  private List<AdminClient> runningAgents() {
    try {
      return agents.namedFirst();
    } catch (CommandFailed _) {
      return List.of(); // The output of `status` in the dump reports the problem.
    }
  }

  private void collectSecretsToRedact(Collection<Path> homes) throws IOException {
    secrets.add(Objects.requireNonNullElse(System.getenv("DCORE_TOKEN"), ""));
    for (Path home : Stream.concat(Stream.of(agents.directory()), homes.stream()).toList()) {
      secrets.addFile(home.resolve(AdminServer.TOKEN_FILE));
      secrets.addFile(home.resolve(Credentials.DIRECTORY));
    }
  }

  private void exemptMemberIdsFromRedaction(
      Collection<Path> homes, List<AdminClient> runningAgents) {
    for (Path home : homes) {
      try {
        Node.findIdentity(home).ifPresent(id -> secrets.keepId(id.toString()));
      } catch (IOException _) {
        // Skip this directory. The output of `doctor` in the dump reports the problem.
      }
    }
    for (AdminClient agent : runningAgents) {
      try {
        for (MemberInfo member : Caller.of(agent.within(TIMEOUT)).call(MembersApi.MEMBERS)) {
          secrets.keepId(member.id());
        }
      } catch (IOException _) {
        // Another agent may know the ids.
      }
    }
  }

  private void add(ZipOutputStream zip, String name, String text) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    zip.write(secrets.hide(text).getBytes(UTF_8));
    zip.closeEntry();
  }

  /// Adds the tail of a file, if the file exists.
  private void addFile(ZipOutputStream zip, String folder, Path from) throws IOException {
    if (Files.isRegularFile(from)) {
      byte[] bytes = Files.readAllBytes(from);
      int begin = Math.max(0, bytes.length - TAIL_BYTES);
      add(zip, folder + from.getFileName(), new String(bytes, begin, bytes.length - begin, UTF_8));
    }
  }

  /// Runs another `dcore` command in this JVM, and returns its output. The options of `dump` are
  /// passed on, so that the command talks to the same agents.
  private String output(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    for (OptionSpec option :
        Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptions()) {
      // `version` needs no options. If there are local agents, `doctor` gets only `--data-dir`,
      // because it learns more from an agent's directory than from its API.
      boolean local = command.equals("doctor") && !homes().isEmpty();
      if (!command.equals("version") && (!local || option.longestName().equals("--data-dir"))) {
        option
            .originalStringValues()
            .forEach(value -> words.add(option.longestName() + "=" + value));
      }
    }
    ByteArrayOutputStream captured = new ByteArrayOutputStream();
    PrintStream out = System.out;
    PrintStream err = System.err;
    try (PrintStream capture = new PrintStream(captured, true, UTF_8)) {
      System.setOut(capture);
      System.setErr(capture);
      int exitCode = Main.execute(System.getenv(), words.toArray(String[]::new));
      capture.print(exitCode == 0 ? "" : "exit code " + exitCode + "\n");
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
    return captured.toString(UTF_8);
  }

  private void addResponses(ZipOutputStream zip, AdminClient agent) throws IOException {
    String folder = agent.name().replaceAll("[^\\w.-]", "-") + "/";
    for (Map.Entry<String, String> route : ROUTES.entrySet()) {
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      try {
        agent.copy(route.getValue(), answer);
      } catch (IOException e) {
        answer.writeBytes((e.getMessage() + "\n").getBytes(UTF_8));
      }
      add(zip, folder + route.getKey(), answer.toString(UTF_8));
    }
    add(zip, folder + "explain.json", explanations(Caller.of(agent)));
  }

  /// Asks the agent why it considers members not alive, and returns the answers as JSON.
  private static String explanations(Caller agent) {
    List<Verdict> verdicts = new ArrayList<>();
    try {
      for (MemberInfo member : agent.call(MembersApi.MEMBERS)) {
        if (!member.alive() && verdicts.size() < EXPLAINED_MAX) {
          verdicts.add(agent.call(MembersApi.EXPLAIN, new OfMember(member.id())));
        }
      }
      return Output.prettyJson(verdicts) + "\n";
    } catch (IOException e) {
      return Output.prettyJson(verdicts) + "\n" + e.getMessage() + "\n";
    }
  }

  private String machine() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String property : List.of("os.name", "os.version", "os.arch", "java.runtime.version")) {
      text.append(property).append(' ').append(System.getProperty(property)).append('\n');
    }
    text.append("processors ").append(Runtime.getRuntime().availableProcessors()).append('\n');
    Path directory = agents.directory().toAbsolutePath();
    while (Files.notExists(directory)) {
      directory = Objects.requireNonNull(directory.getParent());
    }
    text.append("disk of ").append(directory).append(": ");
    text.append(Files.getFileStore(directory).getUsableSpace() >> 20).append(" MiB free of ");
    text.append(Files.getFileStore(directory).getTotalSpace() >> 20).append('\n');
    // Only the names, because the values may be secret.
    text.append("variables ");
    System.getenv().keySet().stream()
        .filter(name -> name.matches("(DCORE|JAVA|JDK|MALLOC)_.*"))
        .sorted()
        .forEach(name -> text.append(name).append(' '));
    for (String each : SYSTEM_FILES) {
      try {
        text.append("\n\n").append(each).append('\n').append(Files.readString(Path.of(each)));
      } catch (IOException _) {
        text.append("not available");
      }
    }
    return text.append('\n').toString();
  }

  /// Returns the agent's command line, without the JVM's arguments.
  private static String options(Path home) {
    Optional<AgentProcess> process = KnownAgents.process(home);
    if (process.isEmpty()) {
      return "the agent is not running\n";
    }
    try {
      String line = Files.readString(Path.of("/proc/" + process.get().pid() + "/cmdline"));
      int begin = line.indexOf("\0agent\0");
      // If the process is not `dcore agent`, omit its arguments, which may contain secrets.
      return begin < 0 ? "another program\n" : line.substring(begin + 1).replace('\0', '\n');
    } catch (IOException _) {
      return "not available on this system\n";
    }
  }

  private static String list(Path home) throws IOException {
    if (!Files.isDirectory(home)) {
      return home + " does not exist\n";
    }
    StringBuilder text = new StringBuilder();
    for (Path each : PrivateFiles.filesOfNodes(home, Integer.MAX_VALUE)) {
      text.append(Files.getLastModifiedTime(each)).append(' ').append(Files.size(each));
      text.append(' ').append(home.relativize(each)).append('\n');
    }
    return text.toString();
  }
}
