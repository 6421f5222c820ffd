package dev.dcore.checks.examples;

import static dev.dcore.checks.examples.ChatPage.SECRET;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.browser.Browser;
import dev.dcore.testbed.process.Child;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses the chat example in Chromium, on three real agents. Each test has a new tab and room. The
/// cluster is not the shared one, so that freezing an agent disturbs no other example.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs({"curl", "chromium"})
class ChatIT {
  private static final Duration GRACE = Duration.ofSeconds(10);
  private static final String NUMBERS =
      "[...document.querySelectorAll('#messages li')].map(each => each.value)";

  @TempDir private static Path directory;
  private static ExampleCluster cluster;
  private static Browser browser;
  private static int rooms;

  private final String room = "room" + ++rooms;

  /// The agent that serves the page. It is the leader, whose loss costs the most.
  private String host;

  private URI own;
  private URI other;
  private Browser.Tab tab;
  private ChatPage page;

  @BeforeAll
  static void start() throws Exception {
    cluster = ExampleCluster.of("chat");
    browser = Browser.start(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    try (Browser _ = browser) {
      if (cluster != null) {
        cluster.end();
      }
    }
  }

  @BeforeEach
  void open() throws Exception {
    Map<String, URI> agents = cluster.addresses("chat");
    host = cluster.leader();
    own = agents.remove(host);
    other = agents.values().iterator().next();
    tab = browser.open(own + "/#garden", 390, 700);
    page = new ChatPage(tab);
  }

  @AfterEach
  void close() throws Exception {
    page.close();
  }

  @Test
  void nothingOfAVisitOutlivesIt() throws Exception {
    String next = room + "-next";
    var _ = request("ann", own + "/rooms/" + next, "-d", "precious");
    page.enter(room);
    page.send("first");
    page.type("a draft");
    page.edit(1);

    page.leave();
    assertEquals(
        List.of("", "", "Chat", 0),
        tab.value("[login.user.value, login.secret.value, document.title, sessionStorage.length]"));
    page.enter(next);
    assertEquals("", tab.value("field.value"));
    page.send("second");

    page.assertMessages("precious", "second");
  }

  @Test
  void theSecretStaysOutOfTheAddressIfTheScriptFails() throws Exception {
    tab.await("document.forms.login.onsubmit");
    assertEquals(List.of(), tab.value("failures"), "a fragment does not crash the script");

    tab.value("login.onsubmit = null; login.user.value = 'ann'; login.secret.value = 'sesame'");
    page.click("#login", "Enter");

    tab.await("location.search || failures.length > 0");
    assertEquals("", tab.value("location.search"));
    assertEquals("form-action", tab.value("failures.pop()"));
  }

  @Test
  void aChangeOfAnEarlierMessageLeavesNoGap() throws Exception {
    var _ = request("bob", other + "/rooms/" + room + "?[1-70]", "-d", "old");
    page.enter(room);
    tab.await(NUMBERS + ".length == 50");

    var _ = request("bob", other + "/rooms/" + room + "/1", "-X", "PUT", "-d", "new");
    page.send("last");
    page.awaitText("#messages", "last");
    assertEquals(IntStream.rangeClosed(21, 71).boxed().toList(), tab.value(NUMBERS));
    assertEquals(false, tab.value("earlier.hidden"));

    page.click("#log", "Earlier messages");
    tab.await("earlier.hidden");
    assertEquals(IntStream.rangeClosed(1, 71).boxed().toList(), tab.value(NUMBERS));
    assertEquals("new", page.texts("#messages").getFirst());
  }

  @Test
  void aRefusedEditKeepsItsTextAndCanBeRetried() throws Exception {
    assertEquals(1, say("bob", other, "welcome"));
    page.enter(room);
    page.send("typo");
    page.edit(2);
    appointAnn("reader");

    page.send("mended");
    page.awaitText("#outbox", "this needs a member");
    assertEquals(List.of("mended"), page.texts("#outbox"));
    appointAnn("member");
    page.click("#outbox", "Retry");

    page.assertMessages("welcome", "mended");
  }

  @Test
  void aFailoverKeepsAllTextAndPutsNoSecretIntoTheAddress() throws Exception {
    page.enter(room);
    page.send("one");
    page.send("two");
    page.assertMessages("one", "two");
    page.failRequests();
    page.edit(1);
    page.send("one again");
    page.send("three");
    page.type("four");
    page.edit(2);
    page.type("two again");
    assertEquals(List.of("one again", "three"), page.texts("#outbox"));
    tab.value("confirm = () => !(window.asked = true)");
    page.click("header", "Leave");
    assertEquals(true, tab.value("window.asked"));

    page.failOver();
    String address = (String) tab.value("performance.getEntriesByType('navigation')[0].name");
    assertTrue(address.contains("three"), "the fragment is missing from " + address);
    assertFalse(address.contains("sesame"), address);
    page.click("#send", "Send");
    page.click("#send", "Send");
    page.assertMessages("one again", "two again", "three", "four");

    tab.value("location.replace('" + own + "')");
    tab.await("location.origin == '" + own + "' && document.readyState == 'complete'");
    assertEquals(0, tab.value("sessionStorage.length"), "the old page has forgotten the visit");
  }

  @Test
  void anotherHostAsksForTheSecretAndSendsNothingUnasked() throws Exception {
    page.enter(room);
    page.failRequests();
    page.send("queued");
    // Another host does not get the cookie.
    tab.value("void Object.defineProperty(document, 'cookie', { set() {} })");

    page.failOver();
    assertEquals(List.of("ann", room), tab.value("[login.user.value, login.room.value]"));
    assertEquals(true, tab.value("login.room.readOnly"), "the outbox belongs to this room");
    page.signIn("ann", "mistyped", room);
    page.awaitText("#note", "another secret");
    page.enter(room);
    page.send("fresh");
    page.awaitText("#messages", "fresh");
    page.click("#outbox", "Retry");

    page.assertMessages("fresh", "queued");
  }

  @Test
  void aBanEndsTheVisitAndSaysWhy() throws Exception {
    assertEquals(1, say("bob", other, "welcome"));
    page.enter(room);

    appointAnn("banned");

    page.awaitText("#login", "ann is banned");
    assertEquals(List.of(), page.texts("#messages"));
  }

  @Test
  void aLateCopyOfAnEditDoesNotUndoALaterEdit() throws Exception {
    assertEquals(1, say("ann", own, "first"));
    String message = own + "/rooms/" + room + "/1";

    for (String text : List.of("second", "third", "second")) {
      var _ = request("ann", message, "-X", "PUT", "-H", "Idempotency-Key: " + text, "-d", text);
    }

    page.enter(room);
    tab.await(NUMBERS + ".length == 1");
    assertEquals(List.of("third"), page.texts("#messages"));
  }

  @Test
  void thePageAndTheTerminalLeaveAFrozenAgent() throws Exception {
    // The script begins with the first agent, whichever it was given.
    Map.Entry<String, URI> first = cluster.addresses("chat").entrySet().iterator().next();
    page.close();
    tab = browser.open(first.getValue().toString(), 390, 700);
    page = new ChatPage(tab);
    page.enter(room);
    Path shown = directory.resolve("talk.txt");
    ProcessBuilder script =
        new ProcessBuilder("../examples/chat/talk", "bob", room, own.getAuthority());
    script.environment().put("CHAT_SECRET", SECRET);
    Process talk = script.redirectErrorStream(true).redirectOutput(shown.toFile()).start();
    try (AutoCloseable _ = talk.getOutputStream()) {
      page.awaitText("#people", "bob");
      try (AutoCloseable _ = cluster.freeze(first.getKey())) {
        page.send("meanwhile");
        tab.await("location.origin != '" + first.getValue() + "'");
        page.assertMessages("meanwhile");
        ExampleCluster.await("talk shows it", () -> Files.readString(shown).contains("meanwhile"));
      }
    }
    assertTrue(talk.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void aRoomKeepsWorkingWhenItsUsersAgentIsKilled() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    try (Child _ = follow("bob", other, heard);
        Child _ = follow("cat", own, new LinkedBlockingQueue<>());
        AutoCloseable _ = cluster::restart) {
      page.enter(room);
      page.awaitText("#people", "bob");
      for (int i = 1; i <= 10; i++) {
        assertEquals(i, say("ann", i % 2 == 0 ? own : other, "message-" + i));
      }
      tab.await(NUMBERS + ".length == 10");

      // Submit from within the page as it detects the outage, since it fails over a second later.
      tab.value(
          """
          new MutationObserver((_, observer) => {
            if (!document.querySelector('#agent').textContent.includes('gone')) return;
            observer.disconnect();
            document.forms.send.text.value = 'meanwhile';
            document.forms.send.requestSubmit();
          }).observe(document.querySelector('#agent'), { childList: true })
          """);
      long killed = System.nanoTime();
      cluster.kill(host);
      assertEquals(10, say("ann", other, "message-10"), "it is there once");
      assertTrue(say("bob", other, "message-11") >= 11, "what the page sent may come before it");
      String messages = request("bob", other + "/rooms/" + room);
      for (int i = 1; i <= 11; i++) {
        assertTrue(messages.contains("\"text\":\"message-" + i + "\""), messages);
      }
      tab.await("location.host != '" + own.getAuthority() + "'");
      page.awaitText("#messages", "message-11");
      tab.await("document.querySelector('#messages').textContent.split('meanwhile').length == 2");

      List<String> before = await(heard, "\"person\":\"cat\",\"presence\":\"left\"");
      assertTrue(System.nanoTime() - killed >= GRACE.toNanos(), "cat could have come back");
      assertEquals(List.of(), before.stream().filter(line -> line.contains("left")).toList());
    }
  }

  private static List<String> curl(String user, String address, String... options) {
    List<String> command = new ArrayList<>(List.of("curl", "-fsSN", "-u", user + ":" + SECRET));
    command.addAll(List.of(options));
    command.add(address);
    return command;
  }

  private static String request(String user, String address, String... options) throws Exception {
    return Child.run(PATIENCE, curl(user, address, options)).out();
  }

  /// @return the message's number
  private long say(String user, URI agent, String text) throws Exception {
    String address = agent + "/rooms/" + room;
    return JsonObject.parse(request(user, address, "-H", "Idempotency-Key: " + text, "-d", text))
        .number("message");
  }

  private void appointAnn(String role) throws Exception {
    var _ = request("bob", other + "/rooms/" + room + "/people/ann", "-X", "PUT", "-d", role);
  }

  /// @param heard gets the lines that the user's device receives
  private Child follow(String user, URI agent, BlockingQueue<String> heard) throws Exception {
    List<String> live = curl(user, agent + "/rooms/" + room + "/live");
    Child device = Child.start(user, live, directory.resolve(user), heard::add);
    await(heard, "\"person\":\"" + user + "\",\"presence\":\"here\"");
    return device;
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
}
