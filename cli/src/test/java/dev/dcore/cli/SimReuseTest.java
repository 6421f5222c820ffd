package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `sim run` with a program that leaks state: it keeps a flag in its class loader.
@Tag("slow")
final class SimReuseTest {
  @TempDir private Path directory;

  private Ended run(String statements, String... options) throws IOException {
    Path file = directory.resolve("Leaky.java");
    Files.writeString(
        file,
        """
        class Leaky {
          static class Flag {}

          static volatile int count;

          void main() throws Exception {
            boolean leaked = !Flag.class.desiredAssertionStatus();
            Flag.class.getClassLoader().setClassAssertionStatus(Flag.class.getName(), false);
            %s
          }
        }
        """
            .formatted(statements));
    Stream<String> fixed = Stream.of("run", file.toString(), "--faults=none", "--jobs=1");
    return sim(Stream.concat(fixed, Stream.of(options)).toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--runs=4", "--seed=3", "--runs=4 --verify"})
  void aLeakIsReportedAndCausesNoFailure(String options) throws IOException {
    String err = run("assert !leaked : \"stale\";", options.split(" ")).succeeded().err();

    assertTrue(err.contains("on reused classes, but passes on fresh ones. State leaks"), err);
  }

  @Test
  void aLeakHidesNoFailure() throws IOException {
    String out = run("assert leaked;", "--runs=4").out();

    assertTrue(out.contains("4 of 4 runs fail"), out);
  }

  @Test
  void aLeakThatChangesOnlyTheTraceIsInTheJson() throws IOException {
    String out = run("Thread.sleep(leaked ? 1 : 2);", "--runs=4", "--json").succeeded().out();

    assertTrue(out.contains("seed 2 has different traces on reused and on fresh classes"), out);
  }

  @Test
  void aShrunkRunFailsOnFreshClasses() throws IOException {
    String race =
        """
        Thread other = Thread.ofPlatform().start(() -> count++);
        count++;
        other.join();
        assert count == 2 && !leaked;
        """;

    String out = run(race, "--runs=60", "--shrink").out();

    assertTrue(out.matches("(?s).*fails with th.*preempts.*"), out);
  }

  @Test
  void anOptionTurnsReuseOff() throws IOException {
    String err = run("assert !leaked;", "--runs=4", "--no-reuse").succeeded().err();

    assertFalse(err.contains("warning"), err);
  }
}
