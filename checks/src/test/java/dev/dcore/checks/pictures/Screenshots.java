package dev.dcore.checks.pictures;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.testbed.browser.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes the screenshots for the manual. They differ from run to run, so this class runs only when
/// selected explicitly, as by `./dcore pictures`.
@Needs("chromium")
class Screenshots {
  /// The smallest width that has a two-column layout, so the image stays legible at 800 pixels.
  private static final int WIDTH = 1_000;

  private static final int BYTES_MAX = 150_000;

  private static final List<String> ZONES =
      List.of("paris", "paris", "dublin", "dublin", "virginia");

  /// True once the map's estimates are near the injected delays and each live member has a measured
  /// round-trip time.
  private static final String ROUND_TRIPS_SETTLED =
      """
      [...document.querySelectorAll('#chart .path-text')]
          .filter(label => parseFloat(label.textContent) > 75).length === 2
        && document.querySelector('#member-rows').innerText.match(/ms/g).length === 3
      """;

  @TempDir private Path directory;

  /// Five agents in three zones, just after one of them was killed.
  @Test
  void dashboard() throws Exception {
    Dcore dcore = new Dcore(directory);
    try {
      run(dcore, "up --nodes 5 --cluster shop --detach");
      for (int i = 0; i < ZONES.size(); i++) {
        run(dcore, "tags --agent n" + (i + 1) + " --set zone=" + ZONES.get(i));
      }
      run(dcore, "chaos net n1,n2->n3,n4 --delay 20ms --for 10m");
      run(dcore, "chaos net n1,n2,n3,n4->n5 --delay 80ms --for 10m");
      write(dcore, 0, 200);
      try (Browser browser = Browser.start(directory)) {
        AdminClient agent = dcore.client("n1");
        String address = "http://" + agent.address() + "/dashboard#token=" + agent.token();
        Browser.Tab tab = browser.open(address, WIDTH, 756, 2);
        tab.await("document.querySelector('#member-rows').innerText.match(/ms/g).length === 4");
        run(dcore, "event deploy v2.4");
        String victim = dcore.leader().equals("n4") ? "n3" : "n4";
        Dcore.signal("KILL", dcore.pid(victim));
        tab.await("document.querySelector('#troubles').innerText.includes('dead')");
        write(dcore, 200, 240);
        tab.await("document.querySelector('#store-note').innerText.match(/(\\d+) keys/)[1] >= 240");
        tab.await(ROUND_TRIPS_SETTLED);
        style(tab);
        save(tab, "dashboard.png");
      }
    } finally {
      run(dcore, "down");
    }
  }

  /// The bug that the tutorial plants: a deposit is booked twice.
  @Test
  void failingRun() throws Exception {
    String tutorial = Files.readString(Path.of("../docs/start/tutorial.md"));
    String bank = find("(?s)```java\n(.*?)```", tutorial);
    Files.writeString(directory.resolve("Bank.java"), bank.replaceFirst(".*job\\.ackIn.*\n", ""));
    String command = find("\\./dcore (sim run .* --report run.html)", tutorial);
    saveReport(
        command,
        680,
        "showView('timeline'); $('search').value = 'booked'; filter()",
        "failing-run.png");
  }

  @Test
  @Needs({"postgresql", "gcc", "libc6-dev"})
  void lostUpdate() throws Exception {
    Files.copy(Path.of("src/test/resources/pictures/Shop.java"), directory.resolve("Shop.java"));
    var driver = Class.forName("org.postgresql.Driver").getProtectionDomain().getCodeSource();
    Files.copy(Path.of(driver.getLocation().toURI()), directory.resolve("driver.jar"));
    String command = "sim run Shop.java --class-path driver.jar --runs 4 --report run.html";
    saveReport(command, 572, "showView('cause')", "lost-update.png");
  }

  private void saveReport(String command, int height, String script, String name) throws Exception {
    Dcore.Ended ended = new Dcore(directory).runProcess(command.split(" "));
    assertEquals(1, ended.exitCode(), ended::toString);
    assertTrue(Files.exists(directory.resolve("run.html")), ended::toString);

    try (Browser browser = Browser.start(directory)) {
      Browser.Tab tab =
          browser.open(directory.resolve("run.html").toUri().toString(), WIDTH, height, 2);
      tab.await("document.body.dataset.ready");
      style(tab);
      tab.value(script);
      save(tab, name);
    }
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertTrue(matcher.find(), () -> "no " + pattern + " in:\n" + text);
    return matcher.group(1);
  }

  private static void write(Dcore dcore, int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      run(dcore, "kv put order/" + i + " paid --agent n1");
    }
  }

  private static void run(Dcore dcore, String command) throws Exception {
    dcore.run(command.split(" ")).succeeded();
  }

  /// Uses the Inter font if it is installed, and adds a border so that the screenshot stands out on
  /// a white page.
  private static void style(Browser.Tab tab) throws IOException {
    tab.dark(false);
    tab.value(
        """
        document.documentElement.style.fontFamily = 'Inter, system-ui, sans-serif';
        document.documentElement.style.overflow = 'hidden';
        for (const row of document.querySelectorAll('#event-rows li')) {
          row.style.opacity = row.getBoundingClientRect().bottom < innerHeight ? 1 : 0;
        }
        document.body.appendChild(document.createElement('div')).style =
            'position: fixed; inset: 0; border: 1px solid #b8c0c7';
        """);
  }

  private static void save(Browser.Tab tab, String name) throws IOException {
    tab.value("new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)))");
    byte[] png = Palette.reduce(tab.screenshot());
    assertEquals(List.of(), tab.value("failures"));
    Files.write(Path.of("../docs/images", name), png);
    assertTrue(png.length <= BYTES_MAX, name + " has " + png.length + " bytes");
  }
}
