package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Kills processes that each hold a lock, and measures how soon a waiting process acquires the
/// lock. All systems are measured concurrently; they do not disturb each other, because waiting
/// uses no CPU.
final class KilledHolders implements AutoCloseable {
  private static final String FIGURE = "from the kill of a holder to the next holder: ";
  private static final double NANOS_PER_SECOND = 1e9;

  /// The pause before each kill. It gives the waiters time to queue, and makes the kills fall at
  /// different points of the heartbeat interval.
  private static final Duration BETWEEN_KILLS = Duration.ofMillis(700);

  private final Program waiter;
  private final List<Program> holders = new ArrayList<>();
  private final List<Long> killedNanos = new ArrayList<>();

  private KilledHolders(Program waiter) {
    this.waiter = waiter;
  }

  /// Runs the measurement, and returns one row of results for each system.
  ///
  /// @param waiters one client process for each system, which waits for the locks
  static List<Row> rows(Dcore dcore, List<Program> waiters, int kills) throws InterruptedException {
    List<KilledHolders> systems = waiters.stream().map(KilledHolders::new).toList();
    try {
      for (KilledHolders each : systems) {
        each.start(dcore, kills);
      }
      for (int kill = 0; kill < kills; kill++) {
        Thread.sleep(BETWEEN_KILLS);
        systems.forEach(KilledHolders::killNext);
      }
      List<Row> rows = new ArrayList<>();
      for (KilledHolders each : systems) {
        rows.add(each.row());
      }
      return rows;
    } finally {
      systems.forEach(KilledHolders::close);
    }
  }

  private void start(Dcore dcore, int kills) throws InterruptedException {
    try {
      KvSystem servers = waiter.servers();
      for (int i = 0; i < kills; i++) {
        holders.add(new Program(waiter.access()));
        holders.getLast().start(dcore, servers);
      }
      for (int i = 0; i < kills; i++) {
        holders.get(i).hold(lockName(i));
        waiter.acquireInBackground(lockName(i));
      }
    } catch (TestbedFailed e) {
      waiter.fail(e);
    }
  }

  private void killNext() {
    if (killedNanos.size() < holders.size()) {
      Program holder = holders.get(killedNanos.size());
      killedNanos.add(System.nanoTime());
      holder.close();
    }
  }

  private Row row() throws InterruptedException {
    List<Double> seconds = new ArrayList<>();
    try {
      for (int i = 0; i < killedNanos.size(); i++) {
        // The two nanoTime values come from different processes. They are comparable, because on
        // Linux all processes of a host read the same monotonic clock.
        long nanos = waiter.acquiredAtNanos(lockName(i)) - killedNanos.get(i);
        if (nanos < 0) {
          throw new TestbedFailed("a waiter had the lock before its holder was killed");
        }
        seconds.add(nanos / NANOS_PER_SECOND);
      }
    } catch (TestbedFailed e) {
      waiter.fail(e);
    }
    Figure figure = Figure.atMost(FIGURE + waiter.access().title(), "s", Figure.NONE);
    return waiter.row(figure, seconds);
  }

  private static String lockName(int kill) {
    return "killed-" + kill;
  }

  @Override
  public void close() {
    holders.forEach(Program::close);
  }
}
