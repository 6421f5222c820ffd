package dev.dcore.checks.builds;

import static dev.dcore.checks.builds.Projects.find;
import static dev.dcore.checks.builds.Projects.forTests;
import static dev.dcore.checks.builds.Projects.library;
import static dev.dcore.checks.builds.Projects.ours;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.browser.Browser;
import dev.dcore.testbed.maven.ManualSection;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds projects whose tests were not written for the simulator, with `-Ddcore.simulate` and with
/// the everyday libraries.
@Tag("slow")
class WholeSuiteIT {
  private static final String PAGE = "test-your-service";
  private static final Path SOURCES = Path.of("src/test/resources/toolchain");

  private OutsideProject project;

  @BeforeEach
  void createProject(@TempDir Path scratch) throws IOException {
    project = OutsideProject.in(scratch);
  }

  private void lay(String junit, String dependencies) throws IOException {
    project.write(
        "pom.xml",
        ManualSection.of(PAGE, "Maven")
            .block("xml")
            .replaceFirst("(junit-jupiter</artifactId>\\s*<version>)[^<]*", "$1" + junit)
            .replace("<argLine>", "<argLine>-XX:TieredStopAtLevel=1 ")
            .replace("</dependencies>", forTests(dependencies) + "</dependencies>"));
  }

  private void copy(String... files) throws IOException {
    for (String file : files) {
      project.write("src/" + file, Files.readString(SOURCES.resolve(file)));
    }
  }

  @Test
  void thePropertyFindsARaceThatReplaysAndCanBeAccepted() throws Exception {
    lay("5.10.5", "");
    copy("main/java/shop/Till.java", "test/java/shop/TillTest.java");
    String command = ManualSection.of(PAGE, "An existing suite").block("shell").strip();

    String said = project.shell(command + " -B", 1);

    var _ = find("2 tests: 1 has one thread and ran once; 1 ran 20 seeds", said);
    var _ = find("1 data race in production code: see \\S+index.html", said);
    var _ = find("Tests run: 3, Failures: 1, Errors: 0", said);
    var _ = find("race on shop.Till", project.shell(find("(?<=again: )mvn .*#sells.*", said), 1));
    project.write("dcore-accepted-races.txt", "Cash.sales");
    var _ = find("nothing found", project.shell(command + " -B", 0));
  }

  @Test
  @Tag("soak")
  @Tag("soak-only")
  @Needs("gradle")
  void gradleFindsTheRaceAndReplaysIt() throws Exception {
    project.write("settings.gradle", "rootProject.name = 'shop'");
    project.write("build.gradle", ManualSection.of(PAGE, "Gradle").block("groovy"));
    copy("main/java/shop/Till.java", "test/java/shop/TillTest.java");

    String said = project.shell("gradle test -Ddcore.simulate", 1);

    var _ = find("3 tests completed, 1 failed", said);
    var _ = find("dcore: 1 data race in production code: see", said);
    var _ = find("race on shop.Till", project.shell(find("(?<=again: )gradle .*", said), 1));
    assertTrue(Files.exists(project.directory().resolve("build/dcore-reports/index.html")));
  }

  @Test
  @Tag("soak")
  @Tag("soak-only")
  @Needs({"gradle", "chromium"})
  void underGradleTheIndexLeadsToBothFindingsOfATestAfterAReplay(@TempDir Path profile)
      throws Exception {
    project.write("settings.gradle", "rootProject.name = 'shop'");
    project.write("build.gradle", ManualSection.of(PAGE, "Gradle").block("groovy"));
    copy("main/java/shop/Till.java", "test/java/shop/TwoBugsTest.java");
    var _ = project.shell("gradle test -Ddcore.simulate", 1);
    String index = project.directory().resolve("build/dcore-reports/index.html").toUri().toString();
    String link = "[...document.links].find(it => it.text.startsWith('%s'))";

    try (Browser browser = Browser.start(profile)) {
      Browser.Tab tab = browser.open(index, 1400, 800);
      tab.await("document.links.length === 2");
      String replay = ".parentNode.nextElementSibling.nextElementSibling.innerText";
      var _ = project.shell("" + tab.value(link.formatted("data race") + replay), 1);

      for (String title : List.of("deadlock", "data race")) {
        tab = browser.open(index, 1400, 800);
        tab.await("document.links.length === 2");
        tab.value(link.formatted(title) + ".click()");
        tab.await("document.body.dataset.ready");
        var _ = find(title, "" + tab.value("$('broken').innerText"));
      }
      var _ = find("(?s)Till.java:10.*Till.java:10", "" + tab.value("$('account').innerText"));
    }
  }

