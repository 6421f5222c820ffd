import module java.base;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Turns a cart into an order.
class Checkout {
  static final String SCHEMA = "create table orders (id text primary key); create table line (id text references orders, item text)";

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of(
        "/place", query -> place(query.split(":")[0], query.split(":")[1]),
        "/items", order -> String.join(",", Sql.run("select item from line where id = ? order by item", order))));
  }

  static String place(String order, String cart) throws Exception {
    save(order, cart);
    return "placed";
  }

  static void save(String order, String cart) throws Exception {
    if (!Sql.run("insert into orders values (?) on conflict do nothing returning id", order).isEmpty()) {
      for (String item : cart.split(",")) {
        Sql.run("insert into line values (?, ?)", order, item);
      }
    }
  }
}

class CheckoutTest {
  @SimulatedTest(seeds = 20)
  void eachOrderHasItsItems() throws Exception {
    Simulated.heal();
    String url = SimulatedPostgres.on(Simulated.machine("db")).sql(Checkout.SCHEMA).start().jdbcUrl();
    Simulated.machine("checkout").environment("DATABASE_URL", url).start(Checkout.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int order = 1; order <= 20; order++) {
      Customer.post("http://checkout/place?" + order + ":ink,pen");
      Thread.sleep(1_000);
      String items = Customer.get("http://checkout/items?" + order);
      assert items.equals("ink,pen") : "order " + order + " has [" + items + "]";
    }
  }
}
