package dev.dcore.checks.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.picture.Recording;
import dev.dcore.sim.picture.RunPage;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.testbed.browser.Browser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the HTML report of a simulated run in Chromium.
@Tag("real-time")
@Needs("chromium")
class RunPageTest {
  private static final String MARKUP = "</script><img src=x onerror=failures.push(1)>";
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @TempDir private static Path directory;
  private static Browser browser;
  private static String address;

  @BeforeAll
  static void write() throws Exception {
    Simulation simulation = new Simulation(1, RunChoices.plain(), false);
    Recording recording = Recording.of(simulation);
    for (String name : List.of("n1", "n2", "n3")) {
      simulation.add("recorded", name, List.of("n1")).start();
    }
    simulation.runFor(10 * SECOND);
    simulation.observer().struck(new Fault("n2", "crash", "n2 is killed", SECOND));
    simulation.processes().get(1).kill();
    simulation.runFor(10 * SECOND);
    recording.broken("at 12.500 s n3 says \u202e" + MARKUP);
    Path page = directory.resolve("run.html");
    Files.writeString(page, new RunPage(recording).html("A run " + MARKUP, "again", MARKUP));
    address = page.toUri().toString();
    browser = Browser.start(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    browser.close();
  }

  private static Browser.Tab open(int width, int height) throws Exception {
    Browser.Tab tab = browser.open(address, width, height);
    tab.await("document.body.dataset.ready");
    return tab;
  }

  @Test
  void opensAtTheFailure() throws Exception {
    Browser.Tab tab = open(1400, 800);

    assertEquals(
        "12.500 s: n3 says ?" + MARKUP, tab.value("document.querySelector('#broken').innerText"));
    assertTrue(String.valueOf(tab.value("$('details').innerText")).contains("12.500000 s"));
    assertEquals(true, tab.value("lanes.from < 12.5e6 && 12.5e6 < lanes.to"));
    assertEquals(List.of(), tab.value("failures"));
  }

  static final class Ticker implements Service {
    private final Host host;
    String text = MARKUP;
    int ticks;

    Ticker(Host host) {
      this.host = host;
    }

    @Override
    public void start(NodeIdentity self) {
      host.every(Duration.ofSeconds(2), () -> ticks++);
    }
  }

  @Test
  void aReaderStepsThroughTheFieldsInBothDirections() throws Exception {
    List<Recording> recorded = new ArrayList<>();
    new Trial(1, 1, FaultChoice.DRAWN, it -> recorded.add(Recording.of(it)))
        .start(Ticker::new)
        .nodes()
        .getFirst()
        .kill();
    Path page = directory.resolve("fields.html");
    Files.writeString(page, new RunPage(recorded.getFirst()).html("Fields", "again"));
    Browser.Tab tab = browser.open(page.toUri().toString(), 1400, 800);
    tab.await("document.body.dataset.ready");
    String cells =
        "[...$('fields').querySelectorAll('td')].map(cell => cell.lastChild.textContent)";

    assertEquals("n1 (down)", tab.value("$('fields').querySelectorAll('th')[1].textContent"));
    tab.value("$('back').click(); $('back').click()");
    assertEquals(List.of('"' + MARKUP + '"', "2"), tab.value(cells));
    tab.value("$('rows').dispatchEvent(new KeyboardEvent('keydown', { key: '.', bubbles: true }))");
    assertEquals(List.of('"' + MARKUP + '"', "3"), tab.value(cells));
    assertEquals("2", tab.value("document.querySelector('#fields .changed del').textContent"));
    assertEquals(List.of(), tab.value("failures"));
  }

  @Test
  void aSearchFindsAMessageAndShowsItsFields() throws Exception {
    Browser.Tab tab = open(390, 800);
    tab.value("$('search').value = 'ping N3'; $('search').dispatchEvent(new Event('input'))");
    tab.await("document.querySelector('#rows p span').textContent.includes('Ping')");
    tab.value("document.querySelector('#rows p').click()");

    assertTrue(String.valueOf(tab.value("$('details').innerText")).contains("sequence"));
    assertEquals(true, tab.value("document.documentElement.scrollWidth <= innerWidth"));
    assertEquals(List.of(), tab.value("failures"));
  }

  @Test
  void theFilterOfAUsersProtocolKeepsItsRemarks() throws Exception {
    Browser.Tab tab = open(1400, 800);
    tab.value("run.own = 'Lease'; run.protocol[0] = OUTPUT");
    String shown = "run.find({ words: '', node: -1, protocol: '%s', level: 0 }).includes(0)";

    assertEquals(true, tab.value(shown.formatted("Lease")));
    assertEquals(false, tab.value(shown.formatted("Swim")));
  }

  @Test
  void aCrowdedRunKeepsItsNamesAndItsPreemptionLegible() throws Exception {
    Simulation simulation = new Simulation(1, RunChoices.plain(), false);
    Recording recording = Recording.of(simulation);
    var process = simulation.add("recorded", "payments", List.of("payments"));
    process.start();
    simulation.runFor(SECOND);
    for (int i = 0; i < 6; i++) {
      recording.traced(process, new Remark("a long line ".repeat(20)));
    }
    recording.preempted(process, "preempts \"worker\" at Shop.java:7 for 1.00 ms");
    recording.broken("charged twice");
    Path page =
        Files.writeString(
            directory.resolve("crowded.html"), new RunPage(recording).html("A run", "again"));
    Browser.Tab tab = browser.open(page.toUri().toString(), 1400, 800);
    tab.await("document.body.dataset.ready && document.querySelector('#rows b') !== null");

    assertEquals(
        true,
        tab.value(
            "[...document.querySelectorAll('#rows b')].every(name => name.scrollWidth <= name.clientWidth)"));
    assertEquals(
        "detail",
        tab.value(
            "[...document.querySelectorAll('#rows p')].find(row => row.innerText.includes('has not started')).className"));
    assertEquals(
        true,
        tab.value(
            "var labels = []; lanes.write = text => labels.push(text); lanes.paint(); labels.some(text => text.includes('Shop.java:7'))"));
  }

  @Test
  void labelsNeverOverprintAtAnyZoom() throws Exception {
    String overprinted =
        """
        var drawn = [];
        lanes.pen.fillText = (text, x, y) => drawn.push({ text, x, y, end: x + lanes.pen.measureText(text).width });
        [2e2, 1e4, 1e6, 3e6, 2e7].flatMap(micros => {
          drawn = [];
          lanes.show(1e7 - micros / 2, 1e7 + micros / 2);
          lanes.paint();
          return drawn.filter(a => drawn.some(b => a !== b && Math.abs(a.y - b.y) < 12 && a.x < b.end && b.x < a.end));
        }).map(label => label.text)
        """;

    assertEquals(List.of(), open(1400, 800).value(overprinted));
  }

  @Test
  void aKeyGoesToTheNextEvent() throws Exception {
    Browser.Tab tab = open(1400, 800);
    Object before = tab.value("chosen");
    tab.value(
        "document.body.dispatchEvent("
            + "new KeyboardEvent('keydown', { key: 'ArrowUp', bubbles: true }))");

    assertEquals(true, tab.value("0 <= chosen && chosen < " + before));
  }
}
