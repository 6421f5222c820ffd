package dev.dcore.checks.released;

import static dev.dcore.checks.released.Calls.MONTH_MILLIS;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.cli.cluster.FreePorts;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.ProjectRoot;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Uses the agents of a release to record the data that [ReleasedDataIT] opens. It runs only when
/// selected explicitly:
///
/// ```sh
/// ./dcore test -pl checks -Dtest=RecordRelease -Ddcore.release=0.7 -Ddcore.commit=6a329db35
/// ```
///
/// A recording consists of `NAME.zip`, the data directory, and `NAME.json`, the agents' responses
/// to queries about that data. Recordings that end with a graceful shutdown, `shared` and `members`
/// also have a backup, `NAME.dcb`. Except in `members`, everything is stored twice: as `early`
/// before a checkpoint of the store, and as `late` in the log after the checkpoint.
@Needs("git")
class RecordRelease {
  /// Text logs are excluded because they contain paths on the recording machine.
  private static final Pattern LEFT_OUT = Pattern.compile("agent\\.(log|out)|LOG(\\.old.*)?");

  @TempDir private Path directory;

  private final List<String> questions = new ArrayList<>();
  private final JsonObject facts = new JsonObject();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, Child> agents = new LinkedHashMap<>();
  private Release release;
  private Calls calls;
  private Path into;

  @BeforeEach
  void build() throws Exception {
    release = Release.built(property("dcore.commit"));
    calls = new Calls(directory.resolve(".dcore"));
    into =
        Files.createDirectories(Path.of("src/test/resources/released", property("dcore.release")));
  }

  @AfterEach
  void down() throws Exception {
    http.close();
    agents.values().forEach(Child::close);
    new Dcore(directory).run("down");
  }

  @ParameterizedTest
  @CsvSource({"memory, stopped", "memory, killed", "rocksdb, stopped", "rocksdb, killed"})
  void cluster(String state, String end) throws Exception {
    String name = state + "-" + end;
    String shop = Path.of("src/test/java", Shop.class.getName().replace('.', '/')) + ".java";
    int port = FreePorts.find(3, Set.of()).getFirst();
    release.run(
        directory,
        "up",
        "--detach",
        "--cluster=" + name,
        "--state=" + state,
        "--app=" + shop,
        "--etcd=" + port,
        "--etcd-insecure");
    RecordedEtcd etcd = new RecordedEtcd(http, URI.create("http://127.0.0.1:" + port));
    LongLivedCertificates.replaceAll(calls.data());
    calls.awaitShop("n1", "holding", "false");
    calls.awaitShop("n2", "open", "true");
    calls.awaitShop("n3", "holding", "false");
    new RecordedRights(calls, facts).revokeCertificates();
    secrets();
    everything("early");
    JsonObject earlyEtcd = etcd.record("early", 1_001);
    etcd.recordUser("early");
    calls.shop("n1", "fill n2");
    for (String agent : List.of("n1", "n2", "n3")) {
      calls.agent(agent).post("/v1/store/checkpoint");
    }
    everything("late");
    facts.put("etcd", List.of(earlyEtcd, etcd.record("late", 1_002)));
    etcd.recordUser("late");
    etcd.enableAuthentication();
    questions.addAll(
        List.of("/v1/config/list", "/v1/resources?type=room", "/v1/message/dead?limit=100"));
    writeAnswers(name, "/v1/queue", "/v1/topic");
    if (end.equals("stopped")) {
      release.run(directory, "backup", into.resolve(name + ".dcb").toString());
    }

    // n2 handles a message, but the sender never gets the acknowledgement and will resend it.
    calls.shop("n1", "sell n2 held");
    calls.awaitShop("n2", "holding", "true");
    stop("n1", end);
    calls.shop("n2", "resume");
    calls.awaitShop("n2", "sold held", "1");
    stop("n3", end);
    stop("n2", end);
    // The port may be in use on the machine that opens the recording.
    new Dcore(directory).cluster().withEtcd(0, false).write(calls.data());
    archive(name);
  }

  /// Records the store of a standalone agent.
  @Test
  void own() throws Exception {
    release.run(
        directory,
        "up",
        "--detach",
        "--cluster",
        "own",
        "--nodes",
        "1",
        "--coordinator",
        "gossip",
        "--shared-keys=false");
    LongLivedCertificates.replaceAll(calls.data());
    store("early");
    calls.post("/v1/store/checkpoint");
    store("late");
    writeAnswers("own", "/v1/queue", "/v1/topic");
    release.run(directory, "backup", into.resolve("own.dcb").toString(), "--agent", "n1");
    stop("n1", "stopped");
    archive("own");
  }

