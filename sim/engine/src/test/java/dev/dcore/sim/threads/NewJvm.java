package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Runs code in a JVM of its own, because the engine patches each JVM once and for good.
public record NewJvm(Path java) {
  public static final String PASSED = "all tests have passed";

  /// Less than a test's timeout, so that the output of a JVM that hangs is shown.
  private static final Duration RUN_MAX = Duration.ofMinutes(8);

  public static NewJvm ofThisJdk() {
    return new NewJvm(Path.of(System.getProperty("java.home"), "bin", "java"));
  }

  /// Returns all output. The directory comes first on the class path.
  public String run(Path directory, String... arguments) throws Exception {
    String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");
    List<String> command =
        new ArrayList<>(List.of(java.toString(), "-XX:TieredStopAtLevel=1", "-cp", classPath));
    command.addAll(List.of(arguments));
    Path said = directory.resolve("said");
    Process jvm =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile()).start();
    try {
      assertTrue(jvm.waitFor(RUN_MAX), Files.readString(said));
    } finally {
      jvm.destroyForcibly();
    }
    return Files.readString(said);
  }

  /// Runs JUnit tests, and returns their output, with the failures or [#PASSED].
  ///
  /// @param tests classes below `dev.dcore.sim`, each with an optional `#method`
  public String test(Path directory, List<String> tests) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of("-ea", "-Xmx2g", "-Djdk.attach.allowAttachSelf=true", NewJvm.class.getName()));
    tests.forEach(each -> arguments.add("dev.dcore.sim." + each));
    return run(directory, arguments.toArray(String[]::new));
  }

  static void main(String[] tests) {
    var request = LauncherDiscoveryRequestBuilder.request();
    for (String each : tests) {
      request.selectors(
          each.contains("#")
              ? DiscoverySelectors.selectMethod(each)
              : DiscoverySelectors.selectClass(each));
    }
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    var summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    if (summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0) {
      IO.println(PASSED + ": " + summary.getTestsSucceededCount());
    }
    // A test that has failed may have left threads or shutdown hooks behind.
    Runtime.getRuntime().halt(0);
  }
}
