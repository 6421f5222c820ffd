package dev.dcore.checks.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The page answers its user while a large cluster changes all the time.
@Tag("slow")
@Tag("soak")
class SmoothPageTest {
  /// `soak` has a thousand.
  private static final int MEMBERS = Integer.getInteger("dcore.page.members", 50);

  private static final Duration LENGTH = Duration.ofSeconds(5);

  /// The page is drawn for the first time, by code that is not compiled yet.
  private static final Duration FIRST = Duration.ofSeconds(2);

  /// The browser collects its garbage in tasks of the page.
  private static final int OUTLIERS = 2;

  /// Browsers call a longer task long: the user would notice it.
  private static final double TASK_MILLIS_MAX = 50;

  @TempDir private Path directory;

  @Test
  void noTaskTakesLongWhileMembersComeAndGo() throws Exception {
    try (SimulatedFeed feed = new SimulatedFeed(1, MEMBERS, LENGTH.multipliedBy(3));
        Browser browser = Browser.start(directory)) {
      Browser.Tab tab = browser.open(feed.address(), 1920, 1080);
      tab.await("document.querySelectorAll('#map-dots path').length > " + MEMBERS / 2);
      tab.await("document.querySelectorAll('#replica-rows tr').length > 0");
      List<Double> _ = browser.tasks(FIRST);
      List<Double> tasks = browser.tasks(LENGTH);
      double longest = tasks.get(OUTLIERS);
      System.out.printf(
          "%d members: the longest of %d tasks took %.1f ms%n",
          MEMBERS, tasks.size(), tasks.getFirst());
      assertTrue(longest < TASK_MILLIS_MAX, () -> "a task took " + longest + " ms");
      assertEquals(List.of(), tab.value("failures"));
      assertEquals(
          0,
          tab.value(
              "[...document.querySelectorAll('td button')].filter(b => b.textContent ==="
                  + " 'Move').length"));
    }
  }
}
