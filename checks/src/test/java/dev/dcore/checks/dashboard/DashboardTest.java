package dev.dcore.checks.dashboard;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Chaos;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.testbed.browser.Browser;
import dev.dcore.testbed.browser.SimulatedFeed;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Tests the agents' dashboard in Chromium. The tests share a browser and a cluster, so those that
/// stop its agents come last.
@Tag("real-time")
@Tag("soak")
@Needs("chromium")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DashboardTest {
  private static final int FIRST_STOP = Order.DEFAULT + 1;

  @TempDir private static Path directory;
  private static ShownCluster cluster;
  private static Browser browser;
  private Browser.Tab tab;

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start(directory);
    cluster = new ShownCluster(directory, 4);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
    browser.close();
  }

  @AfterEach
  void closeTab() throws IOException {
    if (tab != null) {
      try (Browser.Tab open = tab) {
        assertEquals(List.of(), open.value("failures"));
      }
    }
  }

  private void open(String address) throws Exception {
    tab = browser.open(address, 1366, 768);
    awaitText("#link", "Live from");
    tab.await("document.querySelectorAll('#replica-rows tr').length > 2");
  }

  private void awaitText(String selector, String text) throws Exception {
    tab.await("document.querySelector('%s').innerText.includes(`%s`)".formatted(selector, text));
  }

  private String text(String selector) throws IOException {
    return String.valueOf(tab.value("document.querySelector('%s').innerText".formatted(selector)));
  }

  private void press(String within, String label) throws Exception {
    String button =
        "[...document.querySelectorAll('%s button')].find(b => b.textContent === '%s' && !b.hidden)"
            .formatted(within, label);
    tab.await(button);
    tab.value(button + ".click()");
  }

  private void type(String selector, String text) throws IOException {
    tab.value(
        ("{ const field = document.querySelector('%s'); field.value = '%s';"
                + " field.dispatchEvent(new Event('input', { bubbles: true })); }")
            .formatted(selector, text));
  }

  private static String failingOverTo(AdminClient next) {
    return "&other="
        + URLEncoder.encode(next.address() + " " + next.token(), StandardCharsets.UTF_8);
  }

  @Test
  void showsMembersAndEscapesTheirText() throws Exception {
    tab = browser.open(cluster.page("n1"), 360, 740);
    tab.await("document.querySelectorAll('#member-rows tr').length === 4");
    tab.await("document.querySelectorAll('#replica-rows tr').length > 2");
    press("#member-rows", "n1");
    awaitText("#details", "<img src=x");
    assertEquals(360, tab.value("document.documentElement.scrollWidth"));
    assertTrue(String.valueOf(tab.value("location.href")).endsWith("/dashboard"));
  }

  @Test
  void aTokenCanBeTypedAfterWrongOnes() throws Exception {
    tab = browser.open(cluster.page("n1", "old"), 360, 740);
    awaitText("#link", "Waiting for a token");
    type("#login input", "\u201cquoted\u201d");
    press("#login", "Open");
    tab.await("document.querySelector('#login').open");
    awaitText("#login-note", "such as quotes");
    type("#login input", cluster.client("n1").token());
    press("#login", "Open");
    awaitText("#link", "Live from n1");
  }

  @Test
  void aRevokedTokenLeavesNothingOnTheScreen() throws Exception {
    AdminClient agent = cluster.client("n1");
    open(
        cluster.page("n1", agent.post("/v1/access", "name", "eve", "role", "read").exact("token")));
    press("#member-rows", "n3");

    agent.delete("/v1/access", "name", "eve");

    tab.await("document.querySelector('#login').open");
    String page = String.valueOf(tab.value("document.documentElement.textContent"));
    assertFalse(page.contains("n3"), page);
  }

  @Test
  void aChangeNeedsConfirmationAndShowsItsResult() throws Exception {
    open(cluster.page("n1"));
    press("#member-rows", "n3");
    press("#details", "Drain");
    assertEquals("up", cluster.client("n3").get("/v1/status").text("phase"));
    press("#question", "Drain");
    awaitText("#question", "n3 is draining.");
    assertEquals("draining", cluster.client("n3").get("/v1/status").text("phase"));
    cluster.client("n3").post("/v1/drain", "on", false);
  }

  @Test
  void thePageShowsWhatDoctorFinds() throws Exception {
    AdminClient agent = cluster.client("n1");
    List<String> names = List.of("n1", "n2", "n3", "n4");
    cluster.node("n1").keyValues().put("full/a", "x".repeat(9_500));
    agent.send("PUT", "/v1/quota", new byte[0], "prefix", "full/", "bytes", 9_000);
    agent.post("/v1/queue/put", "queue", "mail", "attempts", 1);
    String receipt =
        agent.post("/v1/queue/take", "queue", "mail").list("jobs").getFirst().exact("receipt");
    agent.post("/v1/queue/release", "queue", "mail", "receipt", receipt);
    agent.post("/v1/resources/create", "name", "<img src=x>", "type", "t", "needs", "gpu=yes");
    for (String name : names) {
      cluster.client(name).post("/v1/drain", "on", true);
    }
    open(cluster.page("n1"));

    for (String problem : List.of("a quota is", "dead jobs", "<img src=x>", "is draining")) {
      awaitText("#troubles", problem);
    }
    List<String> found =
        new Dcore(directory)
            .runHere("doctor", "--data-dir", cluster.home("n1").toString())
            .out()
            .lines()
            .toList();
    for (String problem : List.of("a quota is", "dead jobs", "<img src=x>", "is draining")) {
      assertTrue(found.stream().anyMatch(line -> line.contains(problem)), found::toString);
    }
    assertFalse(text("#troubles").contains("No problems"));
    awaitText("#figures", "1 voter");

    for (String name : names) {
      cluster.client(name).post("/v1/drain", "on", false);
    }
  }

  @Test
  @Tag("soak-only")
  void manyPagesShareOneExamination() throws Exception {
    AdminClient agent = cluster.client("n1");
    int calls = 50;
    long began = System.nanoTime();
    int examinations = 0;
    double age = Double.MAX_VALUE;
    for (int i = 0; i < calls; i++) {
      double next = ((Number) agent.get("/v1/dashboard/findings").get("ageMillis")).doubleValue();
      examinations += next < age ? 1 : 0;
      age = next;
    }
    long allowed = 2 + Duration.ofNanos(System.nanoTime() - began).toSeconds() / 2;
    assertTrue(examinations <= allowed, examinations + " examinations");
  }

  @Test
  void everyResourceCanBeFoundAndMoved() throws Exception {
    AdminClient agent = cluster.client("n1");
    String longName = "z".repeat(120);
    for (int i = 1; i <= 27; i++) {
      agent.post("/v1/resources/create", "name", i == 27 ? longName : "r" + i, "type", "shard");
    }
    open(cluster.page("n1"));
    tab.await("!document.querySelector('#more-resources').hidden");
    tab.value("document.querySelector('#more-resources').click()");
    awaitText("#resource-rows", longName);
    assertEquals(
        List.of(),
        tab.value(
            "[...document.querySelectorAll('#resource-rows td')]"
                + ".filter(cell => cell.offsetWidth > 400 || cell.offsetHeight > 45)"
                + ".map(cell => `${cell.offsetWidth} x ${cell.offsetHeight}`)"));

    type("#resource-search input", "r26");
    tab.await("document.querySelectorAll('#resource-rows tr').length === 1");
    String owner = text("#resource-rows td:nth-child(3)");
    press("#resource-rows", "Move");
    assertFalse(text("#question select").contains(owner), owner);
    String next = owner.equals("n1") ? "n2" : "n1";
    type("#question select", next);
    press("#question", "Move");
    awaitText("#question", "r26 is now on " + next);
  }

  @Test
  void eachQueueIsShown() throws Exception {
    cluster.client("n1").post("/v1/queue/put", "queue", "<b>reports");
    cluster.client("n1").post("/v1/queue/put", "queue", "<b>reports", "delay", 3_600_000);
    open(cluster.page("n4"));
    tab.await(
        "/<b>reports\\s+1\\s+0\\s+1\\s+0\\s+0\\s+\\d+ s/"
            + ".test(document.querySelector('#queue-rows').innerText)");
  }

  @Test
  void heldLocksAreShown() throws Exception {
    try (Grant _ = cluster.node("n2").locks().lock("nightly/<b>").acquire(PATIENCE)) {
      open(cluster.page("n1"));
      awaitText("#lock-rows", "nightly/<b>");
      assertTrue(text("#lock-rows").contains("n2"));
    }
  }

  @Test
  @Tag("soak")
  void thePageFollowsALargeClusterThatChangesAllTheTime() throws Exception {
    int members = Soak.size("dcore.page.members", 50, 1_000);
    try (SimulatedFeed feed = new SimulatedFeed(1, members, Duration.ofSeconds(15))) {
      tab = browser.open(feed.address(), 1920, 1080);
      tab.await("document.querySelectorAll('#map-dots path').length > " + members / 2);
      tab.await("document.querySelectorAll('#replica-rows tr').length > 0");
      tab.await("document.getElementById('accused').textContent.includes('dead')");

      assertEquals(List.of(), tab.value("failures"));
      assertEquals(
          false,
          tab.value(
              "[...document.querySelectorAll('td button')].some(b => b.textContent === 'Move')"));
    }
  }

  @Test
  @Order(FIRST_STOP)
  void aMemberThatDiesIsShownAndItsDialogFollows() throws Exception {
    open(cluster.page("n1"));
    press("#member-rows", "n4");
    assertFalse(text("#details").contains("Mark as left"));

    cluster.kill("n4");

    awaitText("#accused", "n4 is dead");
    assertTrue(
        cluster.client("n1").list("/v1/dashboard/events").stream()
            .anyMatch(event -> "died".equals(event.get("kind"))));
    press("#details", "Mark as left");

    // An agent lists a kill for only a few seconds, so renew it until the page shows it.
    String stays = "document.getElementById('fault-rows').textContent.includes('stays down')";
    Child.await(
        "the page says that a killed member stays down",
        PATIENCE,
        List.of(),
        () -> {
          cluster.node("n1").chaos().join("kill", new Fault.Kill("n4"), Chaos.LASTS);
          try {
            return Optional.of(tab.value(stays)).filter(Boolean.TRUE::equals);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });

    cluster.start("n4");

    awaitText("#question", "Nothing was done");
    assertFalse(text("#question .buttons").contains("Mark as left"));
  }

  @Test
  @Order(FIRST_STOP + 1)
  void aTransferToAStoppedVoterFailsAndTheVoterStaysListed() throws Exception {
    cluster.client("n3").post("/v1/group/transfer", "to", "n1");
    assertEquals("n1", cluster.client("n3").get("/v1/group").text("leader"));
    open(cluster.page("n2") + failingOverTo(cluster.client("n1")));
    awaitText("#store-note", "n1 is the leader");
    Browser.Tab other = tab;
    open(cluster.page("n1"));
    awaitText("#store-note", "n1 is the leader");
    press("#member-rows", "n2");
    press("#details", "Make leader");

    cluster.stop("n2");
    press("#question", "Make leader");

    awaitText("#question", "Error: the voter has not taken over");
    awaitText("#troubles", "the voter n2");
    awaitText("#replica-rows", "voter, left");
    awaitText("#figures", "0 voters");
    try (other) {
      other.show();
      other.await("document.getElementById('link').textContent === 'Live from n1'");
    }
  }

  /// The browser's history keeps the address of a navigation, whatever the page does afterwards.
  @Test
  @Order(FIRST_STOP + 2)
  void aFailoverPutsATypedTokenIntoNoAddress() throws Exception {
    String token =
        cluster.client("n1").post("/v1/access", "name", "ada", "role", "read").exact("token");
    tab = browser.open(cluster.page("n4", ""), 1366, 768);
    tab.await("document.querySelector('#login').open");
    type("#login input", token);
    press("#login", "Open");
    tab.await("JSON.parse(sessionStorage.dcore).others.length > 0");

    cluster.kill("n4");

    tab.await("/Live from n[13], read-only/.test(document.querySelector('#link').innerText)");
    String visited =
        String.valueOf(tab.value("performance.getEntriesByType('navigation')[0].name"));
    assertTrue(visited.contains("#token="), visited);
    assertFalse(URLDecoder.decode(visited, StandardCharsets.UTF_8).contains(token));
    assertEquals("", tab.value("location.hash"));
  }

  @Test
  @Order(FIRST_STOP + 3)
  void noGoodNewsOutlivesTheAgents() throws Exception {
    open(cluster.page("n1"));
    awaitText("#figures", "leader");

    cluster.close();

    awaitText("#troubles", "health is unknown");
    tab.await("document.querySelector('#figures').innerText === ''");
    tab.await("!document.querySelector('#member-rows').innerText.includes('up')");
    tab.await("document.querySelector('#store').hidden");
  }

  @Test
  @Tag("soak-only")
  void aHealThatMissesAMemberNamesIt(@TempDir Path own) throws Exception {
    try (ShownCluster split = new ShownCluster(own, 3)) {
      open(split.page("n2"));
      split.client("n2").post("/v1/chaos", "fault", "partition n3 / n1,n2", "for", 180_000);
      awaitText("#accused", "n3 is dead");

      press("#faults", "Clear all faults");
      press("#question", "Clear all faults");

      awaitText("#question", "Not cleared on n3");
    }
  }

  @Test
  @Tag("soak-only")
  void thePageLeavesAPausedAgent(@TempDir Path own) throws Exception {
    try (ShownCluster paused = new ShownCluster(own, 3)) {
      open(paused.page("n2") + failingOverTo(paused.client("n1")));
      awaitText("#troubles", "No problems.");

      paused.client("n1").post("/v1/chaos", "fault", "pause n2", "for", 180_000);

      awaitText("#link", "Live from n1");
      awaitText("#troubles", "pause n2");
      paused.node("n2").chaos().healAlone();
    }
  }

  @Test
  @Tag("soak-only")
  void aMinoritySaysWhatItCannotKnow(@TempDir Path own) throws Exception {
    try (ShownCluster minority = new ShownCluster(own, 3)) {
      minority.client("n1").post("/v1/resources/create", "name", "r", "type", "shard");
      open(minority.page("n1"));
      awaitText("#resource-rows", "shard");

      minority.kill("n2");
      minority.kill("n3");

      awaitText("#resource-note", "The resources cannot be listed");
      awaitText("#troubles", "the other voters may have one");
      assertEquals("Live from n1", text("#link"));
    }
  }
}
