package dev.dcore.checks.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.browser.Browser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads in Chromium the reports that `dcore sim` writes for users' files.
@Tag("real-time")
@Needs("chromium")
class ReportsTest {
  private static final Path SOURCES = Path.of("src/test/resources/pictures").toAbsolutePath();

  private static final String QUERIES =
      """
      var all = selector => [...document.querySelectorAll(selector)];
      var box = each => each.getBoundingClientRect();
      var tab = name => all('#tabs button').find(each => each.textContent === name).click();
      var type = text => { $('search').value = text; $('search').dispatchEvent(new Event('input')); };
      var times = (count, each) => Array.from({ length: count }, each);
      """;

  @TempDir private static Path directory;
  private static Browser browser;

  /// The report of a protocol with 60 nodes, long fields, and bursts of messages.
  private static Path protocol;

  private Browser.Tab tab;

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start(directory);
    protocol = directory.resolve("protocol.html");
    var _ = sim(protocol, "run --seed 1 --nodes 60 --faults none", SOURCES + "/Counter.java");
  }

  @AfterAll
  static void stop() throws Exception {
    browser.close();
  }

  @AfterEach
  void textHasStayedText() throws Exception {
    assertEquals(List.of(), tab.value("[...failures, ...all('img').map(each => each.src)]"));
    tab.close();
  }

  private static Dcore.Ended sim(Path report, String arguments, String... more) throws Exception {
    List<String> words = new ArrayList<>(List.of(("sim " + arguments).split(" ")));
    words.addAll(List.of(more));
    words.add("--report=" + report);
    Dcore.Ended ended = new Dcore(directory).run(words.toArray(String[]::new));
    assertTrue(Files.exists(report), ended::toString);
    return ended;
  }

  private void open(Path page, int width) throws Exception {
    tab = browser.open(page.toUri().toString(), width, 800);
    tab.await("document.body.dataset.ready");
    tab.value(QUERIES);
  }

  private void openProgram(String name, String options) throws Exception {
    Path page = directory.resolve(name + ".html");
    var _ = sim(page, "run --seed 1 --faults none " + options, SOURCES + "/" + name);
    open(page, 1400);
  }

  private String visibleText() throws Exception {
    return String.valueOf(tab.value("document.body.innerText"));
  }

  private void assertShows(String pattern) throws Exception {
    assertTrue(
        Pattern.compile(pattern, Pattern.DOTALL).matcher(visibleText()).find(), visibleText());
  }

  @Test
  void aRaceOpensWithBothAccessesAndBlamesNoPreemption() throws Exception {
    openProgram("Racy.java", "");

    assertShows("Racy.sell.Racy.java:5.*called from Racy.main");
    assertShows("Racy.refund.Racy.java:9");
    assertFalse(visibleText().contains("likely cause"));
    assertEquals(
        0, tab.value("tab('Whole story'); $('internals').click(); all('.decisive').length"));
  }

  @Test
  void anExceptionHasItsWholeMessageAndItsCauses() throws Exception {
    openProgram("Wrapped.java", "");

    assertTrue(
        String.valueOf(tab.value("$('broken').innerText"))
            .endsWith("first\tcolumn\nsecond line " + "😀".repeat(1_500) + " end"));
    assertShows("Caused by: \\S+IllegalArgumentException: <img.*at Wrapped.parse\\(Wrapped.java:3");
    assertShows("name⇥price");
  }

  @Test
  void aDrawnCauseHasTheStackTraceToo() throws Exception {
    String manual = Files.readString(Path.of("../docs/simulator/failures.md"));
    Path source = Files.writeString(directory.resolve("Till.java"), firstProgramOf(manual));
    Path page = directory.resolve("till.html");
    var _ = sim(page, "run --runs 20 --faults none", source.toString());
    open(page, 1400);

    tab.value("document.querySelector('summary').click()");
    assertShows("overtaken: .*AssertionError: a sale is lost\\s+at Till.main");
  }

  @Test
  void aRunThatTimesOutHasAReport() throws Exception {
    openProgram("Endless.java", "--timeout=1s");

    assertShows("failed.*the run takes longer than 1s.*seed 1, ");
  }

  private static String firstProgramOf(String manual) {
    return manual.replaceFirst("(?s).*?```java\n(.*?)```.*", "$1");
  }

  @Test
  void theTutorialsBankShowsBothBookingsAndLabelsItsBars() throws Exception {
    String bank = firstProgramOf(Files.readString(Path.of("../docs/start/tutorial.md")));
    Path source =
        Files.writeString(directory.resolve("Bank.java"), bank.replace("job.ackIn(tx);", ""));
    Path page = directory.resolve("bank.html");
    int seed = 1;
    while (sim(page, "run --seed " + seed, source.toString()).exitCode() == 0) {
      assertTrue(seed++ < 20, "no seed fails");
    }
    open(page, 1000);

    assertShows("(booked \\d+)\\b.*\\1\\b");
    tab.value("tab('Whole story'); $('steps').scrollTop = 0; story.list.draw()");
    assertEquals(true, tab.value("all('.bar').length > 9"));
    assertEquals(0, tab.value("all('.bar:not(.frame)').filter(bar => !bar.textContent).length"));
  }

  /// The steps change a short field in the last row, and the end of a long one.
  @ParameterizedTest
  @ValueSource(ints = {1400, 390})
  void theChangeOfEachStepIsInView(int width) throws Exception {
    open(protocol, width);

    String hidden =
        """
        $('states').scrollIntoView();
        times(16, () => {
          states.go(states.at - 21);
          const change = $('fields').querySelector('del');
          const { left, top } = change.getClientRects()[0];
          return document.elementFromPoint(left + 3, top + 5) === change ? [] : $('cause').innerText;
        }).flat()
        """;
    assertEquals(List.of(), tab.value(hidden));
  }

  @Test
  void theButtonStaysUnderThePointerWhileTheTableChangesItsHeight() throws Exception {
    open(protocol, 1400);

    // Before the first step of the run, no node has a field.
    String clicks =
        """
        states.go(0);
        var start = box($('forward'));
        times(14, () => document.elementFromPoint(start.left + 9, start.top + 9).click());
        states.at
        """;
    assertEquals(14, tab.value(clicks));
    assertEquals(true, tab.value("states.go(1e9); box($('forward')).top === start.top"));
  }

  @Test
  void eachMessageOfABurstShowsTheFieldsAfterIt() throws Exception {
    open(protocol, 1400);
    tab.value("type('n7 n8 add'); var burst = found.slice(-6)");
    assertEquals(true, tab.value("new Set(burst.map(i => run.to[i])).size < 6"));

    String last =
        """
        times(6, (_, i) => {
          moments.reveal(place(burst[i]));
          $(`row-${burst[i]}`).click();
          return all('#fields tr').at(-1).cells[8].innerText;
        }).join(' ').replace(/\\d{3}(?=\\d{3})/g, '$&>')
        """;
    assertEquals("203>205 205>206 206 206>208 208>209 209", tab.value(last));
    assertShows("n8 receives Add number=210 note=a↵b from n7, and changes no field");
  }

  @Test
  void theTableHasAllNodes() throws Exception {
    open(protocol, 1400);

    assertEquals(61, tab.value("states.go(0); all('#fields tr')[0].cells.length"));
  }

  @Test
  void aSearchIsLimitedOnlyToAProtocolThatTheReaderHasChosen() throws Exception {
    open(protocol, 1400);

    assertEquals(true, tab.value("type('ping'); found.length > 0"));
    assertEquals("Counter", tab.value("type(''); $('protocol').value"));
    tab.value("$('protocol').dispatchEvent(new Event('change')); type('ping')");
    assertShows("\n0 of \\S+ events, only Counter");
  }

  @Test
  void aChartNamesItsScalesMarksClippedWhiskersAndOrdersItsLoads() throws Exception {
    Path page = directory.resolve("chart.html");
    sim(page, "measure raft --load 40,10,160 --operations 20 --runs 2").succeeded();
    tab = browser.open(page.toUri().toString(), 1000, 800);
    tab.await("document.querySelector('table')");
    tab.value(QUERIES);

    assertShows("ms, logarithmic.*operations per second, logarithmic");
    assertEquals(
        true, tab.value("var [a, b, c] = all('polyline')[0].points; a.x < b.x && b.x < c.x"));
    String clipped =
        """
        all('g > path:not(:has(title))').filter(each => each.getPointAtLength(0).y === 344)
            .map(each => each.nextElementSibling.textContent === 'the interval continues')
        """;
    List<?> areMarked = (List<?>) tab.value(clipped);
    assertTrue(areMarked.contains(true));
    assertFalse(areMarked.contains(false));
  }
}
