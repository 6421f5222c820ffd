package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the queue commands on one agent with a standalone store.
@Tag("real-time")
class QueueCommandsTest {
  @TempDir private static Path directory;
  private static Agent agent;

  @BeforeAll
  static void start() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1"), directory, any);
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  void jobGoesFromPutToAck() {
    succeeds("put", "by hand", "two\nlines \u001b[1m", "--id", "one");
    assertTrue(succeeds("put", "by hand", "other", "--id", "one").contains("nothing was added"));
    String[] taken = succeeds("take", "by hand", "--time", "1h").split("  ", 2);
    assertEquals("two\nlines \u001b[1m\n", taken[1]);
    run("take", "by hand").is(1, "no job is available");
    assertTrue(succeeds("list", "by hand").contains("taken  1 of 5"));

    succeeds("extend", "by hand", taken[0]);
    succeeds("ack", "by hand", taken[0]);

    run("ack", "by hand", taken[0]).is(1, "no longer yours");
    run("release", "by hand", "strange").is(2, "receipt must be");
    assertEquals("no jobs found\n", succeeds("list", "by hand"));
  }

  @Test
  void deadJobsAreRetriedAndDeleted() throws Exception {
    succeeds("put", "dead", "{\"a\": 1}", "--attempts", "1");
    JsonObject taken = JsonObject.parse(succeeds("take", "dead", "--json")).list("jobs").getFirst();
    assertEquals("{\"a\": 1}", taken.exact("body"));
    String failure = "no route\n\tto \u001b[1m \"host\"";
    succeeds("release", "dead", taken.text("receipt"), "--failure", failure);
    assertTrue(succeeds("list", "dead", "--dead").endsWith("no route to ?[1m \"host\"\n"));
    JsonObject dead = JsonObject.parse(succeeds("list", "dead", "--json")).list("jobs").getFirst();
    assertEquals(failure, dead.exact("failure"));
    assertTrue(succeeds("list").contains("dead"));

    assertEquals("retried 1 job\n", succeeds("retry", "dead", "--dead"));
    run("retry", "dead", "--dead").is(1, "no job is dead");
    assertEquals("deleted 1 job\n", succeeds("delete", "dead", taken.number("job") + ""));
    run("delete", "dead").is(2, "--dead");
    run("put", "dead", "x", "--attempts", "0").is(2, "attempts");
  }

  @Test
  @Needs("posix")
  void aDeadJobHoldsBackItsKeyAndTheDoctorSaysSo() throws Exception {
    succeeds("put", "keyed", "one", "--key", "ann", "--attempts", "1");
    succeeds("put", "keyed", "two", "--key", "ann");
    JsonObject taken =
        JsonObject.parse(succeeds("take", "keyed", "--json")).list("jobs").getFirst();
    assertEquals("ann", taken.text("key"));
    succeeds("release", "keyed", taken.text("receipt"));

    run("take", "keyed").is(1, "no job is available");
    assertTrue(succeeds("list", "keyed").contains("ann  held back  0 of 5"));
    assertTrue(succeeds("list").contains("HELD BACK"));
    assertTrue(doctor().contains("dead jobs hold back 1 key in the queue \"keyed\""), doctor());

    succeeds("retry", "keyed", "--dead");
    Path done = directory.resolve("keyed");
    String command = "echo \"$DCORE_JOB_KEY $(cat)\" >>\"$0\"";
    succeeds("work", "keyed", "--idle", "1s", "--", "sh", "-c", command, done.toString());
    assertEquals(List.of("ann one", "ann two"), Files.readAllLines(done));
    assertFalse(doctor().contains("hold back"));
    run("put", "keyed", "x", "--key", "a\tb").is(1, "a job's key must");
    run("put", "keyed", "x", "--key", "").is(2, "a job's key must not be empty");
  }

  private static String doctor() {
    String out = CommandLineTest.run("doctor", "--data-dir", directory.toString()).out();
    return out.replaceAll("\\s+", " ");
  }

  @Test
  void aRetryEndsADelay() throws Exception {
    String put = succeeds("put", "delayed", "x", "--delay", "1h", "--json");
    String job = JsonObject.parse(put).number("job") + "";

    assertEquals("retried 1 job\n", succeeds("retry", "delayed", job));

    succeeds("take", "delayed");
    run("retry", "delayed", job).is(1, "no dead or delayed job has this number");
  }

