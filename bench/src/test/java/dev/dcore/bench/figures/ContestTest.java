package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The method of the published comparisons, on systems whose true speed is known.
@Tag("static")
class ContestTest {
  private static final Duration CAP = Duration.ofSeconds(60);
  private static final Contest.Load PUTS = new Contest.Load("puts", "/s", 20_000, CAP);

  private Usage lastTurn = Usage.NONE;
  private double machineSeconds;
  private double slowdownPerSecond;

  /// Uses one processor, and runs at half its rate while it compiles.
  private final class Model implements Contender {
    private final String title;
    private final int rate;
    private final int compilingSeconds;
    private double crashSeconds = Double.MAX_VALUE;
    private double ranSeconds;

    Model(String title, int rate, int compilingSeconds) {
      this.title = title;
      this.rate = rate;
      this.compilingSeconds = compilingSeconds;
    }

    @Override
    public String title() {
      return title;
    }

    @Override
    public String version() {
      return "1.0";
    }

    @Override
    public List<Long> pids() {
      return List.of();
    }

    @Override
    public Turn run(Duration time) throws TestbedFailed {
      if (ranSeconds >= crashSeconds) {
        throw new TestbedFailed("it crashed");
      }
      double seconds = time.toMillis() / 1e3;
      double compiling = ranSeconds < compilingSeconds ? seconds / 2 : 0;
      double speed = Math.exp(-slowdownPerSecond * machineSeconds);
      long operations = Math.round(rate * (seconds - compiling) * speed);
      ranSeconds += seconds;
      machineSeconds += seconds;
      lastTurn = new Usage(seconds, compiling, 3 * operations);
      return new KvMeasured(operations, 0, time.toNanos(), 1_000, 2_000, "");
    }
  }

  private List<Row> rows(Contest.Load load, Model... models) throws InterruptedException {
    return new Contest(Extent.FULL, _ -> {}, _ -> () -> lastTurn).rows(load, List.of(models));
  }

  private static Object field(List<Row> rows, String figure, String name) {
    Row found = rows.stream().filter(row -> row.figure().equals(figure)).findFirst().orElseThrow();
    return found.fields().get(name);
  }

  @Test
  void aWarmUpLastsUntilTheCountIsReachedAndTheCompilersAreQuiet() throws InterruptedException {
    List<Row> rows = rows(PUTS, new Model("ours", 2_000, 35), new Model("peer", 1_000, 0));

    assertEquals(45.0, field(rows, "puts: ours", "warmUpSeconds"));
    assertEquals(20.0, field(rows, "puts: peer", "warmUpSeconds"));
    assertEquals(2.0, field(rows, "ours ÷ peer: puts", "value"));
    assertEquals(500.0, field(rows, "puts, CPU time: ours", "value"));
    assertEquals(3.0, field(rows, "puts, wake-ups: ours", "value"));
  }

  @Test
  void aContenderThatIsColdAtTheCapGetsNoRatio() throws InterruptedException {
    List<Row> rows = rows(PUTS, new Model("ours", 2_000, 0), new Model("peer", 1_000, 999));

    assertEquals(60.0, field(rows, "puts: peer", "warmUpSeconds"));
    assertEquals(true, field(rows, "ours ÷ peer: puts", Ratio.COLD));
    assertNull(field(rows, "ours ÷ peer: puts", "value"));
  }

  @Test
  void aMachineThatSlowsDownFavoursNobody() throws InterruptedException {
    slowdownPerSecond = 0.02;

    List<Row> rows = rows(PUTS, new Model("ours", 900_000, 0), new Model("control", 900_000, 0));

    assertEquals(1.0, field(rows, "ours ÷ control: puts", "value"));
  }

  @Test
  void aPeerThatFailsLosesOnlyItsOwnRows() throws InterruptedException {
    Model broken = new Model("broken", 1_000, 0);
    broken.crashSeconds = 5;

    List<Row> rows = rows(PUTS, new Model("ours", 2_000, 0), broken, new Model("peer", 1_000, 0));

    assertEquals("broken: it crashed", field(rows, "ours ÷ broken: puts", "error"));
    assertEquals(2.0, field(rows, "ours ÷ peer: puts", "value"));
  }

  @Test
  void theFirstHalfMinuteIsComparedWithTheWarmRate() throws InterruptedException {
    List<Row> rows = rows(new Contest.Load("puts", "/s", 1, CAP, true), new Model("ours", 100, 15));

    assertEquals(0.75, field(rows, "puts, first 30 s ÷ warm: ours", "value"));
  }

  @Test
  void theIntervalOfARatioIsThatOfItsWarmStarts() throws InterruptedException {
    List<List<Row>> starts = new ArrayList<>();
    starts.add(rows(PUTS, new Model("ours", 1_000, 999), new Model("peer", 1_000, 0)));
    for (int rate : List.of(1_000, 1_000, 8_000)) {
      starts.add(rows(PUTS, new Model("ours", rate, 0), new Model("peer", 1_000, 0)));
    }

    List<Row> rows = Starts.combined(starts);

    // The logarithms to base 2 have a mean of 1 and a standard error of 1: 2^(1 ± 4.303).
    assertEquals(
        List.of(2.0, 0.101, 39.479, 3),
        Stream.of("value", Ratio.LOW, Ratio.HIGH, "runs")
            .map(name -> field(rows, "ours ÷ peer: puts", name))
            .toList());
  }

  @Test
  void theCompilersOfARealJvmAreFound() throws TestbedFailed {
    long pid = ProcessHandle.current().pid();

    Usage usage = Usage.byThread(List.of(pid)).values().stream().reduce(Usage.NONE, Usage::plus);

    assertTrue(usage.compilerShare() > 0 && usage.wakeUps() > 0, usage.toString());
    assertTrue(usage.cpuSeconds() <= Machine.cpuSeconds(pid), usage.toString());
  }
}
