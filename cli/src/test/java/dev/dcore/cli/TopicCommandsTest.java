package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.KeptTopic;
import dev.dcore.node.Node;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the durable topic commands on one agent with a standalone store.
@Tag("real-time")
class TopicCommandsTest {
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
  void subscriberResumesWhereItStoppedOrFromATime() throws Exception {
    assertEquals("stored as message 1\n", succeeds("publish", "prices", "tea 350", "--keep"));
    succeeds("publish", "prices", "{\"item\": \"tea\"}", "--keep");
    String[] reports = {"subscribe", "prices", "--as", "reports", "--idle", "200ms"};
    assertEquals("1: tea 350\n2: {\"item\": \"tea\"}\n", succeeds(reports));
    succeeds("publish", "prices", "later", "--keep");

    JsonObject later =
        JsonObject.parse(
            succeeds("subscribe", "prices", "--as", "reports", "--idle", "200ms", "--json"));
    assertEquals(3, later.number("number"));
    assertEquals("", succeeds(reports));
    for (String from : new String[] {"start", "1h", "2000-01-01", "2000-01-01T00:00"}) {
      String all = succeeds("subscribe", "prices", "--from", from, "--idle", "100ms");
      assertEquals(3, all.lines().count(), from);
    }
    assertEquals(
        3,
        succeeds("subscribe", "prices", "--as", "reports", "--from", "start", "--idle", "100ms")
            .lines()
            .count());
    run("subscribe", "prices", "--from", "noon").is(2, "expected `start`, an age such as 1h");
    run("subscribe", "prices", "--idle", "1s").is(2, "add --as NAME");
  }

  @Test
  void subscriberSkipsOneMessageByItsNumber() {
    KeptTopic<String> topic = agent.node().durableTopic("bad", String.class);
    Stream.of("before", "poison", "after").forEach(each -> topic.publish(each).join());
    topic.seek("r", 2).join();

    run("topic", "skip", "bad", "2", "--subscriber", "x").is(1, "has no subscriber \"x\"");
    run("topic", "skip", "bad", "4", "--subscriber", "r").is(1, "has no message 4");
    assertEquals("skipped message 2\n", succeeds("topic", "skip", "bad", "2", "--subscriber", "r"));
    run("topic", "skip", "bad", "2", "--subscriber", "r").is(1, "already past message 2");

    assertTrue(succeeds("subscribe", "bad", "--as", "r", "--idle", "100ms").startsWith("3: "));
    topic.delete().join();
  }

  @Test
  void recreatedTopicIsReadFromItsBeginning() {
    KeptTopic<byte[]> topic = agent.node().durableTopic("anew", byte[].class);
    topic.publish(new byte[] {'a'}).join();
    Lines out =
        new Lines(3) {
          @Override
          public void write(int b) throws IOException {
            super.write(b);
            if (b == 'a') {
              topic.delete().join();
              topic.publish(new byte[] {'b'}).join();
              topic.publish(new byte[] {'c'}).join();
            }
          }
        };
    try (StandardStreams _ =
        StandardStreams.redirect(
            InputStream.nullInputStream(), out, OutputStream.nullOutputStream())) {
      String[] read = inDirectory("subscribe", "anew", "--from", "start", "--idle", "100ms");
      assertEquals(0, Main.execute(Map.of(), read));
    }
    assertEquals("1: a\n1: b\n2: c\n", out.text.toString());
  }

  @Test
  void messageThatCannotBePrintedIsRedelivered() {
    succeeds("publish", "closed", "one", "--keep");
    succeeds("publish", "closed", "two", "--keep");
    String[] read = {"subscribe", "closed", "--as", "r", "--idle", "10s"};
    try (StandardStreams _ =
        StandardStreams.redirect(
            InputStream.nullInputStream(), new Lines(1), OutputStream.nullOutputStream())) {
      assertEquals(1, Main.execute(Map.of(), inDirectory(read)));
    }
    read[5] = "100ms";
    assertEquals("2: two\n", succeeds(read));
  }

  @Test
  void reliableMessageThatIsNotPrintedIsRedelivered() {
    for (String text : new String[] {"one", "two", "three"}) {
      succeeds("send", "n1", text, "--within", "1h");
    }
    for (String text : new String[] {"one", "two"}) {
      Lines out = new Lines(2);
      try (StandardStreams _ =
          StandardStreams.redirect(
              InputStream.nullInputStream(), out, OutputStream.nullOutputStream())) {
        assertEquals(1, Main.execute(Map.of(), inDirectory("subscribe", "inbox")));
      }
      assertEquals("n1 is subscribed to inbox\nn1: " + text + "\n", out.text.toString());
    }
  }

