package dev.dcore.checks.guides;

import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextKeyValues;
import java.util.List;

/// An order, its job and its message commit together, so each order is billed and reported once.
final class Invoices implements Guide {
  record Invoice(String order) {}

  private final Model model;
  private final Ledger orders;

  Invoices(Model model) {
    this.model = model;
    orders = model.ledger("order");
  }

  @Override
  public Program start(Reader reader) {
    TextKeyValues store = reader.dcore().keyValues();
    JobQueue<Invoice> invoices = reader.dcore().queue("invoices", Invoice.class);
    KeptTopic<Invoice> billed = reader.dcore().durableTopic("billed", Invoice.class);
    Action deployWorker = reader.consumer(() -> bill(store, invoices, billed));
    Action deploySubscriber = reader.consumer(() -> report(store, billed));
    return new Program(
        () -> {
          deployWorker.run();
          deploySubscriber.run();
          orders.record(
              id ->
                  store.transact(
                      tx -> {
                        tx.put("order/" + id, "new");
                        invoices.putIn(tx, new Invoice(id));
                        return null;
                      }));
        },
        () -> {
          List<String> reported = Ledger.ids(store.get("reported").orElse(""));
          orders.expectOnce(reported);
          orders.awaitAll(reported);
          Unmet.unless(!store.list("order/").containsValue("new"), "an order is never billed");
        });
  }

  private Subscription bill(
      TextKeyValues store, JobQueue<Invoice> invoices, KeptTopic<Invoice> billed) {
    return invoices.work(
        (invoice, job) -> {
          model.work();
          store.transact(
              tx -> {
                tx.put("order/" + invoice.order(), "billed");
                billed.publishIn(tx, invoice);
                job.ackIn(tx);
                return null;
              });
        });
  }

  private static Subscription report(TextKeyValues store, KeptTopic<Invoice> billed) {
    return billed.subscribe(
        "reports",
        (invoice, message) ->
            store.transact(
                tx -> {
                  tx.put("reported", tx.get("reported").orElse("") + invoice.order() + " ");
                  billed.ackIn(tx, message);
                  return null;
                }));
  }
}