  /// Records keys, settings and services that two agents share by gossip. One agent shuts down
  /// gracefully and the other is killed.
  @Test
  void shared() throws Exception {
    release.run(
        directory,
        "up",
        "--detach",
        "--cluster=shared",
        "--nodes=2",
        "--coordinator=gossip",
        "--shared-keys");
    LongLivedCertificates.replaceAll(calls.data());
    for (String age : RecordedContents.AGES) {
      questions.addAll(new RecordedSharedKeys(calls, age).record());
      configuration(age);
      new RecordedRights(calls, facts).record(age);
    }
    writeAnswers("shared", "/v1/config/list", "/v1/access");
    release.run(directory, "backup", into.resolve("shared.dcb").toString(), "--agent", "n1");
    stop("n1", "killed");
    stop("n2", "stopped");
    archive("shared");
  }

  /// Records a cluster that manages its voters; see [RecordedMembers]. The voters are killed, and
  /// only `n2` has a checkpoint after the last commands.
  @Test
  void members() throws Exception {
    String authority = calls.data().resolve("credentials").toString();
    Child.run(PATIENCE, release.command("certs", "init", authority, "--cluster=members"));
    String seed = "127.0.0.1:" + FreePorts.find(1, Set.of()).getFirst();
    var members = new RecordedMembers(calls, facts);
    start("n1", seed, "--lasting", "--bind=" + seed);
    start("n2", seed, "--lasting");
    start(RecordedMembers.REPLACED, seed);
    awaitStore("n1", "n2", RecordedMembers.REPLACED);
    members.grantLease();
    start("n3", seed, "--lasting");
    awaitStore("n3");
    leave(RecordedMembers.REPLACED);
    Calls.await("n3 has the vote", () -> calls.voters().equals(RecordedMembers.VOTERS));
    calls.post("/v1/write-off", "member", RecordedMembers.REPLACED);
    members.foldFormerHolders();

    start(RecordedMembers.WITHOUT_REPLICA, seed, "--no-replica");
    start(RecordedMembers.WRITTEN_OFF, seed, "--temporary");
    for (String name : List.of(RecordedMembers.WITHOUT_REPLICA, RecordedMembers.WRITTEN_OFF)) {
      awaitStore(name);
      members.contribute(name);
      Calls.await(name + " has registered", () -> members.hasService(name));
    }
    agents.get(RecordedMembers.WRITTEN_OFF).signal("KILL");
    Calls.await("it is dead", () -> members.state(RecordedMembers.WRITTEN_OFF).equals("dead"));
    calls.post("/v1/write-off", "member", RecordedMembers.WRITTEN_OFF);
    Calls.await("its service is gone", () -> !members.hasService(RecordedMembers.WRITTEN_OFF));

    members.swapInAFullStore();
    Thread.sleep(Duration.ofSeconds(10)); // The lease is certainly old enough after this.
    members.renewLease();
    calls.agent("n2").post("/v1/store/checkpoint");
    writeAnswers("members", "/v1/kv/list?prefix=swapped", "/v1/access");
    String n1 = "--data-dir=" + calls.data().resolve("n1");
    Child.run(PATIENCE, release.command("backup", into.resolve("members.dcb").toString(), n1));
    leave(RecordedMembers.WITHOUT_REPLICA);
    for (String voter : RecordedMembers.VOTERS) {
      agents.get(voter).signal("KILL");
    }
    LongLivedCertificates.replaceAll(calls.data());
    archive("members");
  }

  /// Starts an agent whose store is small enough to fill.
  private void start(String name, String seed, String... options) throws Exception {
    List<String> command = release.command("agent", "--cluster=members", "--name=" + name);
    command.addAll(List.of("--expect=3", "--join=" + seed, "--memory=256m"));
    command.addAll(List.of("--election-timeout=5s", "--admin=127.0.0.1:0"));
    command.add("--data-dir=" + calls.data().resolve(name));
    command.add("--authority-dir=" + calls.data().resolve("credentials"));
    command.addAll(List.of(options));
    if (command.stream().noneMatch(option -> option.startsWith("--bind"))) {
      command.add("--bind=127.0.0.1:0");
    }
    agents.put(name, Child.start(name, command, directory.resolve(name + ".out")));
  }

  private void awaitStore(String... names) throws Exception {
    for (String name : names) {
      Calls.await(
          name + " serves the store",
          () -> {
            agents.get(name).requireRunning();
            return AgentFacts.read(calls.data().resolve(name)).isPresent()
                && calls.agent(name).get("/v1/kv/list").containsKey("keys");
          });
    }
  }