  @Test
  void aClassWithBothKindsOfTestsHasAReportForEach() throws Exception {
    lay("6.1.3", "");
    copy("main/java/shop/Till.java", "test/java/shop/TillTest.java");

    project.maven("test");

    StringBuilder reports = new StringBuilder();
    try (Stream<Path> files = Files.list(project.directory().resolve("target/surefire-reports"))) {
      for (Path each : files.filter(it -> it.toString().endsWith(".txt")).toList()) {
        reports.append(Files.readString(each));
      }
    }
    List.of("Tests run: 1,", "Tests run: 2,").forEach(it -> find(it, reports.toString()));
  }

  @Test
  void mocksKotlinAndServicesWorkAsInAPlainRun() throws Exception {
    lay(
        "6.1.3",
        library("org.mockito:mockito-core:5.24.0")
            + library("io.mockk:mockk-jvm:1.14.6")
            + library("org.jetbrains.kotlin:kotlin-reflect:2.3.0"));
    copy("main/java/module-info.java", "main/java/shop/Till.java", "test/java/shop/Libraries.java");
    copy("test/java/shop/RealMocksTest.java");

    String said = project.shell("mvn -B test '-Dtest=Libraries$*Test,RealMocksTest'", 0);

    var _ = find("Tests run: 17, Failures: 0, Errors: 0, Skipped: 0", said);
    assertEquals(
        List.of("dcore: warning: a mock runs the real final methods of shop.Libraries$Basket"),
        said.lines().filter(line -> line.startsWith("dcore: warning")).toList());
  }

  @Test
  void onAnOlderJdkOnlyASimulatedTestFails() throws Exception {
    Path older = Path.of("/usr/lib/jvm/default-java/bin/java");
    assumeTrue(
        Files.exists(older) && !older.toRealPath().startsWith(System.getProperty("java.home")),
        "the system has no other JDK");
    lay("5.10.5", "");
    project.write("src/test/java/SumTest.java", Files.readString(SOURCES.resolve("SumTest.java")));

    String said =
        project.shell(
            "mvn -B test -Dmaven.compiler.source=11 -Dmaven.compiler.target=11" + " -Djvm=" + older,
            1);

    var _ = find("Tests run: 2, Failures: 0, Errors: 1", said);
    var _ = find("@SimulatedTest needs JDK 25", said);
  }

  @Test
  @Needs({"postgresql", "gcc", "libc6-dev"})
  void testsForAContainerOfPostgresRunWithoutDocker() throws Exception {
    assumeFalse(
        Files.exists(Path.of("/var/run/docker.sock")) || System.getenv("DOCKER_HOST") != null,
        "the plain run would use Docker");
    lay(
        "5.12.2",
        ours("postgres-core")
            + library("org.testcontainers:postgresql:1.21.4")
            + library("org.testcontainers:junit-jupiter:1.21.4")
            + library("org.postgresql:postgresql:42.7.15"));
    project.write(
        "src/test/java/DatabaseTest.java", Files.readString(SOURCES.resolve("DatabaseTest.java")));
    project.write(
        "src/test/resources/stock.sql",
        "create table stock as select 10 as count, user || ' in ' || current_setting('timezone') as made;");

    String said = project.shell("mvn -B test -Ddcore.simulate=1 -Ddcore.seeds.shrink=0", 1);

    var _ = find("Tests run: \\d+, Failures: 2, Errors: 0, Skipped: [23]", said);
    var _ = find("losesAnUpdate, seed \\d+: fail", said);
    var _ = find("expected: <another> but was: <test>", said);
    var _ = find("8 tests: .* 2 ran only outside", said);
    Path index = project.directory().resolve("target/dcore-reports/index.html");
    var _ = find("needsAnotherContainer: .*a container of redis:7", Files.readString(index));
    var _ = find("be simulated: LANG, privilegedMode, wal_level", Files.readString(index));
  }
}
