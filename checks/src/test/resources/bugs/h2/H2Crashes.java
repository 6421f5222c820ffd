// release: com.h2database:h2:2.6.260
// options: --faults none
//
// finding: h2-1
// seed:    14
// fails:   a row is locked after a restart
// real:    RealHalfCommit.java
// prints:  the transaction stays half committed
//
// finding: h2-2
// seed:    5
// fails:   a transfer is partly applied
// real:    -ea -da:org.h2... RealTornWrite.java
// prints:  a transfer is partly applied|an index differs from its table

import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.h2.api.ErrorCode;

/// After a crash, the database opens, each transaction is whole or absent, and no row is locked.
/// A commit need only survive if `CHECKPOINT SYNC` has followed it.
class H2Crashes {
  public static void main(String[] arguments) throws Exception {
    int writeDelayMillis = List.of(0, 10, 500).get(Bank.below(3));
    String url = "jdbc:h2:/data/bank;TRACE_LEVEL_FILE=0;WRITE_DELAY=" + writeDelayMillis;
    IO.println(url);
    Simulated.share("synced", new ArrayList<Long>());
    Simulated.heal();
    SimulatedMachine app = Simulated.machine("app");
    app.start(App.class, url, "create").awaitExit();
    Simulated.faults(Duration.ofSeconds(20));
    for (int i = 0; i < 6; i++) {
      app.start(App.class, url, "work").awaitExit();
    }
    Simulated.heal();
    app.start(App.class, url, "check").awaitExit();
  }

  static class App {
    @SuppressWarnings("unchecked") // The test shares a list of this type.
    static final List<Long> SYNCED = Simulated.shared("synced", List.class);

    public static void main(String[] arguments) throws Exception {
      Connection db = DriverManager.getConnection(arguments[0]);
      if (arguments[1].equals("create")) {
        Bank.create(db);
      }
      check(db);
      if (arguments[1].equals("work")) {
        List<Thread> tellers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
          Connection session = DriverManager.getConnection(arguments[0]);
          int account = 2 * i;
          tellers.add(Thread.ofPlatform().name("teller-" + i).unstarted(() -> work(session, account)));
        }
        tellers.forEach(Thread::start);
      }
      db.close();
    }

    static void check(Connection db) throws SQLException {
      try {
        Bank.query(db, "SELECT id FROM account FOR UPDATE NOWAIT");
        Bank.query(db, "SELECT id FROM transfer FOR UPDATE NOWAIT");
      } catch (SQLException e) {
        assert e.getErrorCode() != ErrorCode.LOCK_TIMEOUT_1 : "a row is locked after a restart";
        throw e;
      }
      Bank.audit(db);
      assert Bank.query(db, "SELECT id FROM transfer").containsAll(SYNCED)
          : "a synced transfer is lost";
    }

    static void work(Connection db, int account) {
      try {
        db.setAutoCommit(false);
        do {
          List<Long> committed = new ArrayList<>();
          for (int i = Bank.below(6); i >= 0; i--) {
            long id = Bank.transfer(db, account, account + 1);
            if (Bank.below(8) == 0) {
              db.rollback();
            } else {
              db.commit();
              committed.add(id);
            }
          }
          Bank.execute(db, "CHECKPOINT SYNC");
          SYNCED.addAll(committed);
        } while (Bank.below(3) == 0);
      } catch (SQLException e) {
        IO.println("stops: " + e);
      }
      Runtime.getRuntime().halt(0); // The first teller to finish crashes the process.
    }
  }
}
