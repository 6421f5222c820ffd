package dev.dcore.checks.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// An example that is a standalone Maven project, built as a user would build it.
///
/// @param classPath the class path for `sim run`
record SpringExample(String name, String classPath, OutsideProject project) {
  /// Tuned for loading Spring's classes, which takes most of a run.
  private static final String JVM_FLAGS =
      "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
          + " -Ddcore.races.packages=dev.dcore.spring";

  static SpringExample build(String name, String classPath, Path scratch) throws Exception {
    Path example = OutsideProject.checkout().resolve("examples").resolve(name);
    OutsideProject project = OutsideProject.in(scratch);
    project.write("pom.xml", Files.readString(example.resolve("pom.xml")));
    try (Stream<Path> sources = Files.walk(example.resolve("src"))) {
      for (Path file : sources.filter(Files::isRegularFile).toList()) {
        project.write(example.relativize(file).toString(), Files.readString(file));
      }
    }
    project.maven("package");
    return new SpringExample(name, classPath, project);
  }

  /// Copies a test into `target`, replacing `correct` with `mistake` to inject a bug.
  void plant(String test, String correct, String mistake) throws IOException {
    Path file = project.directory().resolve(test);
    project.write("target/" + file.getFileName(), Files.readString(file).replace(correct, mistake));
  }

  void passesInJUnit(String seed) throws Exception {
    String said = project.maven("surefire:test", "-Ddcore.seed=" + seed);

    assertTrue(said.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), said);
  }

  /// Starts the jar outside the simulator.
  Child start(int port, String... arguments) throws TestbedFailed {
    Path target = project.directory().resolve("target");
    Stream<String> java =
        Stream.of(
            Child.ofJdk("java"),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-jar",
            target.resolve(name + ".jar").toString(),
            "--server.address=127.0.0.1",
            "--server.port=" + port);
    List<String> command = Stream.concat(java, Stream.of(arguments)).toList();
    return Child.start("the " + name, command, target.resolve(name + ".log"));
  }

  /// Returns the response body, or empty if the status is not 200.
  static Optional<String> call(HttpClient http, String method, URI address)
      throws TestbedFailed, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(address).method(method, HttpRequest.BodyPublishers.noBody()).build();
    try {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() == 200 ? Optional.of(answer.body()) : Optional.empty();
    } catch (IOException e) {
      throw new TestbedFailed(method + " " + address + " failed: " + e, e);
    }
  }

  record Verdict(int exitCode, String said) {
    void shows(int expected, String... texts) {
      assertEquals(expected, exitCode, said);
      assertTrue(Stream.of(texts).allMatch(said::contains), said);
    }
  }

  Verdict simulate(String file, String... options) throws Exception {
    List<String> words = new ArrayList<>(List.of("sim", "run", file, "--limit", "10m"));
    words.addAll(List.of("--class-path", classPath));
    words.addAll(List.of(options));
    Dcore dcore = new Dcore(project.directory(), Map.of("DCORE_JVM_FLAGS", JVM_FLAGS));
    Dcore.Running running = dcore.start(words.toArray(String[]::new));
    try {
      return new Verdict(running.process().waitFor(), running.said());
    } finally {
      running.process().destroyForcibly();
    }
  }
}
