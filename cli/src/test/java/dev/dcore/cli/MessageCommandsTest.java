package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.MessageWatch;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.Published;
import dev.dcore.node.agent.Agent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the messaging commands with one agent as both sender and receiver.
@Tag("real-time")
class MessageCommandsTest {
  @TempDir private static Path directory;
  private static Agent agent;
  private static Messages messages;

  @BeforeAll
  static void start() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1").tags(Map.of("zone", "a")), directory, any);
    messages = agent.node().awaitUp(PATIENCE).messages();
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  void requestBringsTheAnswerOrTheReason() {
    assertEquals("thé\n", succeeds("request", "n1", "echo", "thé", "--timeout", "1m"));
    run("request", "n1", "unknown", "--timeout", "1m").is(1, "it has no handler for \"unknown\"");
    run("request", "n1", "dcore-stream").is(1, "choose another");
    run("request", "n1", "echo", "--timeout", "2h").is(1, "timeout must be");
  }

  @Test
  void queryTellsAnEmptyAnswerFromNone() {
    var _ = messages.on("silent", byte[].class, (_, _) -> new byte[0]);
    assertEquals(
        "{\"answers\":[{\"from\":\"n1\",\"answer\":\"\",\"encoding\":\"utf-8\"}]}",
        succeeds("query", "silent", "--tag", "zone=a", "--timeout", "1m", "--json")
            .replaceAll("\\s", ""));
    Dcore.Ended unanswered = run("query", "unknown", "--timeout", "1m");
    assertEquals(1, unanswered.exitCode());
    assertTrue(unanswered.out().contains("no answer: it has no handler"), unanswered.out());
    run("query", "echo", "--tag", "zone=b").is(1, "no live member has these tags");
    run("query", "echo", "--tag", "zone").is(1, "must be KEY=VALUE");
  }

  @Test
  void publishedAndSentTextsArrive() throws Exception {
    try (MessageWatch<String> inbox = messages.topic(Messages.INBOX, String.class).watch()) {
      assertEquals("sent to 1 member\n", succeeds("publish", Messages.INBOX, "to all"));
      assertEquals("sent to n1\n", succeeds("send", "n1", "to one"));
      assertTrue(
          succeeds("send", "n1", "reliably", "--within", "1h").endsWith("is queued for n1\n"));
      for (String text : new String[] {"to all", "to one", "reliably"}) {
        assertEquals(text, inbox.next(PATIENCE).map(Published::message).orElseThrow());
      }
    }
  }

  @Test
  void deadLetterIsListedExplainedAndDeleted() {
    String number = succeeds("send", "n7", "too late", "--within", "1ms").split(" ", -1)[1];
    var handled = messages.reliable(Messages.INBOX).handled(Long.parseLong(number));
    assertThrows(CompletionException.class, handled::join);

    String listed = succeeds("dead-letters", "list");
    assertTrue(listed.matches("(?s).*\n" + number + " +n7 +inbox +too late .*"), listed);
    assertTrue(succeeds("explain", "--message", number).startsWith("message " + number + ": "));
    assertEquals("deleted message " + number + "\n", succeeds("dead-letters", "delete", number));
    assertEquals("no dead letters found\n", succeeds("dead-letters", "list"));
    run("dead-letters", "retry", number).is(1, "this node has no dead letter " + number);
  }

  private static String succeeds(String... arguments) {
    return run(arguments).succeeded().out();
  }

  private static Dcore.Ended run(String... arguments) {
    return CommandLineTest.run(
        Stream.concat(Stream.of(arguments), Stream.of("--data-dir", directory.toString()))
            .toArray(String[]::new));
  }
}
