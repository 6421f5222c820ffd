package dev.dcore.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.bench.figures.Row;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that a failing part of `dcore bench all` cannot stop the other parts.
@Tag("real-time")
class PublishedTest {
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
