package dev.dcore.bench.dashboard;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.process.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.operations.dashboard.DashboardApi;
import dev.dcore.testbed.browser.Browser;
import dev.dcore.testbed.browser.SimulatedFeed;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// `dcore bench dashboard`: measures in Chromium how soon the dashboard shows a dead member, and
/// how long its scripts block the page in a large cluster.
public final class Dashboard {
  private static final int MEMBERS = 1_000;
  private static final int RUNS = 3;

  /// The delay from detecting that a member is dead until the page shows it.
  private static final Figure DISPLAY_DELAY =
      Figure.atMost("a dead member is shown, after its detection", "ms", 1_000);

  /// The target is 50 ms, the threshold above which browsers report a "long task".
  private static final Figure TASK =
      Figure.atMost("third longest task of the page, " + MEMBERS + " members", "ms", 50);

  /// The delay before measuring. It skips the first rendering, when the scripts are not compiled
  /// yet.
  private static final Duration WARM_UP = Duration.ofSeconds(2);

  private static final Duration WINDOW = Duration.ofSeconds(5);

  /// This many of the longest tasks are ignored, because they are usually garbage collections.
  private static final int OUTLIERS = 2;

  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private static final String REPORT_HEADER =
      """
      # The dashboard, measured

      Written by `./dcore bench dashboard --report DIRECTORY`; do not edit.

      - The page runs in Chromium without a window or a GPU.
      - A task is a stretch of work during which the page cannot respond. Its length is measured
        in CPU time. The measurement lasts five seconds, with four membership changes per second.
        The two longest tasks are ignored, because they are usually garbage collections.
      """;

  private static final Table TABLE = Table.of("figure|value|unit|runs|min|max|target|met");

  /// A measurement in one browser tab.
  @FunctionalInterface
  private interface Visit {
    double measure(Browser browser, Path directory)
        throws IOException, NodeFailed, TestbedFailed, InterruptedException;
  }

  private Dashboard() {}

  public static Benchmark benchmark(Dcore dcore) {
    return new Benchmark(
        "dashboard",
        "dashboard-bench",
        REPORT_HEADER,
        TABLE,
        List.of(
            new Benchmark.Part(
                "death",
                () -> rows(dcore, DISPLAY_DELAY, RUNS, Dashboard::measureDisplayDelayMillis)),
            new Benchmark.Part(
                "tasks", () -> rows(dcore, TASK, RUNS, Dashboard::measureLongTaskMillis))),
        () -> rows(dcore, DISPLAY_DELAY, 1, Dashboard::measureDisplayDelayMillis),
        List.of(TASK.name()));
  }

  private static List<Row> rows(Dcore dcore, Figure figure, int runs, Visit visit)
      throws InterruptedException {
    Samples.Sample sample =
        () -> {
          try {
            Path directory = Files.createTempDirectory(dcore.scratch(), "dashboard");
            try (Browser browser = Browser.start(directory)) {
              return visit.measure(browser, directory);
            }
          } catch (IOException | NodeFailed e) {
            throw new TestbedFailed(String.valueOf(e.getMessage()), e);
          }
        };
    return List.of(Row.of(figure, Samples.times(runs, sample)));
  }

  private static double measureDisplayDelayMillis(Browser browser, Path directory)
      throws IOException, NodeFailed, TestbedFailed, InterruptedException {
    Path home = directory.resolve("n1");
    try (Agent first = Agent.start(Node.builder().name("n1"), home, ANY_PORT);
        Agent second =
            Agent.start(
                Node.builder().name("n2").seeds(first.facts().address()),
                directory.resolve("n2"),
                ANY_PORT)) {
      AdminClient agent = AdminClient.of(first.facts(), home);
      Browser.Tab tab =
          browser.open(
              "http://" + agent.address() + "/dashboard#token=" + agent.token(), 1366, 768);
      tab.await("document.querySelectorAll('#member-rows tr').length === 2");
      tab.value(
          """
          setInterval(() => {
            if (document.getElementById('accused').textContent.includes('n2 is dead')) {
              window.shownAt ??= Date.now();
            }
          }, 20)\
          """);
      second.node().halt();
      tab.await("window.shownAt");
      requireNoFailures(tab);
      Instant detected =
          Caller.of(agent).call(DashboardApi.EVENTS).stream()
              .filter(event -> event.kind().equals("died"))
              .map(event -> event.at())
              .findFirst()
              .orElseThrow(() -> new TestbedFailed("the agent recorded no 'died' event"));
      return Double.parseDouble(String.valueOf(tab.value("shownAt"))) - detected.toEpochMilli();
    }
  }

  private static double measureLongTaskMillis(Browser browser, Path unused)
      throws IOException, TestbedFailed, InterruptedException {
    try (SimulatedFeed feed = new SimulatedFeed(1, MEMBERS, WINDOW.multipliedBy(3))) {
      Browser.Tab tab = browser.open(feed.address(), 1920, 1080);
      tab.await("document.querySelectorAll('#map-dots path').length > " + MEMBERS / 2);
      tab.await("document.querySelectorAll('#replica-rows tr').length > 0");
      Thread.sleep(WARM_UP);
      List<Double> tasks = browser.tasks(WINDOW);
      requireNoFailures(tab);
      return tasks.get(OUTLIERS);
    }
  }

  private static void requireNoFailures(Browser.Tab tab) throws IOException, TestbedFailed {
    if (tab.value("failures") instanceof List<?> failures && !failures.isEmpty()) {
      throw new TestbedFailed("the page failed: " + failures);
    }
  }
}
