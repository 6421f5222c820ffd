import module java.base;
import module java.net.http;

import dev.dcore.io.http.*;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.*;

/// Accepts events over HTTP on every node, and delivers each customer's events in order.
public class Webhooks implements Application {
  record Customer(URI url) {}

  record Event(String id, byte[] body) {}

  private static final Duration TTL = Duration.ofDays(2);
  private final HttpClient http = HttpClient.newHttpClient();
  private Dcore dcore;
  private TextKeyValues store;
  private Records<Customer> customers;
  private JobQueue<Event> events;

  @Override
  public ApplicationSpec spec() {
    return ApplicationSpec.of("webhooks");
  }

  @Override
  public ApplicationRun start(ApplicationContext context) throws Exception {
    dcore = context.node();
    store = dcore.keyValues();
    customers = store.records("customer/", Customer.class);
    events = dcore.queue("webhooks", Event.class);
    context.serve(8101, this::answer);
    Subscription nightly = dcore.schedule("report", "5 0 * * *", ZoneOffset.UTC, this::report);
    var workers = Stream.generate(() -> events.work(this::deliver)).limit(8).toList();
    return () -> Stream.concat(Stream.of(nightly), workers.stream()).forEach(Subscription::close);
  }

  private Answer answer(Request call) throws Exception {
    String customer = name(call, "customer");
    switch (call.method() + " " + call.path()) {
      case "PUT /customers" -> customers.put(customer, new Customer(URI.create(call.text("url"))));
      case "POST /events" -> accept(customer, new Event(name(call, "id"), call.body(64 << 10)));
      default -> throw new RequestRefused(404, "there is no such call: see README.md");
    }
    return Answer.text("ok");
  }

  private static String name(Request call, String parameter) throws RequestRefused {
    if (!call.text(parameter).matches("[\\w-]{1,64}")) {
      throw new RequestRefused(400, parameter + " must be 1 to 64 letters, digits or hyphens");
    }
    return call.text(parameter);
  }

  /// Safe to retry: the idempotency key, the permit and the job commit together, or not at all.
  private void accept(String customer, Event event) throws Exception {
    customers.get(customer).orElseThrow(() -> new RequestRefused(404, "there is no such customer"));
    String seen = "seen/" + customer + "/" + event.id();
    store.transact(
        tx -> {
          if (tx.get(seen).isEmpty()) {
            if (!dcore.rateLimiter("webhooks/" + customer, 10, 20).tryAcquireIn(tx)) {
              throw new RequestRefused(429, "too many events: try again later");
            }
            tx.put(seen, "", TTL);
            events.putIn(tx, event, JobOptions.DEFAULT.withKey(customer).withAttempts(100));
          }
          return null;
        });
  }

  /// An exception retries the job with a backoff, and holds back only this customer's later events.
  private void deliver(Event event, Job<Event> job) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(customers.get(job.key()).orElseThrow().url())
            .header("Idempotency-Key", event.id())
            .POST(HttpRequest.BodyPublishers.ofByteArray(event.body()))
            .timeout(Duration.ofSeconds(5))
            .build();
    var response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
    response.body().close(); // The timeout does not cover the body, so do not wait for it.
    if (response.statusCode() / 100 != 2) {
      throw new IOException("the customer answered with the status " + response.statusCode());
    }
    String count = "delivered/" + LocalDate.now(ZoneOffset.UTC) + "/" + job.key();
    store.transact(
        tx -> {
          tx.put(count, "" + (Long.parseLong(tx.get(count).orElse("0")) + 1), TTL);
          job.ackIn(tx); // The event counts once, however often it was sent.
          return null;
        });
  }

  /// One node sums up the day before.
  private void report(Instant tick) throws Exception {
    LocalDate day = LocalDate.ofInstant(tick, ZoneOffset.UTC).minusDays(1);
    LongAdder total = new LongAdder();
    store.forEach("delivered/" + day + "/", (_, count) -> total.add(Long.parseLong(count)));
    store.put("report/" + day, total + " events were delivered");
  }
}
