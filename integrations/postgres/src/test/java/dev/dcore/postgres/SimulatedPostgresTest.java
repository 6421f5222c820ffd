package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class SimulatedPostgresTest {
  private static final String UPDATE = "update account set balance = balance + 1 where id = ";

  @Test
  void aSeedRepeatsAllValuesAlsoInParallel() {
    List<List<String>> runs =
        LongStream.of(1, 1, 2).parallel().mapToObj(SimulatedPostgresTest::values).toList();
    assertEquals(runs.get(0), runs.get(1));
    for (int i = 0; i < runs.get(0).size(); i++) {
      assertNotEquals(runs.get(0).get(i), runs.get(2).get(i));
    }
  }

  private static List<String> values(long seed) {
    List<String> values = new ArrayList<>();
    Simulated.run(
        seed,
        () -> {
          Connection one = Sql.connect(Sql.start());
          for (String each :
              List.of(
                  "random()",
                  "gen_random_uuid()",
                  "uuid_generate_v4()",
                  "uuid_generate_v1()",
                  "gen_salt('bf')",
                  "(now(), pg_backend_pid(), txid_current(), pg_postmaster_start_time())",
                  "sum(oid::int) from pg_proc tablesample bernoulli (50)")) {
            values.add(Sql.ask(one, "select " + each));
          }
        });
    return values;
  }

  @Test
  void theServerHasTheDateThatTheTestSets() {
    for (String date : List.of("1999-12-31", "2040-02-29")) {
      Simulated.run(
          1,
          () -> {
            Simulated.startAt(Instant.parse(date + "T12:00:00Z"));
            assertEquals(date, Sql.ask(Sql.connect(Sql.start()), "select current_date"));
          });
    }
  }

  @Test
  void theSeedChoosesTheVictimOfADeadlock() {
    Set<String> outcomes = new TreeSet<>();
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Connection two = Sql.connect(db);
          for (int round = 0; round < 12; round++) {
            Sql.ask(one, "rollback; begin; " + UPDATE + 1);
            Sql.ask(two, "rollback; begin; " + UPDATE + 2);
            var first = Sql.askLater(one, UPDATE + "2; commit");
            var second = Sql.askLater(two, UPDATE + "1; commit");
            outcomes.add(first.get() + " " + second.get());
          }
        });
    assertEquals(Set.of("40P01 ok", "ok 40P01"), outcomes);
  }

  @Test
  void timeoutsAndSleepsTakeVirtualTime() {
    Simulated.run(
        1,
        () -> {
          Connection one = Sql.connect(Sql.start());
          Sql.ask(one, "select pg_sleep(600); set statement_timeout = '5min'");
          assertEquals("57014", Sql.ask(one, "select pg_sleep(600)"));
          assertEquals(900, Simulated.nanos() / 1e9, 1);
          assertEquals(
              System.currentTimeMillis() / 1e3,
              Double.parseDouble(Sql.ask(one, "select extract(epoch from now())")),
              0.1);
          Sql.ask(one, "set idle_in_transaction_session_timeout = '1s'; begin");
          Thread.sleep(2_000);
          assertFalse(one.isValid(1));
        });
  }

  @Test
  void sessionsNotifyCancelAndTerminateEachOther() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Connection two = Sql.connect(db);
          PGConnection listener = one.unwrap(PGConnection.class);
          Sql.ask(one, "listen news");
          Sql.ask(two, "notify news, 'hello'");
          assertEquals("hello", listener.getNotifications(100)[0].getParameter());
          var sleep = Sql.askLater(one, "select pg_sleep(60)");
          Thread.sleep(1_000);
          listener.cancelQuery();
          assertEquals("57014", sleep.get());
          assertEquals(
              "t",
              Sql.ask(two, "select pg_terminate_backend(" + listener.getBackendPID() + ", 1000)"));
          assertFalse(one.isValid(1));
        });
  }

  @Test
  void statementsOverlapInAutocommitAndInFunctions() {
    for (String mode : List.of("extended", "simple")) {
      Simulated.run(
          1,
          () -> {
            String url = Sql.start().jdbcUrl() + "&preferQueryMode=" + mode;
            Connection one = DriverManager.getConnection(url);
            Connection two = DriverManager.getConnection(url);
            for (int i = 0; i < 20; i++) {
              String once =
                  "insert into entry (name) select '%d' where not exists (select from entry where name = '%d')"
                      .formatted(i, i);
              for (String sql : List.of(once, "select deposit()")) {
                var other = Sql.askLater(two, sql);
                assertEquals(Sql.ask(one, sql), other.get());
              }
            }
            assertEquals("t", Sql.ask(one, "select count(*) > 20 from entry"));
            assertEquals(
                "t", Sql.ask(one, "select balance between 20 and 39 from account where id = 1"));
          });
    }
  }

  @Test
  void aRestartKeepsOnlyWhatWasCommitted() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Sql.ask(one, "set synchronous_commit = off; insert into entry default values");
          Sql.ask(one, "begin; " + UPDATE + 1);
          var waiter = Sql.askLater(Sql.connect(db), UPDATE + 1);
          Thread.sleep(100);
          Simulated.machine("db").kill();
          assertEquals("08006", waiter.get());
          Connection two = Sql.connect(db.start());
          assertEquals("0", Sql.ask(two, "select sum(balance) from account"));
          assertEquals("1", Sql.ask(two, "select count(*) from entry"));
          assertEquals("34", Sql.ask(two, "select nextval('entry_id_seq')"));
        });
  }

  @Test
  void faultsLoseTheReplyToACommit() {
    assertTrue(
        LongStream.rangeClosed(1, 10)
            .anyMatch(
                seed -> {
                  var outcome =
                      Simulated.attempt(
                          new Trial(seed, 0, FaultChoice.DRAWN, _ -> {}),
                          () -> {
                            SimulatedPostgres db = Sql.start();
                            Connection one = Sql.connect(db);
                            Simulated.faults(Duration.ofSeconds(5));
                            int acknowledged = 0;
                            while (acknowledged < 10 && Sql.ask(one, UPDATE + 1).equals("ok")) {
                              acknowledged++;
                            }
                            Simulated.heal();
                            assertEquals(
                                "" + acknowledged,
                                Sql.ask(Sql.connect(db), "select sum(balance) from account"),
                                "balance");
                          });
                  return outcome.why().startsWith("balance")
                      && outcome.lately().toString().contains("between a commit and its reply");
                }));
  }

  @Test
  void messagesMayExceedAllBuffers() {
    Simulated.run(
        1,
        () -> {
          Connection one = Sql.connect(Sql.start());
          String large = "x".repeat(1_500_000);
          assertEquals(large, Sql.ask(one, "select '" + large + "'"));
          var rows = new StringReader(("y".repeat(99) + "\n").repeat(5_000));
          assertEquals(
              5_000,
              one.unwrap(PGConnection.class)
                  .getCopyAPI()
                  .copyIn("copy entry (name) from stdin", rows));
        });
  }

  @Test
  void theExcerptShowsStatementsWaitsAndErrors() {
    String excerpt =
        assertThrows(
                AssertionError.class,
                () ->
                    Simulated.run(
                        1,
                        () -> {
                          SimulatedPostgres db = Sql.start();
                          Connection one = Sql.connect(db);
                          Connection two = Sql.connect(db);
                          Sql.ask(one, "begin; " + UPDATE + 1);
                          var waiter = Sql.askLater(two, UPDATE + 1);
                          Thread.sleep(100);
                          Sql.ask(one, "commit");
                          waiter.get();
                          PreparedStatement select = one.prepareStatement("select ?,\n ?, ?");
                          select.setLong(1, 7);
                          select.setBigDecimal(2, new BigDecimal("-12345.60"));
                          select.setString(3, "\033[2J");
                          select.execute();
                          Sql.ask(one, "select " + "0, ".repeat(20) + "1, 2, 3, 4");
                          assertEquals("ok", Sql.ask(two, "select 1 / 0"));
                        }))
            .getMessage();
    for (String line :
        List.of(
            "main #2: waits for a row lock, blocked by main #1: " + UPDATE + 1,
            "main #1: commit",
            "main #2: " + UPDATE + "1 -> UPDATE 1",
            "select $1, $2, $3 [7, -12345.60, '",
            "-> SELECT 1 (7, -12345.60, '",
            "(" + "0, ".repeat(12) + "…, 1, 2, 3, 4)",
            "select 1 / 0 -> ERROR 22012 division by zero")) {
      assertTrue(excerpt.contains(line), excerpt);
    }
    assertFalse(excerpt.contains("\033"), excerpt);
  }

  @Test
  void theServerKnowsTheSimulatedAddresses() {
    Simulated.run(
        1,
        () -> {
          Connection one = Sql.connect(Sql.start());
          assertEquals(
              InetAddress.getLocalHost().getHostAddress(),
              Sql.ask(one, "select inet_client_addr()"));
          assertEquals(
              Simulated.machine("db").address().getHostAddress() + ":5432",
              Sql.ask(one, "select host(inet_server_addr()) || ':' || inet_server_port()"));
        });
  }

  @Test
  void whatWouldLeaveTheSimulationIsRefused() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          for (String sql :
              List.of(
                  "copy entry to program 'true'",
                  "alter system set jit = on",
                  "checkpoint",
                  "create database other")) {
            assertEquals("42501", Sql.ask(one, sql), sql);
          }
          // The server's own socket.
          assertEquals(
              "08001", Sql.ask(one, "select dblink_connect('host=/proc/self/cwd password=x')"));
          for (String option : List.of("&sslmode=require", "&user=dcore")) {
            assertThrows(
                SQLException.class, () -> DriverManager.getConnection(db.jdbcUrl() + option));
          }
        });
  }

  @Test
  void malformedMessagesEndOnlyTheirSession() {
    String startup = "\0\0\0\23\0\3\0\0user\0test\0\0";
    Simulated.run(
        1,
        () -> {
          Connection one = Sql.connect(Sql.start());
          for (String bytes :
              List.of(
                  "",
                  "GET / HTTP/1.1\r\n",
                  "\0\0\0\10\0\2\0\0",
                  startup + "B\0\0\0\5x",
                  startup + "Q\0\0\0\0",
                  startup + "Q\0\0\1\0half")) {
            try (Socket socket = new Socket(Simulated.machine("db").address(), 5432)) {
              socket.getOutputStream().write(bytes.getBytes(StandardCharsets.UTF_8));
              socket.shutdownOutput();
              assertEquals(
                  bytes.startsWith("\0"), socket.getInputStream().readAllBytes().length > 0);
            }
            assertTrue(one.isValid(1));
          }
        });
  }

  @Test
  void aBadScriptIsNamedWithItsLine(@TempDir Path directory) throws IOException {
    String file =
        Files.writeString(
                directory.resolve("schema.sql"), "select pg_sleep(0.01);\ncreate tabel a;")
            .toString();
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = SimulatedPostgres.on(Simulated.machine("db"));
          assertThrows(IllegalArgumentException.class, () -> db.script(file + ".absent"));
          String why =
              assertThrows(IllegalStateException.class, db.script(file)::start).getMessage();
          assertTrue(why.contains("schema.sql:2: ERROR: syntax error"), why);
        });
  }
}
