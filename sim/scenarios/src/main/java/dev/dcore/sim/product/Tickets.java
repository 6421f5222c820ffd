package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Records;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Checks listings and times to live in transactions. Each transaction lists the tickets, and adds
/// one that expires unless there are enough.
///
/// - There are never too many tickets, which a phantom would allow.
/// - No ticket expires early, and all expire in the end.
/// - An aborted transaction leaves no ticket.
final class Tickets implements FeatureWorkload {
  private static final String PREFIX = "tickets/";
  private static final int TICKETS_MAX = 2;

  private record Ticket(int attempt) {
    Duration ttl() {
      return Duration.ofSeconds(attempt % 2 == 0 ? 2 : 8);
    }
  }

  private final RunState runState;
  private final List<Write> attempts = new ArrayList<>();

  Tickets(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    load.repeat("take a ticket", 2_000, () -> take(load));
    return () -> {};
  }

  private boolean take(Load load) throws DcoreException, InterruptedException {
    Records<Ticket> tickets = load.node().keyValues().records(PREFIX, Ticket.class);
    List<Write> earlier = attempts.stream().filter(Write::isObserved).toList();
    Ticket own = new Ticket(attempts.size());
    Write write = new Write("ticket " + own.attempt + " of " + load.incarnation);
    attempts.add(write);
    int era = runState.era();
    Collection<Ticket> seen =
        write.perform(
            () ->
                load.node()
                    .keyValues()
                    .transact(
                        keys -> {
                          if (tickets.listIn(keys, "").size() < TICKETS_MAX) {
                            tickets.putIn(keys, String.valueOf(own.attempt), own, own.ttl());
                            Thread.sleep(load.millis(0, 500));
                          }
                          if (load.sometimes(0.1)) {
                            throw new DcoreException(ErrorCode.CONFLICT, "the transaction aborts");
                          }
                          return tickets.listIn(keys, "").values();
                        }));
    check(seen.size() <= TICKETS_MAX, "%s sees too many tickets: %s", write, seen);
    seen.forEach(each -> attempts.get(each.attempt).markObserved());
    for (Write each : era == runState.era() ? earlier : List.<Write>of()) {
      Ticket ticket = new Ticket(attempts.indexOf(each));
      // The leader's clock may run up to a tenth too fast.
      boolean mustLive = Simulated.nanos() - each.calledNanos < ticket.ttl().toNanos() / 11 * 10;
      check(
          seen.contains(ticket) || !mustLive || !each.isDurable(runState),
          "%s has expired early",
          each);
    }
    return true;
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    var left = incarnations.getFirst().node().keyValues().list(PREFIX).keySet();
    return left.stream().findFirst().map(key -> key + " does not expire");
  }
}
