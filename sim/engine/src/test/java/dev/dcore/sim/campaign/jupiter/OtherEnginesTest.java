package dev.dcore.sim.campaign.jupiter;

import static dev.dcore.sim.campaign.jupiter.SimulatorEngineTest.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.EngineFilter.excludeEngines;
import static org.junit.platform.launcher.EngineFilter.includeEngines;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import dev.dcore.sim.loading.ClassPath;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.engine.Filter;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.core.LauncherFactory;

/// Launches the tests in `src/test/resources/engines` with `-Ddcore.simulate`.
@Tag("slow")
@Isolated // It sets system properties.
final class OtherEnginesTest {
  private static URLClassLoader loader;

  private final Properties original = (Properties) System.getProperties().clone();
  private @TempDir Path module;

  @BeforeAll
  static void compile(@TempDir Path classes) throws IOException {
    String jars = "target/engines/*";
    List<Path> path = ClassPath.parse(classes + File.pathSeparator + jars);
    Stream<String> entries =
        Stream.concat(
            path.stream().map(Path::toString), Stream.of(System.getProperty("java.class.path")));
    String[] arguments = {
      "-proc:none",
      "-d",
      classes.toString(),
      "-cp",
      String.join(File.pathSeparator, entries.toList()),
      "src/test/resources/engines/Four.java",
      "src/test/resources/engines/Lifecycle.java",
      "src/test/resources/engines/Others.java"
    };
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    Files.writeString(
        Files.createDirectories(classes.resolve("META-INF/services"))
            .resolve(LauncherSessionListener.class.getName()),
        "shop.Others$Session");
    URL[] urls = path.stream().map(ClassPath::url).toArray(URL[]::new);
    loader = new URLClassLoader("plain", urls, OtherEnginesTest.class.getClassLoader());
  }

  @AfterAll
  static void close() throws IOException {
    loader.close();
  }

  @BeforeEach
  void turnOn() {
    Thread.currentThread().setContextClassLoader(loader);
    System.setProperty("dcore.simulate", "10");
    System.setProperty("dcore.seeds.shrink", "0");
    System.setProperty("user.dir", module.toString());
    System.clearProperty("sun.java.command"); // It names the build's directory.
    List.of("dcore.seed", "dcore.seeds.times", "dcore.seeds.fresh").forEach(System::clearProperty);
  }

  @AfterEach
  void turnOff() {
    Thread.currentThread().setContextClassLoader(loader.getParent());
    System.setProperties(original);
  }

  private static List<String> run(String type, Filter<?>... filters) {
    return SimulatorEngineTest.run(selectClass("shop." + type), filters);
  }

  private void assertIndexHas(String text) throws IOException {
    String index = Files.readString(module.resolve("target/dcore-reports/index.html"));
    assertTrue(index.contains(text), index);
  }

  @Test
  void junit4KeepsItsRulesAndItsLifecycle() throws IOException {
    expect(
        run("Four$Rules"),
        "assumes ABORTED",
        "hasItsFixtures SUCCESSFUL",
        "hasOneThread SUCCESSFUL",
        "isIgnored SKIPPED",
        "races FAILED .*data race on shop.Four.Rules.hits.*Rules#races");

    assertIndexHas("3 tests: 1 has one thread and ran once; 2 ran 10 seeds");
  }

  @Test
  void eachTestOfNestedRunnersGetsItsOwnSeeds() {
    expect(
        run("Four$Outer"),
        "counts.a/b. FAILED .*Four.java",
        "counts.safe. SUCCESSFUL",
        "holds FAILED .*holds",
        "testCounts FAILED .*expected:<2> but was:<1>");
  }

  @Test
  void aTestWhoseIdDiffersInASeedRunsWithItsClass() {
    expect(run("Four$Unnamed"), "counts.* FAILED .*expected:<2> but was:<1>");
  }

  @Test
  void aTestThatEndsOnAnotherThreadIsSimulated() {
    expect(
        run("Four$Timed"), "a SUCCESSFUL", "b SUCCESSFUL", "c FAILED .*expected:<2> but was:<1>");
  }

  @Test
  void aRunnerWithoutFiltersRunsOnce() {
    expect(run("Four$Custom"), "it counts FAILED .*expected:<2> but was:<1>");
  }

  @Test
  void testNgKeepsItsLifecycleAndDependencies() throws IOException {
    expect(run("Lifecycle"), "first SUCCESSFUL", "second SUCCESSFUL");

    assertIndexHas("2 tests: 1 has one thread and ran once; 1 ran 10 seeds");
  }

  @Test
  void theRowsOfADataProviderAreSimulatedTogether() throws IOException {
    expect(
        run("Others$Rows"),
        ".0. 1 FAILED .*expected .2. but found .1.",
        ".1. 0 ABORTED",
        ".2. 2 SUCCESSFUL");

    assertIndexHas("1 test: 1 ran 10 seeds");
  }

  @Test
  void theThreadsOfTestNgsPoolCount() throws IOException {
    expect(run("Others$Pool"), ".0. SUCCESSFUL", ".1. SUCCESSFUL");

    assertIndexHas("1 test: 1 ran 10 seeds");
  }

  @Test
  void aSuiteOfThePlatformRunsWithItsSessionListener() {
    expect(
        run("Others$Mixed"),
        "isAnnotated.. SUCCESSFUL",
        "needsTheSession.. FAILED .*expected .2. but found .1.");
  }

  @Test
  void anEngineThatTheBuildExcludesRunsNothing() {
    expect(run("Four$Three", excludeEngines("junit-vintage")));
  }

  @Test
  void aBuildThatCanSimulateNoTestFailsUntilTheyAreLeftOut() throws IOException {
    String said = assertThrows(AssertionError.class, () -> run("Four$Refused")).getMessage();
    assertTrue(said.matches("(?s).*could simulate none .*startsAProcess: .* real process.*"), said);

    Files.writeString(module.resolve("dcore-accepted-races.txt"), "skip: Refused");
    expect(run("Four$Refused"), "hasOneThread SUCCESSFUL", "startsAProcess SUCCESSFUL");
  }

  @Test
  void classesThatASessionExecutesOneByOneAreOneSuite() throws IOException {
    try (LauncherSession session = LauncherFactory.openSession()) {
      for (String type : List.of("shop.Four$Refused", "shop.Four$Three")) {
        session.getLauncher().execute(request().selectors(selectClass(type)).build());
      }
    }

    assertIndexHas("3 tests: ");
  }

  @Test
  void aBuildThatExcludesOurEngineFails() {
    var error =
        assertThrows(
            IllegalStateException.class, () -> run("Four$Three", includeEngines("junit-vintage")));

    assertTrue(error.getMessage().contains("add dcore-suite to the JUnit engines"));
  }
}