  /// Fails with a broken pipe after a number of lines, like a pipe into `head`.
  private static class Lines extends OutputStream {
    final StringBuilder text = new StringBuilder();
    private int left;

    Lines(int count) {
      left = count;
    }

    @Override
    public void write(int b) throws IOException {
      if (left == 0) {
        throw new IOException("Broken pipe");
      }
      if (b != '\r') {
        text.append((char) b);
      }
      left -= b == '\n' ? 1 : 0;
    }
  }

  @Test
  void idleTimeBeginsWhenNoOtherProgramReads() {
    succeeds("publish", "shared", "one", "--keep");
    KeptTopic<byte[]> topic = agent.node().durableTopic("shared", byte[].class);
    // Simulates a reader that dies without releasing the subscriber.
    topic.read("r", 0, 0, Duration.ofMillis(500), Duration.ZERO).join();
    assertEquals("1: one\n", succeeds("subscribe", "shared", "--as", "r", "--idle", "100ms"));
  }

  @Test
  void permanentErrorsAreNotRetried(@TempDir Path empty) {
    for (String name : new String[] {"", "x".repeat(201), "a\u001bb"}) {
      run("subscribe", name, "--as", "r").is(2, "a topic's name must have 1 to 200");
      run("subscribe", name, "--from", "start").is(2, "a topic's name must have 1 to 200");
      run("subscribe", "news", "--as", name).is(2, "a subscriber's name must have 1 to 200");
    }
    String none = empty.toString();
    CommandLineTest.run("subscribe", "news", "--as", "r", "--idle", "1ms", "--data-dir", none)
        .says(1, "start one with");
  }

  @Test
  void messageStaysOnItsLineOfATerminal() {
    succeeds("publish", "lines", "a\n2: \u001b[31mb", "--keep");
    String[] read = {"subscribe", "lines", "--from", "start", "--idle", "100ms"};
    assertEquals("1: a\n2: \u001b[31mb\n", succeeds(read));
    System.setProperty("dcore.terminals", "1");
    try {
      assertEquals("1: a?2: ?[31mb\n", succeeds(read));
    } finally {
      System.clearProperty("dcore.terminals");
    }
  }

  @Test
  void topicsAreListedChangedAndDeleted() {
    succeeds("publish", "news", "one", "--keep");
    succeeds("subscribe", "news", "--as", "reader", "--idle", "100ms");
    succeeds("publish", "news", "two", "--keep");
    succeeds("topic", "keep", "news", "--time", "2d", "--size", "4m");
    String line =
        succeeds("topic", "list")
            .lines()
            .filter(each -> each.contains("news"))
            .findFirst()
            .orElse("");
    assertTrue(line.matches("news +2 +1 +2d, 4m +reader +1 +0"), line);
    run("topic", "keep", "news").is(2, "--size");
    // An unset shell variable gives an empty name.
    run("topic", "delete", "news", "--subscriber", "").is(2, "name must have 1 to 200");
    run("subscribe", "news", "--as", "").is(2, "name must have 1 to 200");
    run("topic", "keep", "news", "--size", "lots").is(2, "a size must look like");

    assertEquals("deleted\n", succeeds("topic", "delete", "news", "--subscriber", "reader"));
    run("topic", "delete", "news", "--subscriber", "reader").is(1, "has no subscriber");
    assertEquals("deleted\n", succeeds("topic", "delete", "news"));
    run("topic", "delete", "news").is(1, "there is no topic");

    for (String topic : List.of("run-1", "run-2", "runs")) {
      succeeds("publish", topic, "text", "--durable");
    }
    for (String name : List.of("pod-1", "pod-2", "reports")) {
      succeeds("subscribe", "runs", "--as", name, "--idle", "10ms");
    }
    run("topic", "delete", "", "--all-with-prefix").is(2, "must not be empty");
    assertEquals("deleted 2\n", succeeds("topic", "delete", "run-", "--all-with-prefix"));
    assertEquals(
        "deleted 2\n",
        succeeds("topic", "delete", "runs", "--subscriber", "pod-", "--all-with-prefix"));
    run("topic", "delete", "runs", "--subscriber", "pod-2").is(1, "has no subscriber");
    succeeds("topic", "delete", "runs", "--subscriber", "reports");
    assertEquals("deleted 1\n", succeeds("topic", "delete", "run", "--all-with-prefix"));
  }

  private static String succeeds(String... arguments) {
    Dcore.Ended ended = run(arguments);
    assertEquals(0, ended.exitCode(), ended::err);
    return ended.out();
  }

  private static Dcore.Ended run(String... arguments) {
    return CommandLineTest.run(inDirectory(arguments));
  }

  private static String[] inDirectory(String... arguments) {
    return Stream.concat(Stream.of(arguments), Stream.of("--data-dir", directory.toString()))
        .toArray(String[]::new);
  }
}
