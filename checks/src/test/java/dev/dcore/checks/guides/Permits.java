package dev.dcore.checks.guides;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.node.Dcore;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// No more holders of a semaphore overlap, and then write, than it has permits. A holder whose
/// write succeeds has held its permit from the grant until that call.
final class Permits implements Guide {
  private static final int PERMITS = 2;

  private record Held(long fromNanos, long untilNanos) {}

  private final Model model;
  private final Ledger reports;
  private final List<Held> confirmed = new ArrayList<>();

  Permits(Model model) {
    this.model = model;
    reports = model.ledger("report");
  }

  @Override
  public Program start(Reader reader) {
    Dcore dcore = reader.dcore();
    return new Program(
        () -> {
          try (Grant _ =
              dcore.locks().semaphore("reports", PERMITS).acquire(Duration.ofSeconds(30))) {
            long fromNanos = Simulated.nanos();
            model.work();
            Held held = new Held(fromNanos, Simulated.nanos());
            reports.record(id -> dcore.keyValues().put("reports/" + id, id));
            confirmed.add(held);
          }
        },
        () -> {
          reports.awaitAll(dcore.keyValues().list("reports/").values());
          confirmed.forEach(held -> expectFewAt(held.fromNanos()));
        });
  }

  private void expectFewAt(long nanos) {
    long holders =
        confirmed.stream().filter(it -> it.fromNanos() <= nanos && nanos < it.untilNanos()).count();
    model.expect(holders <= PERMITS, holders + " holders write after they overlap at " + nanos);
  }
}
