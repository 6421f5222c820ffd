package dev.dcore.checks.suites;

import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs JUnit, on a real JVM or as a simulated process. Its class file is the only one of ours on
/// the library's class path, so it has no nested classes.
final class SuiteRunner implements TestExecutionListener {
  static final String JOURNAL = "journal";
  static final String STARTED = "started";
  static final String PASSED = "passed";

  /// Gets a unique ID with [#STARTED], [#PASSED], or why that test or container did not pass.
  private final BiConsumer<String, String> journal;

  private SuiteRunner(BiConsumer<String, String> journal) {
    this.journal = journal;
  }

  /// @param arguments in the simulator, [#JOURNAL] and the unique IDs of tests. On a real JVM, a
  ///   directory and classes; each class gets a file there with the IDs of the tests that pass
  @SuppressWarnings("unchecked") // SimulatedSuite shares that type.
  public static void main(String[] arguments) throws IOException {
    List<String> rest = List.of(arguments).subList(1, arguments.length);
    if (arguments[0].equals(JOURNAL)) {
      new SuiteRunner(Simulated.shared(JOURNAL, BiConsumer.class))
          .run(rest.stream().map(DiscoverySelectors::selectUniqueId).toList());
    } else {
      for (String type : rest) {
        Files.write(Path.of(arguments[0], type), passing(type));
      }
    }
    System.exit(0); // Tests leave threads behind.
  }

  private static List<String> passing(String type) {
    List<String> passed = new ArrayList<>();
    new SuiteRunner(
            (id, event) -> {
              if (event.equals(PASSED)) {
                passed.add(id);
              } else if (!event.equals(STARTED)) {
                IO.println("not counted: " + id + ": " + event.lines().findFirst().orElse(""));
              }
            })
        .run(List.of(DiscoverySelectors.selectClass(type)));
    return passed;
  }

  private void run(List<? extends DiscoverySelector> selectors) {
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectors)
                .configurationParameter("junit.jupiter.execution.timeout.default", "3m")
                .build(),
            this);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isTest()) {
      journal.accept(test.getUniqueId(), STARTED);
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    journal.accept(test.getUniqueId(), "skipped: " + reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
      StringWriter stack = new StringWriter();
      result.getThrowable().ifPresent(thrown -> thrown.printStackTrace(new PrintWriter(stack)));
      journal.accept(test.getUniqueId(), stack.toString());
    } else if (test.isTest()) {
      journal.accept(test.getUniqueId(), PASSED);
    }
  }
}