  private void leave(String name) throws Exception {
    ProcessHandle process = ProcessHandle.of(agents.get(name).pid()).orElseThrow();
    agents.get(name).signal("TERM");
    Calls.await("the end of " + name, () -> !process.isAlive());
  }

  private void everything(String age) throws Exception {
    store(age);
    new RecordedRights(calls, facts).record(age);
    configuration(age);
    resource(age);
    messages(age);
    questions.addAll(new RecordedCrdts(calls, age).record(List.of("n1", "n2", "n3")));
    calls.shop("n2", "journal " + age);
    assertEquals("after", calls.shop("n2", "swap swapped-" + age));
    questions.add("/v1/kv/list?prefix=swapped-" + age);
    calls.shop("n2", "work worked-" + age);
    calls.post("/v1/services/" + age, "port", 8080, "tag", List.of("v1", age));
    calls.agent("n2").post("/v1/services/" + age, "port", 8081);
    questions.add("/v1/services/" + age);
    facts.put("lockToken", calls.lock("lock"));
  }

  private void store(String age) throws Exception {
    keys(age);
    jobs(age);
    topic(age);
    quotas(age);
  }

  /// The quota covers one key written before the quota was set and one written after.
  private void quotas(String age) throws IOException {
    String prefix = "limited-" + age + "/";
    calls.send("PUT", "/v1/kv", "before", "key", prefix + "before");
    calls.send("PUT", "/v1/quota", "", "prefix", prefix, "bytes", RecordedContents.QUOTA_BYTES);
    calls.send("PUT", "/v1/kv", "after", "key", prefix + "after");
    calls.send("PUT", "/v1/quota", "", "prefix", "freed-" + age + "/", "bytes", 1);
    calls.agent("n1").delete("/v1/quota", "prefix", "freed-" + age + "/");
    questions.add("/v1/quota");
  }

  private void keys(String age) throws Exception {
    String prefix = age + "/";
    for (String value : List.of("one", "two", "drei: äöü 三")) {
      calls.send("PUT", "/v1/kv", value, "key", prefix + "text");
    }
    calls.send("PUT", "/v1/kv", "", "key", prefix + "empty");
    // RocksDB uses a different layout for values above 4 KiB.
    calls.send("PUT", "/v1/kv", "large".repeat(1_000), "key", prefix + "large");
    byte[] bytes = {0, (byte) 0xff, (byte) 0xc0, '\n'};
    calls.agent("n1").send("PUT", "/v1/kv", bytes, "key", (prefix + "ÿ").getBytes(ISO_8859_1));
    calls.send("PUT", "/v1/kv", "timed", "key", prefix + "timed", "ttl", MONTH_MILLIS);
    long lease = calls.post("/v1/lease", "ttl", MONTH_MILLIS).number("lease");
    calls.send("PUT", "/v1/kv", "leased", "key", prefix + "leased", "lease", lease);
    calls.send("PUT", "/v1/kv", "deleted", "key", prefix + "deleted");
    long last = calls.agent("n1").delete("/v1/kv", "key", prefix + "deleted").number("position");
    facts.put(age + "History", calls.history(prefix, last));
    questions.add("/v1/kv/list?prefix=" + prefix);
    for (String key : List.of("timed", "leased")) {
      long its = calls.get("/v1/kv", "key", prefix + key).number("lease");
      questions.add("/v1/lease?limit=1&after=" + (its - 1));
    }
  }

  /// Creates one job in each state, with the name of the state as its body and id.
  private void jobs(String queue) throws Exception {
    calls.post("/v1/queue/ack", "queue", queue, "receipt", putAndTake(queue, "done", 5));
    calls.post("/v1/queue/release", "queue", queue, "receipt", putAndTake(queue, "dead", 1));
    facts.put(queue + "Receipt", putAndTake(queue, "in-flight", 5));
    calls.post("/v1/queue/release", "queue", queue, "receipt", putAndTake(queue, "retried", 5));
    calls.send("POST", "/v1/queue/put", "ready", "queue", queue, "id", "ready");
    calls.send(
        "POST", "/v1/queue/put", "delayed", "queue", queue, "id", "delayed", "delay", MONTH_MILLIS);
    questions.add("/v1/queue/jobs?queue=" + queue);
    questions.add("/v1/queue/jobs?dead=true&queue=" + queue);
  }

  /// @return the receipt
  private String putAndTake(String queue, String job, int attempts) throws IOException {
    calls.send("POST", "/v1/queue/put", job, "queue", queue, "id", job, "attempts", attempts);
    return calls.take(queue, 1).getFirst().text("receipt");
  }

