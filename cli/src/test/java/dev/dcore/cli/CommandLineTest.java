package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.cluster.ClusterPlan;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Checks that invalid arguments produce a one-sentence error and exit code 1 or 2.
@Tag("real-time")
public final class CommandLineTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "stauts, status",
    "reach, reachability",
    "tset, test",
    "help statsu, status",
    "help kv pt, put",
    "kv gte a, get",
    "kv lsit --help, list",
    "lease keepalive 7, keep-alive",
    "wal verfy ., verify",
    "members --jon, --json",
    "up --coordinatr=raft, --coordinator",
    "lease grant --tll 3s, --ttl",
    "up --coordinator rft, raft",
    "members --view stabel, stable",
    "kv get --read lcal x, local",
    "completion bsh, bash",
    "sim rfat, raft",
    "sim raft --sed 7, --seed",
    "get a, kv get",
    "start, up",
    "--version, version",
    "kv set a b, put",
    "kv rm a, delete",
    "lease renew 7, keep-alive",
    "lease grant 30s, --ttl 30s",
    "voters add n3, --add n3"
  })
  void aMistypedWordGetsASuggestion(String typed, String meant) {
    run(typed.split(" ")).is(2, ", did you mean " + meant + "? ");
  }

  @Test
  void anUnrecognizableWordGetsNoSuggestion() {
    run("frobnicate").is(2, "unknown command 'frobnicate'; see dcore --help");
    run("members", "-x").is(2, "unknown option '-x'; see dcore members --help");
  }

  @Test
  void withJsonAFailureHasItsCodeOnStandardOutput() throws IOException {
    Dcore.Ended ended = run("kv", "get", "a", "--json", "--data-dir", directory.toString());

    JsonObject error = JsonObject.parse(ended.out());
    ended.is(1, error.text("error"));
    assertEquals("UNAVAILABLE", error.text("code"));
    assertEquals("", run("kv", "get", "a", "--data-dir", directory.toString()).out());
  }

  @ParameterizedTest
  @CsvSource({
    "queue take, --visibility-timeout, --time",
    "queue take, --timeout, --wait",
    "queue extend, --visibility-timeout, --time",
    "queue work, --visibility-timeout, --time",
    "lock, --timeout, --wait",
    "elect, --timeout, --wait",
    "sim run, --timeout, --limit",
    "send, --ttl, --within",
    "topic retention, --ttl, --time",
    "topic keep, --ttl, --time",
    "join-token create, --ttl, --expires",
    "access grant, --ttl, --expires"
  })
  void anOptionHasTheCommonSpellingAndItsFormerOne(String command, String now, String former) {
    for (String option : List.of(now, former)) {
      run((command + " " + option + " soon").split(" ")).is(2, "option '" + option + "'");
    }
  }

  @Test
  void helpIsACommandToo() {
    assertEquals(run("--help").out(), run("help").out());
    assertEquals(run("kv", "put", "--help").out(), run("help", "kv", "put").out());
  }

  /// A description that is too long would be wrapped.
  @Test
  void eachCommandHasOneLineInTheList() {
    String list = run().out();
    for (CommandLine command : Main.commandLine().getSubcommands().values()) {
      CommandLine.Model.CommandSpec spec = command.getCommandSpec();
      String line = spec.usageMessage().description()[0];
      assertTrue(list.contains(String.format("  %-16s%s", spec.name(), line) + "\n"), spec.name());
    }
  }

  @Test
  void anUnknownCommand() {
    run("upp").is(2, "upp");
    run("statsu").is(2, "unknown command 'statsu', did you mean status? See dcore --help");
    run("members", "--jsn").is(2, "did you mean --json?");
  }

  @Test
  void theFirstUnknownWordIsReported() {
    run("statsu", "--help").is(2, "'statsu', did you mean status?");
    run("kv", "delet", "x").is(2, "'delet', did you mean delete?");
    run("voters", "--ad", "n1").is(2, "'--ad', did you mean --add?");
    run("leave", "n2").is(2, "'n2', did you mean --agent n2?");
  }

  /// A script passes an empty argument when a variable is unset.
  @Test
  void emptyNamesAreRefused() {
    run("backup", "").is(2, "the path is empty: name a file or directory");
    run("status", "--data-dir=").is(2, "the path is empty: name a file or directory");
    run("leave", "--agent=").is(2, "the value is empty: name an agent, or omit the option");
  }

  @Test
  void aMissingSubcommand() {
    run("kv").is(2, "choose a command: put, get, delete, cas, list or watch; see dcore kv --help");
    run("lease")
        .is(2, "choose a command: grant, keep-alive, revoke or list; see dcore lease --help");
    run("wal").is(2, "choose a command: inspect, verify or salvage; see dcore wal --help");
  }

  @Test
  void aDirectoryWithoutALog() throws Exception {
    run("wal", "verify", directory.toString()).is(1, "there is no log in " + directory);
    Files.writeString(directory.resolve("0000000000000001.log"), "notes of somebody");
    run("wal", "verify", directory.toString()).is(1, "there is no log in " + directory);
  }

  /// A running node's log changes while it is read, which would look like corruption.
  @Test
  void theLogOfANodeThatRuns() throws Exception {
    try (Node node = Node.builder().name("n1").dataDirectory(directory).start()) {
      var _ =
          node.keyValues()
              .bytes()
              .put(new byte[1], new byte[1])
              .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      for (Path log : List.of(directory, directory.resolve("wal"))) {
        run("wal", "verify", log.toString()).says(1, "in use by process");
      }
    }
    assertEquals(0, run("wal", "verify", directory.toString()).exitCode());
    run("wal", "salvage", directory.toString(), directory.resolve("copy").toString())
        .says(1, "a node's log cannot be salvaged");
  }

  @Test
  void aDamagedLogIsSalvaged() throws Exception {
    Path log = directory.resolve("orders");
    try (WriteAheadLog orders =
        WriteAheadLog.open(log, LogConfig.DEFAULT.withSegmentBytes(2 << 20))) {
      for (String order : List.of("tea", "milk, two bottles", "sugar")) {
        orders.append(order.getBytes(StandardCharsets.UTF_8)).durable().join();
      }
    }
    Path segment = log.resolve("0000000000000001.log");
    String bytes = Files.readString(segment, StandardCharsets.ISO_8859_1);
    Files.writeString(segment, bytes.replace("milk", "silk"), StandardCharsets.ISO_8859_1);
    String copy = directory.resolve("copy").toString();

    String said = run("wal", "salvage", log.toString(), copy).succeeded().out();

    assertTrue(said.contains("records 1 to 1; records 2 to 3 and any later ones are lost"), said);
    run("wal", "verify", copy).succeeded();
    run("wal", "salvage", log.toString(), copy).says(1, "already exists");
  }

  @Test
  void aClusterThatDoesNotLetAnAgentIn() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Path home = directory.resolve("n1");
    NodeBuilder stranger =
        Node.builder().name("n2").cluster("other").dataDirectory(directory.resolve("n2"));
    try (Node other = stranger.start();
        Agent agent = Agent.start(Node.builder().name("n1"), home, any)) {
      agent.node().awaitUp(PATIENCE);
      String seed = other.awaitUp(PATIENCE).address().toString();
      for (int attempt = 0; attempt < 2; attempt++) {
        run("join", seed, "--data-dir", home.toString())
            .says(1, "n1 cannot join: " + seed + " refuses: its cluster has the label other");
      }
    }
  }

  @Test
  void anAgentThatDoesNotListenYet() throws Exception {
    Path home = directory.resolve("a");
    var _ = Node.identity(home);
    run("kv", "get", "k", "--data-dir", home.toString())
        .is(1, "the agent of " + home + " is not listening yet");
    run("up", "--data-dir", home.toString()).is(1, home + " belongs to an agent");
    assertTrue(Files.notExists(home.resolve(ClusterFile.NAME)));
  }

  /// A process that listens on a killed agent's port must not receive the agent's token.
  @Test
  void anAgentThatWasKilled() throws Exception {
    try (ServerSocket stranger = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String admin = "127.0.0.1:" + stranger.getLocalPort();
      Path home = Files.createDirectories(directory.resolve("n1"));
      Files.writeString(home.resolve("token"), "secret");
      // This pid belongs to a live process that is not the directory's agent.
      Files.writeString(
          home.resolve("agent.json"),
          "{\"name\":\"n1\",\"cluster\":\"dcore\",\"address\":\"127.0.0.1:1\",\"admin\":\""
              + admin
              + "\",\"pid\":"
              + ProcessHandle.current().pid()
              + ",\"startedAt\":\"2001-01-01T00:00:00Z\"}");
      new ClusterFile(
              "dcore",
              "gossip",
              List.of(new RecordedNode("n1", "127.0.0.1:1", admin, null)),
              List.of(),
              List.of(),
              0,
              "",
              false)
          .write(directory);

      for (Path data : List.of(directory, home)) {
        run("members", "--data-dir", data.toString()).is(1, "no agent of " + data + " answers");
        for (String named : List.of("n1", admin)) {
          run("members", "--data-dir", data.toString(), "--agent", named)
              .is(1, "the agent " + named + " is not running");
        }
        assertEquals(0, run("status", "--data-dir", data.toString()).exitCode());
      }
      stranger.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, stranger::accept);

      run("members", "--agent", admin, "--token-file", home.resolve("token").toString())
          .is(1, "the token was not sent");
      stranger.setSoTimeout(0);
      try (var connection = stranger.accept()) {
        assertEquals(-1, connection.getInputStream().read());
      }
    }
  }

  @Test
  void invalidTimesToLive() {
    String[] store = {"--data-dir", directory.toString()};
    run("lease", "grant", "--ttl", "0", store[0], store[1]).is(2, "a duration must be positive");
    run("lease", "grant", "--ttl", "5x", store[0], store[1]).is(2, "5x");
    run("lease", "grant", "--ttl", "9".repeat(40), store[0], store[1]).is(2, "such as 30s");
    run("kv", "put", "--ttl", "-1", "k", "v", store[0], store[1]).is(2, "-1");
    run("kv", "put", "--ttl", "1s", "--lease", "7", "k", "v", store[0], store[1]).is(2, "not both");
    run("kv", "put", "--lease", "0", "k", "v", store[0], store[1])
        .is(2, "no lease has the number 0");
  }

  @Test
  void anUnknownOption() {
    run("members", "--jsn").is(2, "--jsn");
  }

  @Test
  void aCoordinatorThatAgentsCannotShare() {
    run("up", "--coordinator", "memory", "--data-dir", directory.toString())
        .is(2, "is for programs in one JVM");
    run("up", "--coordinator", "consul", "--data-dir", directory.toString())
        .is(2, "no coordinator \"consul\"; there are: raft, gossip, etcd, zookeeper");
    run("up", "--endpoints", "127.0.0.1:1", "--data-dir", directory.toString())
        .is(2, "--endpoints requires --coordinator etcd or zookeeper");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "101", "many"})
  void anInvalidNumberOfNodes(String nodes) {
    run("up", "--nodes", nodes, "--data-dir", directory.toString()).is(2, "--nodes");
  }

  @Test
  void anInvalidLabel() {
    run("up", "--cluster", "a b", "--data-dir", directory.toString()).is(2, "a b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "members",
        "monitor",
        "status",
        "leave",
        "down",
        "topology",
        "reachability",
        "tags"
      })
  void aDirectoryWithoutACluster(String command) {
    run(command, "--data-dir", directory.toString()).is(1, "dcore up");
  }

  @Test
  void aRestoreIntoADirectoryThatNoAgentUsed() throws Exception {
    Path file = Files.writeString(directory.resolve("backup"), "");
    Path mistyped = directory.resolve("nope");
    run("restore", file.toString(), "--data-dir", mistyped.toString())
        .is(1, "neither a cluster nor an agent");
    assertTrue(Files.notExists(mistyped));
  }

  @Test
  void aTagWithoutAValue() {
    run("tags", "--set", "zone", "--data-dir", directory.toString())
        .is(2, "Value for option '--set' (KEY=VALUE) should be in KEY=VALUE format");
  }

  @Test
  void missingEmptyAndOversizedArgumentsAreUsageErrors() {
    run("kv", "delete").is(2, "dcore: missing required argument");
    run("tags", "--set", "=x").is(2, "it is empty: give a value");
    run("kv", "put", "k".repeat(1_025), "v").is(2, "the key has 1025 bytes; the limit is 1024");
    run("kv", "get", "k".repeat(65_537)).is(2, "the key has 65537 bytes; the limit is 65536");
  }

  @Test
  void aTagThatIsSetAndDeleted() {
    run("tags", "--set", "a=b", "--delete", "a", "--data-dir", directory.toString())
        .is(2, "both set and deleted");
  }

  @Test
  void aRoundTripToNoMember() {
    run("rtt", "n1").is(2, "TO");
  }

  @Test
  void anAgentThatIsNotRecorded() throws Exception {
    recordTwoNodes();
    for (String command : List.of("members", "status")) {
      run(command, "--agent", "n7", "--data-dir", directory.toString()).is(2, "n1, n2");
    }
  }

  @Test
  void anAgentThatDoesNotRun() throws Exception {
    recordTwoNodes();
    run("members", "--agent", "n1", "--data-dir", directory.toString()).is(1, "n1 is not running");
  }

  @Test
  void anAddressWithoutAToken() {
    run("members", "--agent", "127.0.0.1:1", "--data-dir", directory.toString())
        .is(1, "--token-file");
  }

  @Test
  void anAgentWithAnIllegalName() {
    run("agent", "--name", "a b", "--data-dir", directory.toString()).is(2, "a b");
  }

  @Test
  void anAgentWithoutAPort() {
    run("agent", "--name", "n1", "--bind", "127.0.0.1", "--data-dir", directory.toString())
        .is(2, "HOST:PORT");
  }

  @Test
  void anAddressIsRefusedAsItWasTyped() {
    run("agent", "--name", "n1", "--bind", "::1:0", "--data-dir", directory.toString())
        .is(2, "\"::1:0\"");
  }

  @Test
  void anAgentOffLoopback() {
    run("agent", "--name", "n1", "--bind", "0.0.0.0:0", "--data-dir", directory.toString())
        .is(1, "--advertise");
  }

  @Test
  void anAgentWithATokenAndWithoutACertificate() {
    String home = directory.toString();
    run("agent", "--name", "n1", "--data-dir", home, "--insecure", "--join-token-file", "t")
        .is(2, "cannot be combined");
  }

  @Test
  void aDataDirectoryBelowAFile() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "");
    run("up", "--detach", "--data-dir", file.resolve("data").toString()).is(1, "--data-dir");
  }

  /// Standard error must be empty, because picocli warns there about text that it cannot format.
  @Test
  void everyCommandHasHelp() {
    assertAll(
        every(Main.commandLine())
            .map(CommandLine::getCommandSpec)
            .map(
                spec ->
                    () -> {
                      String name = spec.qualifiedName();
                      Ended ended = run((name + " --help").substring("dcore ".length()).split(" "));
                      assertEquals(0, ended.exitCode(), name);
                      assertEquals("", ended.err(), name);
                      assertTrue(ended.out().contains(name), ended.out());
                      assertTrue(
                          ended.out().contains("--json") || !spec.subcommands().isEmpty(),
                          ended.out());
                    }));
  }

  /// The command list shows only the first line of a description. Long lines are wrapped on output,
  /// so they need no manual breaks.
  @Test
  void eachLineOfHelpEndsWithPunctuation() {
    assertAll(
        every(Main.commandLine())
            .map(CommandLine::getCommandSpec)
            .flatMap(
                spec ->
                    Stream.concat(
                            Stream.of(spec.usageMessage().description()),
                            spec.args().stream().flatMap(each -> Stream.of(each.description())))
                        .map(
                            line ->
                                () ->
                                    assertTrue(
                                        line.matches("(?s).*([.)_-]|%n)"),
                                        spec.qualifiedName() + ": " + line))));
  }

  private static Stream<CommandLine> every(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(CommandLineTest::every));
  }

  @Test
  void theUsageOfCasNamesEachArgumentOnce() {
    String help = run("kv", "cas", "--help").out();
    assertTrue(help.contains("KEY [EXPECTED] VALUE\n"), help);
  }

  @Test
  void aNonNumericLease() {
    run("lease", "revoke", "mine").is(2, "\"mine\" is not a whole number");
  }

  @Test
  void aBackupIntoADirectoryThatIsNotThere() {
    run("backup", directory.resolve("nope/file").toString()).is(1, "there is no directory");
  }

  @Test
  void aKeyWithInvalidBase64() {
    run("kv", "get", "base64:?", "--data-dir", directory.toString()).is(2, "not valid base64");
  }

  @Test
  void anInvalidTokenFile() throws Exception {
    Path file = Files.writeString(directory.resolve("notes"), "two\nlines");
    run("members", "--agent", "127.0.0.1:1", "--token-file", file.toString())
        .is(1, "holds no token");
  }

  @Test
  void anEndlessValueOnStandardInput() {
    InputStream endless =
        new InputStream() {
          @Override
          public int read() {
            return 'x';
          }
        };
    putFrom(endless).is(2, "more than 512 KiB");
  }

  /// This happens when a shell variable is unset.
  @Test
  void aMissingValue() {
    putFrom(InputStream.nullInputStream()).is(2, "pass '' to store an empty value");
  }

  private Ended putFrom(InputStream input) {
    return Dcore.execute(
        input,
        () -> Main.execute(Map.of(), "kv", "put", "key", "--data-dir", directory.toString()));
  }

  @Test
  void listsAsScriptsWriteThem() {
    String[] agent = {"agent", "--name", "n1", "--data-dir", directory.toString(), "--voters"};
    run(with(agent, " a\r\n,a")).is(2, "each listed once, not a,a");
    run(with(agent, "a,,b")).is(2, "the list has an empty item");
    run(with(agent, "")).is(2, "it is empty");
  }

  private static String[] with(String[] arguments, String last) {
    return Stream.concat(Stream.of(arguments), Stream.of(last)).toArray(String[]::new);
  }

  @Test
  void completionKnowsTheCommandsAndTheirOptions() {
    String script = run("completion").out();
    assertEquals(script, run("completion", "bash").out());
    assertTrue(script.contains("explain") && script.contains("--detach"), script);
    assertTrue(script.contains("bench check test soak example fmt"), script);
  }

  @Test
  void valuesAreCompletedAsTheyAreWritten() {
    every(Main.commandLine())
        .flatMap(command -> command.getCommandSpec().args().stream())
        .filter(argument -> argument.completionCandidates() != null)
        .forEach(
            argument ->
                argument
                    .completionCandidates()
                    .forEach(value -> assertEquals(value.toLowerCase(Locale.ROOT), value)));
  }

  /// These options only refine `--detect-within`, so they are rejected without it.
  @Test
  void detectionOptionsWithoutADetectionTime() {
    run("agent", "--name", "n1", "--loss", "5%", "--data-dir", directory.toString())
        .is(2, "--detect-within 3s");
    run("up", "--mistakes-per-day", "1", "--data-dir", directory.toString())
        .is(2, "--detect-within 3s");
  }

  @Test
  void aMisspeltOptionIsReportedBeforeAMissingOne() {
    run("agent", "--nam", "n1").is(2, "unknown option '--nam', did you mean --name? See");
  }

  private void recordTwoNodes() throws CommandFailed {
    ClusterPlan.make(
            directory, new ClusterPlan.Request(2, null, "gossip", null, true, List.of(), List.of()))
        .cluster()
        .write(directory);
  }

  public static Ended run(String... arguments) {
    return run(Map.of(), arguments);
  }

  /// @param environment the environment variables from which commands read options
  static Ended run(Map<String, String> environment, String... arguments) {
    return Dcore.execute(InputStream.nullInputStream(), () -> Main.execute(environment, arguments));
  }
}
