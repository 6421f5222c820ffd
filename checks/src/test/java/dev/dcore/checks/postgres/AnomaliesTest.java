package dev.dcore.checks.postgres;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import dev.dcore.checks.postgres.Anomaly.Step;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.program.Simulated;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Plays each [Anomaly] at each isolation level, on an ordinary server and on a simulated one.
/// Every statement must wait, fail or answer alike.
@Tag("slow")
@Needs({"postgresql", "gcc", "libc6-dev"})
class AnomaliesTest {
  private static final List<String> LEVELS =
      List.of("READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");

  /// A column for each of the [#LEVELS], with an x where the anomaly appears.
  private static final String TABLE =
      """
      . . . . DIRTY_WRITE
      . . . . ABORTED_READ
      . . . . INTERMEDIATE_READ
      . . . . CIRCULAR_INFORMATION_FLOW
      . . . . OBSERVED_TRANSACTION_VANISHES
      x x . . PHANTOM
      x x . . MISSED_DELETE
      x x . . LOST_UPDATE
      x x . . READ_SKEW
      x x x . WRITE_SKEW
      x x x . PREDICATE_WRITE_SKEW
      x x x . READ_ONLY_ANOMALY
      """;

  private static final String BLOCKED =
      "SELECT count(*) FROM pg_stat_activity WHERE pg_blocking_pids(pid) <> '{}'";

  @Test
  void eachAnomalyAppearsAtTheLevelsOfAnOrdinaryServer() throws Exception {
    Observed ordinary;
    try (OrdinaryPostgres server = OrdinaryPostgres.start(ThisHost.freePorts(1).getFirst());
        Client monitor = new Client(server.jdbcUrl())) {
      ordinary = playAll(server.jdbcUrl(), busy -> awaitBlocked(monitor, busy));
    }
    assertEquals(TABLE, ordinary.table);

    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          String url = SimulatedPostgres.on(Simulated.machine("db")).start().jdbcUrl();
          Observed simulated = playAll(url, _ -> Thread.sleep(100));
          assertEquals(TABLE, simulated.table);
          assertIterableEquals(ordinary.transcript, simulated.transcript);
        });
  }

  private record Observed(String table, List<String> transcript) {}

  /// Waits until each client that is still busy waits for a lock.
  private interface Settling {
    void await(LongSupplier busy) throws Exception;
  }

  private static void awaitBlocked(Client monitor, LongSupplier busy) throws Exception {
    Child.await(
        "an answer or a lock wait",
        PATIENCE,
        List.of(),
        () -> Optional.of("" + busy.getAsLong()).filter(n -> n.equals(monitor.run(BLOCKED))));
  }

  private static Observed playAll(String url, Settling settling) throws Exception {
    StringBuilder table = new StringBuilder();
    List<String> transcript = new ArrayList<>();
    try (Client a = new Client(url);
        Client b = new Client(url);
        Client c = new Client(url)) {
      List<Client> clients = List.of(a, b, c);
      a.require("CREATE TABLE t (k INT PRIMARY KEY, v INT)");
      for (Anomaly anomaly : Anomaly.values()) {
        for (String level : LEVELS) {
          a.require("DELETE FROM t; INSERT INTO t VALUES (1, 100), (2, 200)");
          clients.forEach(each -> each.require("BEGIN ISOLATION LEVEL " + level));
          String title = anomaly + " at " + level + ": ";
          boolean appears = play(anomaly, clients, settling, line -> transcript.add(title + line));
          table.append(appears ? "x " : ". ");
          clients.forEach(each -> each.require("ROLLBACK"));
        }
        table.append(anomaly).append('\n');
      }
    }
    return new Observed(table.toString(), transcript);
  }

  /// Returns whether the anomaly appears.
  private static boolean play(
      Anomaly anomaly, List<Client> clients, Settling settling, Consumer<String> transcript)
      throws Exception {
    List<Future<String>> answers = new ArrayList<>();
    List<String> results = List.of();
    for (Step step : anomaly.steps()) {
      answers.add(clients.get(step.session()).submit(step.sql()));
      settling.await(() -> clients.stream().filter(Client::isBusy).count());
      results = answers.stream().map(each -> each.isDone() ? each.resultNow() : "waits").toList();
      transcript.accept(results.toString());
    }
    return results.equals(anomaly.steps().stream().map(Step::anomalous).toList());
  }

  /// A session with its own thread, so that the history continues while it waits for a lock.
  private static final class Client implements AutoCloseable {
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Connection connection;
    private Future<String> last = CompletableFuture.completedFuture(Anomaly.DONE);

    Client(String url) throws SQLException {
      connection = DriverManager.getConnection(url);
    }

    Future<String> submit(String sql) {
      last = thread.submit(() -> run(sql));
      return last;
    }

    boolean isBusy() {
      return !last.isDone();
    }

    void require(String sql) {
      assertEquals(Anomaly.DONE, run(sql), sql);
    }

    String run(String sql) {
      try (Statement statement = connection.createStatement()) {
        if (!statement.execute(sql)) {
          return Anomaly.DONE;
        }
        ResultSet rows = statement.getResultSet();
        return rows.next() ? rows.getString(1) : "no row";
      } catch (SQLException e) {
        return "error " + e.getSQLState();
      }
    }

    @Override
    public void close() throws SQLException {
      thread.shutdown();
      connection.close();
    }
  }
}