  /// Publishes three messages. The subscriber `afterN` has handled N of them.
  private void topic(String topic) throws Exception {
    for (String message : List.of("first", "second", "third")) {
      calls.send("POST", "/v1/topic/publish", message, "topic", topic);
    }
    calls.post("/v1/topic/keep", "topic", topic, "time", MONTH_MILLIS, "bytes", 1 << 20);
    for (int handled : List.of(0, 1, 3)) {
      String subscriber = "after" + handled;
      long reader = calls.read(topic, subscriber).number("reader");
      calls.post(
          "/v1/topic/release?topic=%s&subscriber=%s&reader=%d&handled=%d"
              .formatted(topic, subscriber, reader, handled));
    }
    questions.add("/v1/topic/messages?number=1&topic=" + topic);
  }

  private void configuration(String key) throws Exception {
    for (String value : List.of("{\"rps\": 100}", "{\"rps\": 200}")) {
      calls.send("PUT", "/v1/config", value, "key", key, "by", "ann");
    }
    calls.post("/v1/config/rollback", "key", key, "by", "bob");
    calls.send("PUT", "/v1/config", "gone", "key", key + "-deleted", "by", "ann");
    calls.agent("n1").delete("/v1/config", "key", key + "-deleted", "by", "bob");
    questions.add("/v1/config/history?key=" + key);
    questions.add("/v1/config/history?key=" + key + "-deleted");
  }

  private void resource(String name) throws Exception {
    calls.post("/v1/resources/create?type=room&weight=3&tags=floor%3D2&from=a&to=n&name=" + name);
    calls.shop("n1", "say " + name + " recorded");
  }

  /// The shop of n2 is open and that of n3 is closed.
  private void messages(String age) throws Exception {
    calls.shop("n1", "sell n2 " + age + "-delivered");
    calls.awaitShop("n2", "sold " + age + "-delivered", "1");
    long dead = Long.parseLong(calls.shop("n1", "sell-briefly n3 " + age + "-dead"));
    Calls.await(
        "a dead letter",
        () ->
            !calls
                .get("/v1/message/dead", "limit", 1, "after", dead - 1)
                .list("letters")
                .isEmpty());
    calls.shop("n1", "sell n3 " + age + "-waiting");
  }

  private void secrets() throws Exception {
    calls.post("/v1/keys");
    calls.post("/v1/keys/use", "number", 2);
    facts.put("accessToken", calls.post("/v1/access", "name", "ann", "role", "read").text("token"));
    facts.put(
        "expiredToken", calls.post("/v1/access?name=bob&role=operate&expires=1").text("token"));
    facts.put("revokedToken", calls.post("/v1/access?name=eve&role=read").text("token"));
    calls.agent("n1").delete("/v1/access", "name", "eve");
    facts.put("joinToken", calls.shop("n1", "token " + LongLivedCertificates.VALID));
    questions.addAll(List.of("/v1/keys", "/v1/access", "/v1/certificates"));
  }

  private void writeAnswers(String name, String... more) throws IOException {
    questions.addAll(List.of(more));
    JsonObject answers = new JsonObject();
    for (String question : questions) {
      answers.put(question, calls.get(question));
    }
    Files.writeString(
        into.resolve(name + ".json"), Output.prettyJson(facts.with("answers", answers)) + "\n");
  }

  private void stop(String agent, String end) throws Exception {
    long pid = new Dcore(directory).pid(agent);
    if (end.equals("killed")) {
      Dcore.signal("KILL", pid);
    } else {
      release.run(directory, "leave", "--agent", agent);
      Calls.await(
          "the end of " + agent,
          () ->
              new Dcore(directory)
                  .cluster()
                  .node(agent)
                  .orElseThrow()
                  .running(calls.data())
                  .isEmpty());
    }
  }

  private void archive(String name) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(calls.data())) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    assertTrue(files.stream().anyMatch(file -> file.endsWith("authority.pem")));
    try (var zip = new ZipOutputStream(Files.newOutputStream(into.resolve(name + ".zip")))) {
      zip.setLevel(Deflater.BEST_COMPRESSION);
      for (Path file : files) {
        if (!LEFT_OUT.matcher(file.getFileName().toString()).matches()) {
          byte[] bytes = Files.readAllBytes(file);
          assertNamesNoPath(file, bytes);
          zip.putNextEntry(new ZipEntry(calls.data().relativize(file).toString()));
          zip.write(bytes);
        }
      }
    }
  }

  private void assertNamesNoPath(Path file, byte[] bytes) {
    String text = new String(bytes, ISO_8859_1);
    for (Path path : List.of(directory, ProjectRoot.find())) {
      assertFalse(text.contains(path.toString()), file + " names a path of this machine");
    }
  }

  private static String property(String name) {
    return Objects.requireNonNull(System.getProperty(name), "set -D" + name);
  }
}
