import module java.base;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/// The services' database access. Each thread has a connection, which it replaces after an error.
class Sql {
  interface Work {
    void run() throws Exception;
  }

  private static final String TIMEOUTS =
      "&connectTimeout=2&socketTimeout=5&options=-c%20idle_in_transaction_session_timeout=10s";

  private static final ThreadLocal<Connection> CONNECTION = new ThreadLocal<>();

  /// Runs a statement, and returns the first column of its rows.
  static List<String> run(String sql, Object... arguments) throws SQLException {
    Connection connection = connection();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < arguments.length; i++) {
        statement.setObject(i + 1, arguments[i]);
      }
      List<String> column = new ArrayList<>();
      if (statement.execute()) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          column.add(rows.getString(1));
        }
      }
      return column;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  static void transaction(Work work) throws Exception {
    Connection connection = connection();
    try {
      connection.setAutoCommit(false);
      work.run();
      connection.commit();
      connection.setAutoCommit(true);
    } catch (Exception e) {
      connection.close();
      throw e;
    }
  }

  private static Connection connection() throws SQLException {
    if (CONNECTION.get() == null || CONNECTION.get().isClosed()) {
      CONNECTION.set(DriverManager.getConnection(System.getenv("DATABASE_URL") + TIMEOUTS));
    }
    return CONNECTION.get();
  }
}
