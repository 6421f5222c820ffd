package dev.dcore.checks.guides;

import dev.dcore.node.Aggregate;
import dev.dcore.node.Aggregates;
import java.time.Duration;
import java.util.List;

/// An aggregate ends up covering exactly the members that run.
final class Sessions implements Guide {
  private final Model model;

  Sessions(Model model) {
    this.model = model;
  }

  @Override
  public Program start(Reader reader) {
    Action round = () -> reader.dcore().aggregates().all();
    if (reader.isMember()) {
      var _ = reader.node().aggregates().publish("sessions", () -> 10);
      var latency = reader.node().aggregates().histogram("latency", Duration.ofMinutes(5));
      round = () -> List.of(12, 80).forEach(millis -> latency.accept(millis));
    }
    return new Program(round, () -> verify(reader.dcore().aggregates()));
  }

  private void verify(Aggregates aggregates) throws Exception {
    int members = model.members().size();
    int shares = aggregates.all().values().stream().mapToInt(Aggregate::members).sum();
    Unmet.unless(shares == 2 * members, members + " members have " + shares + " shares of two");
    double sum = aggregates.get("sessions").orElseThrow().sum();
    Unmet.unless(sum == 10 * members, members + " members have " + sum + " sessions");
    double worst = aggregates.get("latency").orElseThrow().percentile(99);
    Unmet.unless(worst == 80, "the 99th percentile is " + worst);
  }
}