  @Test
  @Needs("posix")
  void deadJobKeepsTheExitCodeOfItsCommand() {
    succeeds("put", "exit", "x", "--attempts", "1");
    succeeds("work", "exit", "--idle", "100ms", "--", "sh", "-c", "exit 7");
    assertTrue(succeeds("list", "exit").endsWith("the command failed with exit code 7\n"));
    succeeds("delete", "exit", "--all");
  }

  @Test
  @Needs("posix")
  void workerRunsACommandForEachJobUntilItSucceeds() throws Exception {
    Path done = directory.resolve("done");
    succeeds("put", "work", "it's \"here\"");
    succeeds(
        "work",
        "work",
        "--idle",
        "3s",
        "--",
        "sh",
        "-c",
        "echo \"$DCORE_ATTEMPT $(cat)\" >>\"$0\"; test $DCORE_ATTEMPT = 2",
        done.toString());

    assertEquals(List.of("1 it's \"here\"", "2 it's \"here\""), Files.readAllLines(done));
    assertFalse(succeeds("list").contains("work"));
    succeeds("put", "work", "x");
    run("work", "work", "--", directory.resolve("none").toString()).is(1, "cannot be run");
    assertTrue(succeeds("list", "work").contains("waiting  0 of 5"));
  }

  /// The job is passed as a file, because a pipe would deliver only part of it if the worker died.
  @Test
  @Needs("posix")
  void aCommandHasItsWholeJobBeforeItStarts() throws Exception {
    Path done = directory.resolve("whole");
    String job = "x".repeat(100_000);
    succeeds("put", "whole", job);
    String command = "test -f /dev/stdin && cat >\"$0\"";
    succeeds("work", "whole", "--idle", "1s", "--", "sh", "-c", command, done.toString());

    assertEquals(job, Files.readString(done));
  }

  @Test
  void aQueueIsEmptiedByOneCommand() {
    succeeds("put", "emptied", "taken");
    succeeds("take", "emptied");
    succeeds("put", "emptied", "waiting");

    run("delete", "emptied", "--all", "--dead").is(2, "or --all");
    assertEquals("deleted 2 jobs\n", succeeds("delete", "emptied", "--all"));
    run("delete", "emptied", "--all").is(1, "has no jobs");
  }

