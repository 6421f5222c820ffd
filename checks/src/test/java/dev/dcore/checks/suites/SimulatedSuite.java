package dev.dcore.checks.suites;

import dev.dcore.checks.suites.Verdict.Kind;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.threads.Carrier;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// Runs test classes in the simulator, each as a process in a run of its own. If a test does not
/// pass, the remaining tests of its class get a new one. It needs a JVM of its own, because the
/// tests read files of the working directory.
final class SimulatedSuite {
  private static final FaultChoice NO_FAULTS =
      new FaultChoice(List.of(), FaultChoice.Strength.NONE);

  private final String classPath;
  private final long seed;

  /// The unique IDs of the class's tests.
  private final List<String> tests;

  private final Map<String, Verdict> verdicts = new LinkedHashMap<>();

  private SimulatedSuite(String classPath, long seed, List<String> tests) {
    this.classPath = classPath;
    this.seed = seed;
    this.tests = tests;
  }

  /// @param arguments the file for the verdicts, the class path, a seed or a range such as `1-20`,
  ///   and for each class the file that [SuiteRunner] has written
  public static void main(String[] arguments) throws IOException {
    List<String> seeds = List.of(arguments[2].split("-", 2));
    long last = Long.parseLong(seeds.getLast());
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(Path.of(arguments[0])), true)) {
      for (String file : List.of(arguments).subList(3, arguments.length)) {
        List<String> tests = Files.readAllLines(Path.of(file));
        for (long seed = Long.parseLong(seeds.getFirst()); seed <= last; seed++) {
          new SimulatedSuite(arguments[1], seed, tests).judge().forEach(out::println);
        }
      }
    }
  }

  private List<Verdict> judge() {
    while (verdicts.size() < tests.size()) {
      attempt(tests.stream().filter(id -> !verdicts.containsKey(id)).toList());
    }
    return List.copyOf(verdicts.values());
  }

  /// Gives at least one of the tests a verdict.
  private void attempt(List<String> open) {
    Map<String, String> events = new LinkedHashMap<>();
    Simulated.Outcome outcome = simulate(open, events);
    // The failure of a container, as in its @AfterAll, is that of all its tests.
    events.forEach(
        (id, event) -> {
          if (!event.equals(SuiteRunner.STARTED)) {
            decide(
                open.stream().filter(each -> each.startsWith(id)).toList(), Kind.of(event), event);
          }
        });
    List<String> left = open.stream().filter(id -> !verdicts.containsKey(id)).toList();
    if (outcome.why().isEmpty()) {
      if (left.equals(open)) {
        decide(left, Kind.FAILED, "the process has ended without a result for this test");
      }
      return;
    }
    // Between tests, the last one is blamed, and before the first, all are.
    List<String> started = events.keySet().stream().filter(open::contains).toList();
    decide(
        started.isEmpty() ? open : List.of(started.getLast()),
        Kind.of(outcome),
        String.join("\n", outcome.why(), outcome.details(), String.join("\n", outcome.lately())));
  }

  private Simulated.Outcome simulate(List<String> open, Map<String, String> events) {
    List<String> arguments = new ArrayList<>(open);
    arguments.addFirst(SuiteRunner.JOURNAL);
    BiConsumer<String, String> journal =
        (id, event) -> {
          // JUnit continues for a while after the run has failed or ended.
          if (Carrier.current().failure() == null && !Carrier.current().isOver()) {
            events.put(id, event);
            if (!event.equals(SuiteRunner.STARTED) && !event.equals(SuiteRunner.PASSED)) {
              Runtime.getRuntime().halt(0); // What the test leaves behind could fail the next.
            }
          }
        };
    return Simulated.attempt(
        new Trial(seed, 0, NO_FAULTS, _ -> {}),
        () -> {
          Simulated.heal(); // Keeps preemptions short, because many tests assert times.
          Simulated.allowCaughtAssertions(); // JUnit catches and reports them.
          Simulated.share(SuiteRunner.JOURNAL, journal);
          Simulated.machine("tests")
              .classPath(classPath)
              .start(SuiteRunner.class.getName(), arguments.toArray(String[]::new))
              .awaitExit();
        });
  }

  private void decide(List<String> ids, Kind kind, String why) {
    ids.forEach(id -> verdicts.put(id, Verdict.of(kind, seed, id, why)));
    if (kind != Kind.PASSED && !ids.isEmpty()) {
      IO.println(verdicts.get(ids.getFirst()));
      why.lines().skip(1).filter(line -> !line.contains("org.junit.")).forEach(IO::println);
    }
  }
}
