package dev.dcore.bench.seeds;

import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.maven.ReleasedCheckout;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A test program that [SeedCosts] runs with `dcore sim run`. Its sources are taken from the last
/// release, so that both the released and the current simulator can run it.
///
/// @param file the generated source file. The program prints [#PASSED] and the seed after each
///   passing run
record Program(String name, Path file, String classPath) {
  static final String PASSED = "passed seed ";

  /// Logs at ZooKeeper's default level.
  private static final String LOGGING =
      """
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%level %logger %msg%n</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="out"/></root>
      </configuration>
      """;

  private static final Pattern ZOOKEEPER_JARS =
      Pattern.compile(
          ".*/(zookeeper|metrics-core|snappy-java|commons-io|slf4j-api|logback|netty)-[^/]*");

  /// Returns a program that runs a ZooKeeper ensemble under injected faults.
  static Program zooKeeper(Dcore dcore, ReleasedCheckout release)
      throws IOException, TestbedFailed {
    Path sources = release.root().resolve("checks/src/test/java/dev/dcore/checks/libraries");
    String text =
        Files.readString(sources.resolve("Ensemble.java"))
            + Files.readString(sources.resolve("RegisterHistory.java"));
    String jars =
        Stream.of((dcore.peersClassPath() + ":" + dcore.classPath()).split(":"))
            .filter(ZOOKEEPER_JARS.asMatchPredicate())
            .collect(Collectors.joining(":"));
    Path resources = Files.createDirectories(dcore.scratch().resolve("resources"));
    Files.writeString(resources.resolve("logback.xml"), LOGGING);
    // The merged file can have only one public class. RegisterHistory must stay public, because the
    // simulated processes share it, so Ensemble becomes package-private.
    text = text.replace("public final class Ensemble", "final class Ensemble");
    Path file = dcore.scratch().resolve("RegisterHistory.java");
    return new Program(
        "ZooKeeper", write(file, text, "Ensemble.underFaults(true)"), resources + ":" + jars);
  }

  /// Returns a program that places orders in the Spring Boot shop example. Builds the example on
  /// first use.
  static Program shop(Dcore dcore, ReleasedCheckout release)
      throws IOException, InterruptedException, TestbedFailed {
    Path shop = release.root().resolve("examples/shop");
    Path builtMarker = shop.resolve("built");
    if (Files.notExists(builtMarker)) {
      release.build("integrations/spring-boot-starter");
      OutsideProject.in(dcore.scratch().resolve("maven"), release.root())
          .maven("-f", shop.resolve("pom.xml").toString(), "package", "-Dmaven.test.skip=true");
      Files.createFile(builtMarker);
    }
    String text =
        Files.readString(shop.resolve("src/test/java/shop/ShopTest.java"))
            .replace("@Seeds(10)", "");
    Path file = write(dcore.scratch().resolve("ShopTest.java"), text, "ShopTest.placeOrders()");
    return new Program("shop", file, shop + "/target/shop.jar:" + shop + "/target/lib/*");
  }

  /// Merges sources of one package into a single file, and appends a test that executes `call`.
  private static Path write(Path file, String sources, String call) throws IOException {
    List<String> head =
        sources.lines().filter(line -> line.matches("(package|import) .*")).distinct().toList();
    List<String> lines = new ArrayList<>(head);
    sources.lines().filter(line -> !head.contains(line)).forEach(lines::add);
    lines.add(test(call));
    return Files.write(file, lines);
  }

  /// Returns the source of a test that simulates `call`. The test then steps outside the simulation
  /// to print the passing seed on the real standard output.
  private static String test(String call) {
    return """
      class Measured {
        @dev.dcore.sim.junit.Seeds(1)
        void run(long seed) {
          Simulated.run(seed, () -> {
            %s;
            dev.dcore.sim.threads.Carrier.outside(() -> {
              var real = new java.io.FileOutputStream(java.io.FileDescriptor.out);
              return new java.io.PrintStream(real, true).append("\\n%s" + seed + "\\n");
            });
          });
        }
      }
      """
        .formatted(call, PASSED);
  }
}
