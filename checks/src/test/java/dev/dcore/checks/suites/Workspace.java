package dev.dcore.checks.suites;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The files of one suite, and the JVMs that run it. Each JVM has a fresh working directory, and a
/// network namespace with only a loopback interface.
final class Workspace {
  private static final List<String> JUNIT =
      List.of(
          "org.junit.jupiter:junit-jupiter:5.13.4",
          "org.junit.platform:junit-platform-launcher:1.13.4");

  private static final String JVM_FLAGS =
      "-Xms2g -Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true"
          + " --sun-misc-unsafe-memory-access=allow";

  private final Suite suite;
  private final Path scratch;
  private final Path reports;
  private final Path jars;
  private final Path realResults;

  /// @param cache keeps the jars and the results of the real JVM for later runs
  /// @param reports gets the verdicts and the output of the JVMs
  Workspace(Suite suite, Path scratch, Path cache, Path reports) throws IOException {
    this.suite = suite;
    this.scratch = scratch;
    this.reports = Files.createDirectories(reports);
    Path own = cache.resolve(suite + "-" + Integer.toHexString(suite.jars().hashCode()));
    jars = own.resolve("lib");
    realResults = Files.createDirectories(own.resolve("real"));
  }

  void fetch() throws Exception {
    if (!Files.exists(jars)) {
      Path partial = jars.resolveSibling("partial");
      OutsideProject.in(scratch.resolve("maven"))
          .fetch(Stream.concat(JUNIT.stream(), suite.jars().stream()).toList(), partial);
      Files.move(partial, jars);
    }
  }

  void runForReal() throws Exception {
    List<String> missing =
        suite.classes().stream().filter(each -> !Files.exists(realResults.resolve(each))).toList();
    if (!missing.isEmpty()) {
      List<String> words = new ArrayList<>(List.of("-cp", classPath()));
      words.add("-Djava.io.tmpdir=" + Files.createDirectories(scratch.resolve("tmp")));
      words.addAll(List.of(SuiteRunner.class.getName(), realResults.toString()));
      words.addAll(missing);
      java("real", words);
    }
  }

  /// Runs the tests that have passed [for real][#runForReal].
  List<Verdict> simulate(String seeds) throws Exception {
    Path verdicts = reports.resolve(suite + ".tsv");
    List<String> words = new ArrayList<>(List.of("-cp", System.getProperty("java.class.path")));
    words.addAll(List.of(SimulatedSuite.class.getName(), verdicts.toString(), classPath(), seeds));
    suite.classes().forEach(each -> words.add(realResults.resolve(each).toString()));
    java("simulated", words);
    return Files.readAllLines(verdicts).stream().map(Verdict::parse).toList();
  }

  private String classPath() {
    return "target/test-classes:" + jars + "/*";
  }

  private void java(String side, List<String> words) throws Exception {
    Path directory = scratch.resolve(side);
    layOut(directory);
    Path log = reports.resolve(suite + "-" + side + ".log");
    try (Namespace namespace = Namespace.make()) {
      List<String> command = new ArrayList<>(namespace.prefix());
      command.add(Child.ofJdk("java"));
      command.addAll(List.of(JVM_FLAGS.split(" ", -1)));
      command.addAll(words);
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      assertEquals(0, process.waitFor(), "the JVM has failed: see " + log);
    }
  }

  /// The tests expect to run in their project's checkout, where resources are files.
  private void layOut(Path directory) throws IOException {
    Path classes = directory.resolve("target/test-classes");
    try (FileSystem jar = FileSystems.newFileSystem(jars.resolve(suite.testJar()));
        Stream<Path> entries = Files.walk(jar.getPath(""))) {
      for (Path entry : entries.filter(Files::isRegularFile).toList()) {
        String name = entry.toString();
        Files.copy(entry, prepare(classes, name));
        if (name.matches("META-INF/.*(pom.xml|LICENSE.txt|NOTICE.txt)")) {
          Files.copy(entry, prepare(directory, entry.getFileName().toString()));
        } else if (!name.endsWith(".class")) {
          Files.copy(entry, prepare(directory, "src/test/resources/" + name));
        }
      }
    }
    String runner = SuiteRunner.class.getName().replace('.', '/') + ".class";
    try (InputStream bytes = SuiteRunner.class.getResourceAsStream("/" + runner)) {
      Files.copy(bytes, prepare(classes, runner));
    }
  }

  private static Path prepare(Path directory, String name) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return file;
  }
}
