package dev.dcore.checks.postgres;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Random;

/// A process whose two sessions contend with others for two rows. They wait, deadlock, time out and
/// notify each other, and ask for all that could differ between two runs.
final class Contender {
  static final String SCHEMA =
      """
      CREATE TABLE pair (k INT PRIMARY KEY, v INT);
      INSERT INTO pair VALUES (0, 0), (1, 0);
      CREATE TABLE log (
        n SERIAL, id UUID DEFAULT gen_random_uuid(), at TIMESTAMPTZ DEFAULT clock_timestamp());
      """;

  private static final int TRANSACTIONS = 12;

  private final Random random = new Random();
  private int left = TRANSACTIONS;

  private Contender() {}

  public static void main(String[] arguments) {
    for (int session = 0; session < 2; session++) {
      Thread.ofPlatform().start(() -> new Contender().work(arguments[0]));
    }
  }

  private void work(String url) {
    while (left > 0) {
      try (Connection connection = DriverManager.getConnection(url + "&socketTimeout=5");
          Statement statement = connection.createStatement()) {
        statement.execute("SET idle_in_transaction_session_timeout = '2s'; LISTEN news");
        while (left-- > 0) {
          transact(statement);
          think(50); // Notifications arrive between transactions.
        }
      } catch (SQLException _) {
        think(500); // A fault or a timeout has ended the session.
      }
    }
  }

  private void transact(Statement statement) throws SQLException {
    try {
      contend(statement);
      statement.execute(
          """
          INSERT INTO log DEFAULT VALUES RETURNING *, ctid, xmin, random(), pg_backend_pid();
          SELECT pg_notify('news', concat('committed', ' at ', now()));
          COMMIT
          """);
    } catch (SQLException _) {
      statement.setQueryTimeout(0);
      statement.execute("ROLLBACK");
    }
  }

  private void contend(Statement statement) throws SQLException {
    int row = random.nextInt(2);
    switch (random.nextInt(12)) {
      case 0 -> statement.execute("BEGIN; SET LOCAL lock_timeout = 30; TABLE pair FOR UPDATE");
      case 1 -> statement.execute("BEGIN; SET LOCAL statement_timeout = 90; SELECT pg_sleep(1)");
      case 2 -> {
        statement.setQueryTimeout(1); // The driver sends a cancel request.
        statement.execute("BEGIN; SELECT pg_sleep(2)");
      }
      case 3 -> {
        statement.execute("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 50");
        think(400);
      }
      case 4 -> {
        statement.execute("BEGIN; SELECT pg_advisory_xact_lock(1)");
        statement.execute("TABLE pair FOR UPDATE SKIP LOCKED");
        think(200);
      }
      case 5 -> {
        statement.execute("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(v) FROM pair");
        think(300);
        statement.execute("UPDATE pair SET v = 0 WHERE k = " + row);
      }
      case 6 -> statement.execute("BEGIN; INSERT INTO log SELECT FROM generate_series(1, 2000)");
      case 7 ->
          statement.execute(
              "BEGIN; SET LOCAL statement_timeout = 9; INSERT INTO log (at) SELECT to_timestamp(generate_series(1, 1e9)) ORDER BY 1");
      default -> {
        statement.execute("BEGIN; UPDATE pair SET v = v + 1 WHERE k = " + row);
        think(300);
        statement.execute("UPDATE pair SET v = v - 1 WHERE k <> " + row + " RETURNING v");
      }
    }
  }

  private void think(int millisMax) {
    try {
      Thread.sleep(random.nextInt(millisMax));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
