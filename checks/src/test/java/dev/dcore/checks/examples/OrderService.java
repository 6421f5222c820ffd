package dev.dcore.checks.examples;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.Setting;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;

/// Takes orders and bills each exactly once. [OwnRacesTest] runs it in a member and in a client.
final class OrderService {
  record Order(UUID id, String customer, BigDecimal amount) {}

  record Billed(UUID order, Instant at, String by) {}

  private final Dcore dcore;
  private final JobQueue<Order> billing;
  private final KeptTopic<Billed> billed;
  private final Setting<BigDecimal> limit;

  OrderService(Dcore dcore) throws DcoreException {
    this.dcore = dcore;
    billing = dcore.queue("billing", Order.class);
    billed = dcore.durableTopic("billed", Billed.class);
    limit = dcore.configuration().setting("order-limit", BigDecimal.class, new BigDecimal(1000));
    var _ = billing.work(this::bill);
  }

  /// Safe to retry: an order never exists without its job, and never gets a second one.
  ///
  /// @return false when the amount is over the limit
  boolean place(Order order) throws DcoreException, InterruptedException {
    return order.amount().compareTo(limit.get()) <= 0
        && dcore
            .keyValues()
            .transact(
                tx -> {
                  if (tx.get("order/" + order.id()).isEmpty()) {
                    tx.put("order/" + order.id(), "new");
                    billing.putIn(tx, order);
                  }
                  return true;
                });
  }

  /// Needs no lock and no check for duplicates: it commits only while the job is this worker's.
  private void bill(Order order, Job<Order> job) throws DcoreException, InterruptedException {
    String total = "total/" + order.customer();
    dcore
        .keyValues()
        .transact(
            tx -> {
              tx.put(
                  total, new BigDecimal(tx.get(total).orElse("0")).add(order.amount()).toString());
              tx.put("order/" + order.id(), "billed");
              billed.publishIn(tx, new Billed(order.id(), Instant.now(), dcore.name()));
              job.ackIn(tx);
              return null;
            });
  }

  /// One instance of the service reports at a time.
  Map<String, String> report() throws DcoreException, InterruptedException {
    try (Grant _ = dcore.locks().election("reporter").lead(Duration.ofMinutes(1))) {
      return dcore.keyValues().list("total/");
    }
  }
}
