import module java.base;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Creates a shipment for each order in a queue.
class Shipping {
  static final String SCHEMA = "create table shipment (item text primary key)";

  public static void main(String[] arguments) throws IOException {
    Background.every(Duration.ofMillis(500), Shipping::consume);
    Web.serve(Map.of("/shipments", _ -> String.join(",", Sql.run("select item from shipment"))));
  }

  static void consume() throws Exception {
    String order = Web.get("http://broker/next");
    if (order.isEmpty()) {
      return;
    }
    Sql.transaction(() -> {
      Sql.run("insert into shipment values (?) on conflict do nothing", order);
      Web.post("http://broker/ack?" + order);
    });
  }
}

/// Stands in for a durable queue, which delivers a message until it is acknowledged.
class Broker {
  public static void main(String[] arguments) throws IOException {
    Queue<String> queue = Simulated.shared("queue", Queue.class);
    Web.serve(Map.of("/next", _ -> Objects.toString(queue.peek(), ""), "/ack", queue::remove));
  }
}

class ShippingTest {
  @SimulatedTest(seeds = 20)
  void eachOrderIsShipped() throws Exception {
    Queue<String> queue = new ConcurrentLinkedQueue<>();
    Simulated.share("queue", queue);
    Simulated.heal();
    String url = SimulatedPostgres.on(Simulated.machine("db")).sql(Shipping.SCHEMA).start().jdbcUrl();
    Simulated.machine("broker").start(Broker.class).awaitPort(80);
    Simulated.machine("shipping").environment("DATABASE_URL", url).start(Shipping.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    List<String> orders = IntStream.rangeClosed(1, 20).mapToObj(i -> "order-" + i).toList();
    for (String order : orders) {
      queue.add(order);
      Thread.sleep(1_000);
    }

    Simulated.heal();
    Simulated.await("orders stay in the queue", Customer.PATIENCE, queue::isEmpty);
    for (String order : orders) {
      Simulated.await(order + " is not shipped", Duration.ofSeconds(30),
          () -> List.of(Customer.get("http://shipping/shipments").split(",")).contains(order));
    }
  }
}
