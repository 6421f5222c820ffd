package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Node;
import dev.dcore.testbed.process.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A member on the jars of the latest release runs beside one on today's jars. All are insecure, as
/// the changelog says for this case.
@Tag("real-time")
@Tag("soak")
@Needs("git")
@Timeout(value = 15, unit = TimeUnit.MINUTES) // It first builds the release.
class MixedProgramsIT {
  private static final Path SOURCES = Path.of("src/test/resources/released/neighbour");
  private static final Path LIB = Path.of("../cli/target/lib").toAbsolutePath().normalize();
  private static final Duration RUN_MAX = Duration.ofMinutes(5);

  @TempDir private Path directory;

  @Test
  void theyExcludeEachOtherOnALockAndAnswerEachOthersRequests() throws Exception {
    Path released = Release.latest().lib();
    Javac.compile(SOURCES, directory.resolve("classes"));
    try (Node store =
            Node.builder()
                .name("store")
                .insecure(true)
                .bind("127.0.0.1:0")
                .dataDirectory(directory.resolve("store"))
                .expect(1)
                .start()
                .awaitUp(PATIENCE);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<String> old = threads.submit(() -> run(released, "old", "new", store));
      Future<String> current = threads.submit(() -> run(LIB, "new", "old", store));
      for (String output : List.of(old.get(), current.get())) {
        assertTrue(output.lines().anyMatch("passed"::equals), output);
      }
    }

    List<String[]> grants =
        Files.readAllLines(directory.resolve("grants")).stream()
            .map(line -> line.split(" ", -1))
            .toList();
    List<Long> tokens = grants.stream().map(grant -> Long.valueOf(grant[0])).toList();
    assertEquals(tokens.stream().sorted().distinct().toList(), tokens, "fencing tokens");
    long handovers =
        IntStream.range(1, grants.size())
            .filter(i -> !grants.get(i)[1].equals(grants.get(i - 1)[1]))
            .count();
    assertTrue(handovers >= 2, "the lock did not pass in both directions");
  }

  private String run(Path lib, String name, String other, Node store) throws Exception {
    List<String> command =
        List.of(
            Child.ofJdk("java"),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            directory.resolve("classes") + ":" + lib + "/*",
            "Neighbour",
            directory.toString(),
            name,
            other,
            store.address().toString(),
            Node.identity(directory.resolve("store")).toString());
    return Child.run(RUN_MAX, command).out();
  }
}
