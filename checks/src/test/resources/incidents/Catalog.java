import module java.base;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Stores products, and makes them searchable.
class Catalog {
  static final String SCHEMA = "create table product (name text primary key)";

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/add", Catalog::add));
  }

  static String add(String name) throws Exception {
    if (Sql.run("insert into product values (?) on conflict do nothing returning name", name).isEmpty()) {
      return "exists";
    }
    index(name);
    return "added";
  }

  static void index(String name) throws InterruptedException {
    while (true) {
      try {
        Web.post("http://search/index?" + name);
        return;
      } catch (IOException e) {
        IO.println("search: " + e);
        Thread.sleep(1_000);
      }
    }
  }
}

/// Stands in for the search engine.
class Search {
  public static void main(String[] arguments) throws IOException {
    Set<String> index = Simulated.shared("index", Set.class);
    Web.serve(Map.of("/index", index::add));
  }
}

class CatalogTest {
  @SimulatedTest(seeds = 20)
  void eachProductCanBeFound() throws Exception {
    Set<String> index = ConcurrentHashMap.newKeySet();
    Simulated.share("index", index);
    Simulated.heal();
    String url = SimulatedPostgres.on(Simulated.machine("db")).sql(Catalog.SCHEMA).start().jdbcUrl();
    Simulated.machine("search").start(Search.class).awaitPort(80);
    Simulated.machine("catalog").environment("DATABASE_URL", url).start(Catalog.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    List<String> products = IntStream.rangeClosed(1, 20).mapToObj(i -> "product-" + i).toList();
    for (String product : products) {
      Customer.post("http://catalog/add?" + product);
      Thread.sleep(1_000);
    }

    Simulated.heal();
    for (String product : products) {
      Simulated.await(product + " cannot be found", Customer.PATIENCE, () -> index.contains(product));
    }
  }
}