  @Test
  void aSavedListGivesItsJobsInUtf8OrIsRefused() throws Exception {
    String json = "{\n  \"to\": [\"}\\\"\",\n 2]\n}";
    String list = "\uFEFFkäse.jpg\r\n\r\n [WARN] {\r\n" + json + "\n \n";
    assertEquals("added 3 jobs\n", putAll(list.getBytes(UTF_8)).succeeded().out());
    List<String> bodies = new ArrayList<>();
    for (JsonObject job :
        JsonObject.parse(succeeds("take", "saved", "--max", "9", "--time", "1h", "--json"))
            .list("jobs")) {
      bodies.add(job.exact("body"));
    }
    assertEquals(List.of("\"käse.jpg\"", "\" [WARN] {\"", json), bodies);
    for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
      for (String text : List.of(list, "a.jpg\r\nb.jpg")) {
        putAll(text.getBytes(charset)).is(1, "added 0 jobs, and then: line 1 is not UTF-8 text");
      }
    }
    putAll("\nkäse.jpg".getBytes(ISO_8859_1))
        .is(1, "added 0 jobs, and then: line 2 is not UTF-8 text");
    putAll("[\n1 2\n]".getBytes(UTF_8)).is(1, "lines 1 to 3 begin as JSON");
  }

  private static Dcore.Ended putAll(byte[] input) {
    return new Dcore(directory)
        .runWithInput(input, "queue", "put", "saved", "--data-dir", directory.toString());
  }

  @Test
  void aWaitEndsWhenItsClientLeaves() throws Exception {
    AdminClient client = AdminClient.of(agent.facts(), directory).within(PATIENCE);
    CompletableFuture<Void> left = CompletableFuture.completedFuture(null);

    // The agent closes the connection. Had it waited for the full timeout, it would have responded.
    assertThrows(
        AdminClient.Unanswered.class,
        () -> client.postUntil(left, "/v1/queue/take", "queue", "left", "wait", 20_000));

    succeeds("put", "left", "next", "--attempts", "1");
    assertTrue(succeeds("take", "left", "--wait", "20s").endsWith("next\n"));
  }

  @Test
  @Needs("posix")
  void aStoppedWorkerWaitsForAllItsProcessesAndCostsNoAttempt() throws Exception {
    Path said = directory.resolve("stopped");
    Process worker = startWorker("stopped", said);

    worker.toHandle().destroy();

    assertEquals(0, worker.waitFor());
    assertEquals("cleaned", Files.readAllLines(said).getLast());
    assertTrue(succeeds("list", "stopped").contains("waiting  0 of 1"));
  }

  @Test
  @Needs("posix")
  void aCommandEndsWithItsKilledWorker() throws Exception {
    ChildCommand.killAndAwaitDescendants(startWorker("killed", directory.resolve("killed")));
  }

  /// A command's `DCORE_COMMANDS` ends with the id of its guard and its own number.
  @Test
  @Needs("posix")
  void jobsShareAGuardThatEndsTheLastWithItsKilledWorker() throws Exception {
    Path said = Files.createFile(directory.resolve("series"));
    for (String seconds : List.of("0", "0", "600")) {
      succeeds("put", "series", seconds);
    }
    String script = "echo $DCORE_FENCING_TOKEN ${DCORE_COMMANDS%-*} >>$0; exec sleep $(cat)";
    Process worker =
        ChildCommand.start(
            "queue",
            "work",
            "series",
            "--data-dir=" + directory,
            "--",
            "sh",
            "-c",
            script,
            said.toString());
    try {
      Dcore.await("the third job runs", PATIENCE, () -> Files.readAllLines(said).size() == 3);
    } finally {
      ChildCommand.killAndAwaitDescendants(worker);
    }

    List<String[]> jobs = Files.readAllLines(said).stream().map(it -> it.split(" ", 2)).toList();
    assertEquals(jobs.get(0)[1], jobs.get(2)[1]);
    long logEntries = Long.parseLong(jobs.get(2)[0]) - Long.parseLong(jobs.get(0)[0]);
    assertTrue(logEntries < 4, logEntries + " log entries for two jobs");
  }

  /// `WorkerTest` has the quick version of this test.
  @Test
  @Tag("soak")
  @Tag("soak-only")
  @Needs("posix")
  void aWorkerWhoseAgentIsGoneStopsItsCommand(@TempDir Path own) throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Path said = Files.createFile(own.resolve("said"));
    String script = "echo $$ >$0; exec sleep 120";
    String where = "--data-dir=" + own;
    Process worker = null;
    try {
      try (Agent _ = Agent.start(Node.builder().name("n1"), own, any)) {
        CommandLineTest.run("queue", "put", "q", "x", where).succeeded();
        worker =
            ChildCommand.start(
                "queue",
                "work",
                "q",
                where,
                "--time=1s",
                "--",
                "sh",
                "-c",
                script,
                said.toString());
        Dcore.await("the job runs", PATIENCE, () -> Files.size(said) > 0);
      }
      Dcore.await(
          "the command ends",
          Duration.ofSeconds(30),
          () -> ProcessHandle.of(Long.parseLong(Files.readString(said).strip())).isEmpty());
      assertTrue(worker.isAlive());
    } finally {
      if (worker != null) {
        worker.destroyForcibly();
      }
    }
  }

  /// Starts a worker, and waits until its grandchild process is running a job and has written the
  /// fencing token.
  private static Process startWorker(String queue, Path said) throws Exception {
    succeeds("put", queue, "x", "--attempts", "1");
    String child =
        "trap 'sleep 0.2; echo cleaned >>$0; exit' TERM; echo $DCORE_FENCING_TOKEN $LC_ALL >$0;"
            + " for i in $(seq 6000); do sleep 0.1; done";
    String script = "sh -c \"$1\" $0; true";
    Files.createFile(said);
    Process worker =
        ChildCommand.start(
            "queue",
            "work",
            queue,
            "--data-dir=" + directory,
            "--",
            "sh",
            "-c",
            script,
            said.toString(),
            child);
    try {
      Dcore.await(
          "the job runs",
          Duration.ofMinutes(1),
          () -> Files.readString(said).matches("\\d+ POSIX\n"));
      return worker;
    } catch (AssertionError e) {
      worker.destroyForcibly();
      throw e;
    }
  }

  private static String succeeds(String... arguments) {
    Dcore.Ended ended = run(arguments);
    assertEquals(0, ended.exitCode(), ended::err);
    return ended.out();
  }

  private static Dcore.Ended run(String... arguments) {
    // The option must precede the command that `work` runs.
    return CommandLineTest.run(
        Stream.of(
                Stream.of("queue", arguments[0], "--data-dir", directory.toString()),
                Stream.of(arguments).skip(1))
            .flatMap(each -> each)
            .toArray(String[]::new));
  }
}
