package dev.dcore.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.figures.Row;
import dev.dcore.cli.CommandProvider;
import dev.dcore.cli.command.CommandFailed;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Checks how `dcore bench` finds its parts, and that a failing part cannot stop the others.
@Tag("real-time")
class PublishedTest {
  @Test
  void theCommandLineFindsBench() {
    assertTrue(
        ServiceLoader.load(CommandProvider.class).stream()
            .anyMatch(provider -> provider.get().command() instanceof BenchCommand));
  }

  @Test
  void anUnknownNameIsAUsageErrorThatListsTheBenchmarks() {
    BenchCommand command = new BenchCommand();
    new CommandLine(command).parseArgs("sky");

    CommandFailed failure = assertThrows(CommandFailed.class, command::call);
    assertEquals(2, failure.exitCode());
    String message = String.valueOf(failure.getMessage());
    assertTrue(message.contains("there are: all, store, "), message);
  }

  @Test
  void aSelectionOfFeaturesCannotReplaceTheSavedTable() {
    BenchCommand command = new BenchCommand();
    new CommandLine(command).parseArgs("features", "--turn", "50ms", "--report", "results");

    CommandFailed failure = assertThrows(CommandFailed.class, command::call);
    assertEquals(2, failure.exitCode());
  }

  @Test
  void aPartThatThrowsGivesARowWithItsError() throws InterruptedException {
    List<Row> rows =
        Published.runWithTimeout(
            "store",
            Duration.ofMinutes(1),
            () -> {
              throw new NoClassDefFoundError("a peer");
            });

    assertEquals(
        List.of("java.lang.NoClassDefFoundError: a peer"), rows.stream().map(Row::error).toList());
  }

  @Test
  void aPartThatHangsGivesARowWithAnError() throws InterruptedException {
    List<Row> rows =
        Published.runWithTimeout(
            "store",
            Duration.ofMillis(10),
            () -> {
              new CountDownLatch(1).await();
              return List.of();
            });

    assertEquals(List.of("timed out after 0 s"), rows.stream().map(Row::error).toList());
  }
}
