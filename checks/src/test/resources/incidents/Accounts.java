import module java.base;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import java.sql.SQLException;

/// Registers users. Each replica brings the schema up to date when it starts.
class Accounts {
  static final String SCHEMA = "create table changelog as select 0 as version, false as busy";

  static final List<String> CHANGES = List.of(
      "create table account (name text primary key)",
      "alter table account add created timestamptz default now()");

  public static void main(String[] arguments) throws Exception {
    prepare();
    Web.serve(Map.of("/register", Accounts::register));
  }

  static void prepare() throws Exception {
    while (Sql.run("update changelog set busy = true where not busy returning version").isEmpty()) {
      Thread.sleep(2_000);
    }
    try {
      Sql.transaction(Accounts::migrate);
    } finally {
      Sql.run("update changelog set busy = false");
    }
  }

  static void migrate() throws SQLException {
    int version = Integer.parseInt(Sql.run("select version from changelog").getFirst());
    for (String change : CHANGES.subList(version, CHANGES.size())) {
      Sql.run(change);
    }
    Sql.run("update changelog set version = ?", CHANGES.size());
  }

  static String register(String name) throws SQLException {
    Sql.run("insert into account values (?) on conflict do nothing", name);
    return Sql.run("select count(created) from account").getFirst();
  }
}

class AccountsTest {
  @SimulatedTest(seeds = 20)
  void bothReplicasServe() throws Exception {
    Simulated.heal();
    String url = SimulatedPostgres.on(Simulated.machine("db")).sql(Accounts.SCHEMA).start().jdbcUrl();

    Simulated.faults(Duration.ofSeconds(10));
    Simulated.machine("accounts1").environment("DATABASE_URL", url).start(Accounts.class);
    Simulated.machine("accounts2").environment("DATABASE_URL", url).start(Accounts.class);
    for (int user = 1; user <= 10; user++) {
      String count = Customer.post("http://accounts" + (1 + user % 2) + "/register?user-" + user);
      assert count.equals("" + user) : user + " users have " + count + " accounts";
      Thread.sleep(1_000);
    }
  }
}
