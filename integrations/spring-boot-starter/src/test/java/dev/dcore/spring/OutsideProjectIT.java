package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dcore.kernel.testing.Ports;
import dev.dcore.testbed.maven.ManualSection;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;

/// Builds the manual's application with Spring Boot's parent POM and runs it in three processes.
/// One runs the executable jar, with a web server, Actuator and Spring Integration. The other two
/// run without these. [FailoverTest] is the short form.
///
/// `-Dspring.boot=VERSION` selects another version of Spring Boot.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class OutsideProjectIT {
  private static final String BOOT =
      System.getProperty("spring.boot", SpringBootVersion.getVersion());

  private static final Pattern OPTIONAL =
      Pattern.compile(
          ".*(actuator|health|integration|spring-(tx|messaging|web)|spring-boot-(micrometer|jackson"
              + "|http|servlet|web)|tomcat|reactor|jackson-databind).*");

  private final List<Instance> instances = new ArrayList<>();

  private record Instance(Child child, Path log, CountDownLatch started)
      implements Failover.Instance {
    @Override
    public String ask(String command) throws Exception {
      return child.ask(command, PATIENCE);
    }

    @Override
    public void kill() {
      child.close();
    }
  }

  @AfterEach
  void killAll() {
    instances.forEach(Instance::kill);
  }

  @Test
  void threeInstancesOfTheManualsApplicationSurviveACutOffAndAKill(@TempDir Path scratch)
      throws Exception {
    OutsideProject project = build(scratch);
    Path jar = project.directory().resolve("target/shop.jar");
    String seeds = "--dcore.seeds=127.0.0.1:" + Ports.free();
    try {
      Instance full = start(scratch, seeds, "-jar", jar.toString());
      String bare = bareClassPath(jar, project);
      start(scratch, seeds, "-cp", bare, "shop.Shop");
      start(scratch, seeds, "-cp", bare, "shop.Shop");
      for (Instance each : instances) {
        Apps.await("the start", () -> each.started().getCount() == 0 || hasEnded(each));
        each.child().requireRunning();
      }
      checkVersions(full, scratch);
      checkActuator(full);
      Apps.await("a report", () -> logs().contains("\nreport 1, fencing token "));

      new Failover(scratch, instances).run();
    } catch (Exception | AssertionError e) {
      throw new AssertionError(logs(), e);
    }
  }

  private static boolean hasEnded(Instance instance) {
    return ProcessHandle.of(instance.child().pid()).isEmpty();
  }

  private static OutsideProject build(Path scratch) throws Exception {
    ManualSection manual = ManualSection.of("spring", "Set up");
    Path own = OutsideProject.checkout().resolve("integrations/spring-boot-starter/src/test");
    OutsideProject project = OutsideProject.in(scratch);
    project.write(
        "pom.xml",
        Files.readString(own.resolve("outside/pom.xml"))
            .replace("BOOT", BOOT)
            .replace("<!-- the manual's dependency -->", manual.block("xml")));
    project.write(
        "src/main/resources/application.properties",
        manual.block("properties") + Files.readString(own.resolve("outside/test.properties")));
    project.write("src/main/java/shop/Shop.java", manual.block("Java"));
    project.write(
        "src/main/java/shop/Probe.java", Files.readString(own.resolve("outside/Probe.java")));
    String jobs = "dev/dcore/spring/JournaledJobs.java";
    project.write("src/main/java/" + jobs, Files.readString(own.resolve("java/" + jobs)));
    project.maven("package", "-Dmaven.test.skip");
    return project;
  }

  private static String bareClassPath(Path jar, OutsideProject project) throws IOException {
    Path libraries = Files.createDirectory(project.directory().resolve("libraries"));
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        String name = Path.of(entry.getName()).getFileName().toString();
        if (name.endsWith(".jar") && !OPTIONAL.matcher(name).matches()) {
          try (InputStream in = zip.getInputStream(entry)) {
            Files.copy(in, libraries.resolve(name));
          }
        }
      }
    }
    return project.directory().resolve("target/classes") + File.pathSeparator + libraries + "/*";
  }

  /// Starts an instance. All instances start concurrently in the same working directory, and choose
  /// their own ports, names and data directories.
  private Instance start(Path scratch, String seeds, String... program) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", scratch.toString()));
    command.add(Child.ofJdk("java"));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"));
    command.addAll(List.of(program));
    command.addAll(List.of(seeds, "--journal=" + scratch));
    String name = "instance-" + instances.size();
    Path log = scratch.resolve(name + ".log");
    CountDownLatch started = new CountDownLatch(1);
    Child child =
        Child.start(
            name,
            command,
            log,
            line -> {
              if (line.contains("Started Shop")) {
                started.countDown();
              }
            });
    instances.add(new Instance(child, log, started));
    return instances.getLast();
  }

  /// Checks that the process has loaded the library versions that Spring Boot manages.
  private static void checkVersions(Instance full, Path scratch) throws Exception {
    String managed =
        Files.readString(
            scratch.resolve(
                "repository/org/springframework/boot/spring-boot-dependencies/%s/spring-boot-dependencies-%s.pom"
                    .formatted(BOOT, BOOT)));
    List<List<String>> libraries =
        List.of(
            List.of("io.netty.channel.Channel", "netty"),
            List.of("com.fasterxml.jackson.jr.ob.JSON", "jackson-2-bom"),
            List.of("tools.jackson.databind.ObjectMapper", "jackson-bom"),
            List.of("io.micrometer.core.instrument.Meter", "micrometer"),
            List.of(
                "io.prometheus.metrics.expositionformats.ExpositionFormats", "prometheus-client"));
    for (List<String> library : libraries) {
      String version =
          Pattern.compile("<" + library.getLast() + "\\.version>(.+)<")
              .matcher(managed)
              .results()
              .findFirst()
              .orElseThrow()
              .group(1);
      assertThat(full.ask("origin " + library.getFirst())).contains("-" + version + ".jar");
      IO.println(library.getLast() + " " + version);
    }
  }

  private static void checkActuator(Instance full) throws Exception {
    String actuator = "http://127.0.0.1:" + full.ask("port") + "/actuator/";
    try (HttpClient http = HttpClient.newHttpClient()) {
      Apps.await("health", () -> get(http, actuator + "health/dcore").contains("\"UP\""));
      assertThat(get(http, actuator + "health/liveness")).contains("UP").doesNotContain("dcore");
      // The application's percentiles need HdrHistogram.
      Apps.await("a percentile", () -> get(http, actuator + "prometheus").contains("quantile="));
      assertThat(get(http, actuator + "prometheus")).contains("dcore_members{");
    }
    assertThat(full.ask("bean dcoreLockRegistry")).isEqualTo("true");
    assertThat(full.ask("json")).isEqualTo("Order[id=7]");
  }

  private static String get(HttpClient http, String address) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(address)).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  private String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Instance each : instances) {
      all.append("\n== ").append(each.log()).append('\n').append(Files.readString(each.log()));
    }
    return all.toString();
  }
}
