package dev.dcore.checks.dashboard;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Chaos;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.testbed.browser.Browser;
import dev.dcore.testbed.browser.SimulatedFeed;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the agents' dashboard in Chromium.
@Tag("real-time")
@Tag("soak")
@Needs("chromium")
class DashboardTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final String MARKUP = "<img src=x onerror=failures.push(1)> \u202eabc";

  @TempDir private static Path directory;
  private static final List<Agent> AGENTS = new ArrayList<>();
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start(directory);
    String[] voters = new String[3];
    for (int i = 0; i < voters.length; i++) {
      voters[i] = Node.identity(home(i)).toString();
    }
    for (int i = 0; i < 4; i++) {
      Agent agent =
          Agent.start(
              Node.builder()
                  .name("n" + (i + 1))
                  .voters(voters)
                  .chaos(true)
                  .tags(Map.of("zone", i == 2 ? "south" : "north", "note", MARKUP))
                  .seeds(
                      i == 0 ? new String[0] : new String[] {AGENTS.getFirst().facts().address()}),
              home(i),
              ANY_PORT);
      AGENTS.add(agent);
    }
  }

  @AfterAll
  static void stop() throws Exception {
    AGENTS.forEach(Agent::close);
    browser.close();
  }

  private static Path home(int index) {
    return directory.resolve("n" + (index + 1));
  }

  private static AdminClient client(int index) throws Exception {
    return AdminClient.of(AGENTS.get(index).facts(), home(index));
  }

  private static String address(int index) throws Exception {
    AdminClient agent = client(index);
    return "http://" + agent.address() + "/dashboard#token=" + agent.token();
  }

  @Test
  void showsMembersAndEscapesTheirText() throws Exception {
    Browser.Tab tab = browser.open(address(0), 360, 740);
    tab.await("document.querySelectorAll('#member-rows tr').length === 4");
    tab.await("document.querySelectorAll('#replica-rows tr').length > 2");
    tab.value("document.querySelector('#member-rows button').click()");
    tab.await("document.querySelector('#details').textContent.includes('<img src=x')");
    assertEquals(List.of(), tab.value("failures"));
    assertEquals(360, tab.value("document.documentElement.scrollWidth"));
    assertTrue(String.valueOf(tab.value("location.href")).endsWith("/dashboard"));
  }

  @Test
  void aTokenCanBeTyped() throws Exception {
    AdminClient agent = client(0);
    Browser.Tab tab = browser.open("http://" + agent.address() + "/dashboard#token=old", 360, 740);
    tab.await("document.querySelector('#login').open");
    tab.await("document.querySelector('#link').textContent === 'Waiting for a token'");
    tab.value("document.querySelector('#login input').value = '" + agent.token() + "'");
    press(tab, "#login", "Open");
    tab.await("document.querySelector('#link').textContent === 'Live from n1'");
  }

  @Test
  void aChangeNeedsConfirmationAndShowsItsResult() throws Exception {
    Browser.Tab tab = browser.open(address(0), 1366, 768);
    tab.await("document.querySelectorAll('#member-rows tr').length === 4");
    tab.await("document.querySelectorAll('#replica-rows tr').length > 2");
    press(tab, "#member-rows", "n3");
    press(tab, "#details", "Drain");
    assertEquals("up", phase(2));
    press(tab, "#question", "Drain");
    tab.await("document.querySelector('#question .answer').textContent === 'Done.'");
    assertEquals("draining", phase(2));
  }

  private static void press(Browser.Tab tab, String within, String label) throws Exception {
    tab.value(
        "[...document.querySelectorAll('%s button')].find(b => b.textContent === '%s').click()"
            .formatted(within, label));
  }

  private static String phase(int index) throws Exception {
    return client(index).get("/v1/status").text("phase");
  }

  @Test
  void aMemberThatDiesIsShown() throws Exception {
    Browser.Tab tab = browser.open(address(0), 1366, 768);
    tab.await("document.querySelectorAll('#member-rows tr').length === 4");
    String shown = "document.getElementById('troubles').textContent.includes('n4 is dead')";
    assertEquals(false, tab.value(shown));

    AGENTS.get(3).node().halt();

    tab.await(shown);
    assertTrue(
        client(0).list("/v1/dashboard/events").stream()
            .anyMatch(event -> "died".equals(event.get("kind"))));

    // An agent lists a kill for only a few seconds, so renew it until the page shows it.
    String stays = "document.getElementById('fault-rows').textContent.includes('stays down')";
    Child.await(
        "the page says that a killed member stays down",
        PATIENCE,
        List.of(),
        () -> {
          AGENTS.getFirst().node().chaos().join("kill", new Fault.Kill("n4"), Chaos.LASTS);
          try {
            return Optional.of(tab.value(stays)).filter(Boolean.TRUE::equals);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /// `dcore bench dashboard` measures how smoothly the page updates.
  @Test
  @Tag("soak")
  void thePageFollowsALargeClusterThatChangesAllTheTime() throws Exception {
    int members = Soak.size("dcore.page.members", 50, 1_000);
    try (SimulatedFeed feed = new SimulatedFeed(1, members, Duration.ofSeconds(15))) {
      Browser.Tab tab = browser.open(feed.address(), 1920, 1080);
      tab.await("document.querySelectorAll('#map-dots path').length > " + members / 2);
      tab.await("document.querySelectorAll('#replica-rows tr').length > 0");
      tab.await("document.getElementById('troubles').textContent.includes('dead')");

      assertEquals(List.of(), tab.value("failures"));
      assertEquals(
          false,
          tab.value(
              "[...document.querySelectorAll('td button')].some(b => b.textContent === 'Move')"));
      tab.value("location.replace('about:blank')");
    }
  }

  @Test
  void thePageFailsOverWhenItsAgentStops() throws Exception {
    AdminClient next = client(0);
    String other = URLEncoder.encode(next.address() + " " + next.token(), StandardCharsets.UTF_8);
    Browser.Tab tab = browser.open(address(1) + "&other=" + other, 1366, 768);
    tab.await("document.getElementById('link').textContent === 'Live from n2'");
    AGENTS.get(1).close();
    tab.await("document.getElementById('link').textContent === 'Live from n1'");
    assertEquals(List.of(), tab.value("failures"));
  }
}
