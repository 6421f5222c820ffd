package dev.dcore.checks.examples;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.browser.Browser;
import dev.dcore.testbed.process.Child;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs({"curl", "chromium"})
class ChatIT {
  private static final Duration GRACE = Duration.ofSeconds(10);

  @TempDir private Path directory;

  private static List<String> curl(String user, URI agent, String path, String... options) {
    List<String> command = new ArrayList<>(List.of("curl", "-sSN", "-u", user + ":secret"));
    command.addAll(List.of(options));
    command.add(agent + "/rooms/garden" + path);
    return command;
  }

  /// @return the message's number
  private static long say(String user, URI agent, String text) throws Exception {
    List<String> post = curl(user, agent, "", "-m", "30", "-H", "Idempotency-Key: " + text);
    post.addAll(List.of("-d", text));
    return JsonObject.parse(Child.run(PATIENCE, post).out()).number("message");
  }

  /// @return the lines that the user's device receives
  private BlockingQueue<String> follow(String user, URI agent) throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    var _ = Child.start(user, curl(user, agent, "/live"), directory.resolve(user), heard::add);
    await(heard, "\"person\":\"" + user + "\",\"presence\":\"here\"");
    return heard;
  }

  /// @return the lines received before the first one that contains `part`
  private static List<String> await(BlockingQueue<String> heard, String part) throws Exception {
    List<String> before = new ArrayList<>();
    while (true) {
      String line = heard.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      if (line == null) {
        throw new AssertionError("there is no " + part + " in " + before);
      } else if (line.contains(part)) {
        return before;
      }
      before.add(line);
    }
  }

  @Test
  void aRoomKeepsWorkingWhenItsUsersAgentIsKilled() throws Exception {
    ExampleCluster cluster = ExampleCluster.running();
    Map<String, URI> agents = cluster.addresses("chat");
    String victim = cluster.leader();
    URI lost = agents.remove(victim);
    URI left = agents.values().iterator().next();
    BlockingQueue<String> heard = follow("bob", left);
    var _ = follow("cat", lost);
    try (Browser browser = Browser.start(directory)) {
      Browser.Tab page = browser.open(lost.toString(), 390, 700);
      page.await("document.forms.login.onsubmit");
      page.value(
          "(form => { form.user.value = 'Ann'; form.secret.value = 'secret';"
              + " form.room.value = 'garden'; form.requestSubmit(); })(document.forms.login)");
      page.await("document.querySelector('#people').textContent.includes('bob')");
      for (int i = 1; i <= 10; i++) {
        assertEquals(i, say("ann", i % 2 == 0 ? lost : left, "message-" + i));
      }
      page.await("document.querySelectorAll('#messages li').length == 10");

      // Submit from within the page as it detects the outage, since it fails over a second later.
      page.value(
          """
          new MutationObserver((_, observer) => {
            if (!document.querySelector('#agent').textContent.includes('gone')) return;
            observer.disconnect();
            document.forms.send.text.value = 'meanwhile';
            document.forms.send.requestSubmit();
          }).observe(document.querySelector('#agent'), { childList: true })
          """);
      long killed = System.nanoTime();
      cluster.kill(victim);
      assertEquals(10, say("ann", left, "message-10"), "it is there once");
      assertTrue(say("bob", left, "message-11") >= 11, "what the page sent may come before it");
      String messages = Child.run(PATIENCE, curl("bob", left, "")).out();
      for (int i = 1; i <= 11; i++) {
        assertTrue(messages.contains("\"text\":\"message-" + i + "\""), messages);
      }
      page.await("location.host != '" + lost.getAuthority() + "'");
      page.await("document.querySelector('#messages').textContent.includes('message-11')");
      page.await("document.querySelector('#messages').textContent.split('meanwhile').length == 2");

      List<String> before = await(heard, "\"person\":\"cat\",\"presence\":\"left\"");
      assertTrue(System.nanoTime() - killed >= GRACE.toNanos(), "cat could have come back");
      assertEquals(List.of(), before.stream().filter(line -> line.contains("left")).toList());
    }
  }
}
