import module java.base;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Takes bookings, and has a confirmation mailed for each.
class Bookings {
  static final String SCHEMA = """
      create table booking (name text primary key);
      create table outbox (id bigserial primary key, booking text);
      create table relay as select 0::bigint as position;
      """;

  public static void main(String[] arguments) throws IOException {
    Background.every(Duration.ofMillis(500), Bookings::relay);
    Web.serve(Map.of("/book", Bookings::book));
  }

  static String book(String name) throws Exception {
    Sql.transaction(() -> {
      if (!Sql.run("insert into booking values (?) on conflict do nothing returning name", name).isEmpty()) {
        Sql.run("insert into outbox (booking) values (?)", name);
      }
    });
    return "booked";
  }

  static void relay() throws Exception {
    for (String row : Sql.run("select id || ',' || booking from outbox, relay where id > position order by id")) {
      String[] idAndBooking = row.split(",");
      Web.post("http://mail/confirm?" + idAndBooking[1]);
      Sql.run("update relay set position = ?", Long.parseLong(idAndBooking[0]));
    }
  }
}

/// Stands in for the mail service, which ignores duplicates.
class Mail {
  public static void main(String[] arguments) throws IOException {
    Set<String> confirmed = Simulated.shared("confirmed", Set.class);
    Web.serve(Map.of("/confirm", confirmed::add));
  }
}

class BookingsTest {
  @SimulatedTest(seeds = 20)
  void eachBookingIsConfirmed() throws Exception {
    Set<String> confirmed = ConcurrentHashMap.newKeySet();
    Simulated.share("confirmed", confirmed);
    Simulated.heal();
    String url = SimulatedPostgres.on(Simulated.machine("db")).sql(Bookings.SCHEMA).start().jdbcUrl();
    Simulated.machine("mail").start(Mail.class).awaitPort(80);
    Simulated.machine("bookings").environment("DATABASE_URL", url).start(Bookings.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(10));
    List<String> bookings = IntStream.rangeClosed(1, 20).mapToObj(i -> "booking-" + i).toList();
    try (ExecutorService customers = Executors.newFixedThreadPool(2)) {
      for (String booking : bookings) {
        customers.submit(() -> {
          Thread.sleep(1_000);
          return Customer.post("http://bookings/book?" + booking);
        });
      }
    }

    Simulated.heal();
    for (String booking : bookings) {
      Simulated.await(booking + " is not confirmed", Customer.PATIENCE, () -> confirmed.contains(booking));
    }
  }
}
