package dev.dcore.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.testbed.maven.OutsideProject;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.Result;

/// Runs the [Inherited] suites: all of their tests in `soak`, and a sample in `check`.
/// `-Ddcore.vertx.tests=REGEX` selects tests by their `Suite.test` name.
@Tag("real-time")
@Tag("soak")
class InheritedSuitesTest {
  /// @param sample how many of its tests run in `check`
  private record Suite(Class<?> type, int sample) {
    List<String> tests() {
      return Request.aClass(type).getRunner().getDescription().getChildren().stream()
          .map(Description::getMethodName)
          .sorted()
          .toList();
    }
  }

  private static final List<Suite> SUITES =
      List.of(
          new Suite(Inherited.EventBus.class, 8),
          new Suite(Inherited.EventBusWithTls.class, 0),
          new Suite(Inherited.Tracer.class, 0),
          new Suite(Inherited.Tracing.class, 0),
          new Suite(Inherited.NodeInfos.class, 1),
          new Suite(Inherited.Maps.class, 8),
          new Suite(Inherited.Locks.class, 2),
          new Suite(Inherited.Counters.class, 2),
          new Suite(Inherited.Failover.class, 2),
          new Suite(Inherited.ComplexFailover.class, 0),
          new Suite(Inherited.FaultTolerance.class, 0));

  /// Tests that assert wall-clock limits: 10 ms for a lock handover, and 500 ms for a request.
  private static final List<String> TIMED =
      List.of("testReleaseTwice", "testLocalOnlyDoesNotApplyToReplies");

  private static LocalCluster nodes;

  @BeforeAll
  static void start() throws Exception {
    nodes = LocalCluster.start(3, NodeBuilder::admin).awaitHealthy();
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  static Stream<Arguments> tests() {
    return SUITES.stream()
        .flatMap(suite -> chosen(suite).map(test -> Arguments.of(suite.type(), test)));
  }

  private static Stream<String> chosen(Suite suite) {
    List<String> tests = new ArrayList<>(suite.tests());
    String only = System.getProperty("dcore.vertx.tests");
    if (only != null) {
      return tests.stream()
          .filter(test -> (suite.type().getSimpleName() + "." + test).matches(only));
    }
    if (Soak.ON) {
      return tests.stream();
    }
    tests.removeAll(TIMED);
    Collections.shuffle(tests, new Random(Soak.FRESH_SEED));
    return tests.stream().limit(suite.sample());
  }

  @ParameterizedTest
  @MethodSource("tests")
  void passes(Class<?> suite, String test) {
    String name = suite.getSimpleName() + "." + test;
    int _ = Inherited.use(nodes, name);

    Result result = new JUnitCore().run(Request.method(suite, test));

    if (!result.wasSuccessful()) {
      AssertionError failed =
          new AssertionError(name + " failed", result.getFailures().getFirst().getException());
      result.getFailures().stream().skip(1).forEach(it -> failed.addSuppressed(it.getException()));
      throw failed;
    }
    assertEquals(1, result.getRunCount() - result.getAssumptionFailureCount(), name + " ran");
    assertTrue(Inherited.use(nodes, name) > 0, name + " used the cluster manager");
  }

  @Test
  void theManualCountsThem() throws Exception {
    String manual =
        Files.readString(OutsideProject.checkout().resolve("docs/reference/vertx-manager.md"));
    List<String> missing = new ArrayList<>();
    int all = 0;
    for (Suite suite : SUITES) {
      all += suite.tests().size();
      missing.add(
          "`%s` | %d |"
              .formatted(suite.type().getSuperclass().getSimpleName(), suite.tests().size()));
    }
    missing.add("all " + all + " tests");
    missing.add("sample of " + SUITES.stream().mapToInt(Suite::sample).sum());
    missing.removeIf(manual::contains);
    assertEquals(List.of(), missing);
  }
}
