package dev.dcore.bench.simulator;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Compares how soon the simulator and Lincheck's model checker find a concurrency bug, from JVM
/// startup to exit. Both call the `main` of the same compiled class.
public final class Races {
  private static final String LINCHECK_VERSION = "3.7";
  private static final String SOURCES = "cli/src/test/resources/races";
  private static final int ROUNDS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /// Both tools attach an agent to their own JVM.
  private static final List<String> FLAGS =
      List.of("-XX:+EnableDynamicAgentLoading", "-Djdk.attach.allowAttachSelf=true");

  /// A concurrency bug to search for.
  ///
  /// @param name the class that contains the bug
  /// @param preemption the lowest preemption level at which the simulator finds the bug
  /// @param failure a regular expression that matches either tool's report
  private record Bug(String name, String preemption, String failure) {}

  private static final List<Bug> BUGS =
      List.of(
          new Bug("DataRace", "FIELDS", "an increment is lost"),
          new Bug("CheckThenAct", "SYNCHRONIZATION", "a seat is sold twice"),
          new Bug("LockOrder", "SYNCHRONIZATION", "deadlock"),
          new Bug("MissedNotification", "SYNCHRONIZATION", "waits forever|has hung"));

  /// The source template for a search with our simulator. It tries 10,000 seeds, to match
  /// Lincheck's default number of schedules.
  private static final String SIMULATOR_SEARCH =
      """
      for (long seed = 1; seed <= 10_000; seed++) {
        dev.dcore.sim.program.Simulated.run(seed, () -> {
          dev.dcore.sim.program.Simulated.preempt(dev.dcore.sim.runtime.Preemption.%2$s);
          dev.dcore.sim.program.Simulated.launch("%1$s");
        });
      }
      """;

  private static final String LINCHECK_SEARCH =
      """
      org.jetbrains.lincheck.Lincheck.runConcurrentTest(() -> {
        try {
          %1$s.main(arguments);
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      });
      """;

  /// One of the compared tools.
  ///
  /// @param search a format string for the statements that search for a bug
  /// @param version the version to show in the results, or null for our simulator
  private record Tool(String name, String search, String classPath, @Nullable String version) {}

  private record Search(Bug bug, Tool tool) {
    String className() {
      return "Find" + bug.name + "_" + tool.name;
    }

    /// Returns a program that runs the search, and prints the failure it found and its CPU time in
    /// milliseconds.
    String source() {
      return """
      class %s {
        public static void main(String[] arguments) {
          try {
            %s
          } catch (AssertionError failure) {
            System.out.println(failure.getMessage());
          }
          var time = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
          System.out.println(time.toMillis());
          System.exit(0);
        }
      }
      """
          .formatted(className(), tool.search.formatted(bug.name, bug.preemption));
    }
  }

  private record Time(double wallSeconds, double cpuSeconds) {}

  private Races() {}

  /// Runs the comparison and returns its result rows. `dcore bench all` calls this for `--part
  /// races`.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    try {
      List<Tool> tools =
          List.of(
              new Tool("ours", SIMULATOR_SEARCH, dcore.classPath(), null),
              new Tool(
                  "Lincheck", LINCHECK_SEARCH, download(dcore), "Lincheck " + LINCHECK_VERSION));
      for (Tool tool : tools) {
        compile(dcore, tool);
      }
      Map<Search, List<Time>> times = new LinkedHashMap<>();
      for (int round = 0; round < extent.rounds(ROUNDS); round++) {
        progress.accept("races, round " + (round + 1));
        for (Bug bug : BUGS) {
          for (Tool tool : Rounds.order(tools, round)) {
            Search search = new Search(bug, tool);
            times.computeIfAbsent(search, _ -> new ArrayList<>()).add(time(dcore, search));
          }
        }
      }
      return rows(times);
    } catch (IOException | TestbedFailed e) {
      return List.of(Row.of(new Figure("races", "s"), Samples.failed(e)));
    }
  }

  /// Downloads Lincheck with Maven, and returns its class path.
  private static String download(Dcore dcore)
      throws IOException, InterruptedException, TestbedFailed {
    OutsideProject project = OutsideProject.in(dcore.scratch().resolve("maven"));
    project.write(
        "pom.xml",
        """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>bench</groupId>
        <artifactId>races</artifactId>
        <version>1</version>
        <dependencies>
          <dependency>
            <groupId>org.jetbrains.lincheck</groupId>
            <artifactId>lincheck</artifactId>
            <version>%s</version>
          </dependency>
        </dependencies>
      </project>
      """
            .formatted(LINCHECK_VERSION));
    project.maven("org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies");
    return project.directory().resolve("target/dependency") + "/*";
  }

  private static void compile(Dcore dcore, Tool tool) throws IOException, TestbedFailed {
    Path classes = Files.createDirectories(dcore.scratch().resolve(tool.name));
    List<String> command = new ArrayList<>(List.of(Child.ofJdk("javac"), "-proc:none"));
    command.addAll(List.of("-cp", tool.classPath, "-d", classes.toString()));
    for (Bug bug : BUGS) {
      Search search = new Search(bug, tool);
      Path file = dcore.scratch().resolve(search.className() + ".java");
      command.add(Files.writeString(file, search.source()).toString());
      command.add(dcore.root().resolve(SOURCES).resolve(bug.name + ".java").toString());
    }
    Child.run(LIMIT, command);
  }

  private static Time time(Dcore dcore, Search search) throws TestbedFailed {
    String classPath = dcore.scratch().resolve(search.tool.name) + ":" + search.tool.classPath;
    Child.Ended result =
        Child.run(LIMIT, dcore.jvm(FLAGS, classPath, search.className(), List.of()));
    if (!Pattern.compile(search.bug.failure).matcher(result.out()).find()) {
      throw new TestbedFailed(search.className() + " did not report " + search.bug.failure);
    }
    long millis = Long.parseLong(result.out().lines().toList().getLast());
    return new Time(result.seconds(), millis / 1e3);
  }

  private static List<Row> rows(Map<Search, List<Time>> times) {
    List<Row> rows = new ArrayList<>();
    times.forEach(
        (search, samples) -> {
          rows.add(row(search, "wall", samples.stream().map(Time::wallSeconds).toList()));
          rows.add(row(search, "CPU", samples.stream().map(Time::cpuSeconds).toList()));
        });
    return rows;
  }

  private static Row row(Search search, String clock, List<Double> seconds) {
    String name = "%s, %s time: %s".formatted(search.bug.name, clock, search.tool.name);
    return Row.of(new Figure(name, "s"), new Samples(seconds)).with("version", search.tool.version);
  }
}
