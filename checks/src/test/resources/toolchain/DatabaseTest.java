import static org.junit.jupiter.api.Assertions.*;

import java.sql.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.containers.*;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.utility.MountableFile;

/// Tests that were written for Docker.
class DatabaseTest {
  static String query(Connection connection, String sql) {
    try (ResultSet row = connection.createStatement().executeQuery(sql)) {
      row.next();
      return row.getString(1);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Nested
  @Testcontainers
  class Shared {
    @Container
    static final PostgreSQLContainer<?> DB =
        new PostgreSQLContainer<>("postgres:16")
            .withDatabaseName("my shop")
            .withUsername("clerk")
            .withCommand("postgres", "-c", "work_mem=7MB")
            .withCopyFileToContainer(
                MountableFile.forClasspathResource("stock.sql"), "/docker-entrypoint-initdb.d/");

    @ParameterizedTest
    @ValueSource(strings = {"current_database() = 'my shop'", "current_setting('work_mem') = '7MB'"})
    void isSetUp(String condition) throws SQLException {
      try (Connection connection = DB.createConnection("")) {
        assertEquals("t", query(connection, "select " + condition + " from stock"));
      }
    }

    @Test
    void losesAnUpdate() throws Exception {
      try (Connection first = DB.createConnection("");
          Connection second = DB.createConnection("")) {
        Thread other = Thread.ofPlatform().start(() -> take(first));
        take(second);
        other.join();
        assertEquals("8", query(first, "select count from stock"));
      }
    }

    static void take(Connection connection) {
      int count = Integer.parseInt(query(connection, "select count from stock"));
      query(connection, "update stock set count = " + (count - 1) + " returning count");
    }
  }

  @Nested
  @Testcontainers(disabledWithoutDocker = true)
  class Optional {
    @Container
    final PostgreSQLContainer<?> db =
        new PostgreSQLContainer<>("postgres:16").withInitScript("stock.sql");

    @Test
    void runsItsScript() throws SQLException {
      try (Connection connection =
          DriverManager.getConnection(db.getJdbcUrl(), db.getUsername(), db.getPassword())) {
        assertEquals("10", query(connection, "select count from stock"));
      }
    }

    @Test
    void alwaysFails() {
      assertEquals("another", db.getUsername());
    }

    @RepeatedTest(2)
    void repeatsAnotherContainer() {
      needsAnotherContainer();
    }

    @Test
    void needsAnotherContainer() {
      new GenericContainer<>("redis:7").start();
    }
  }

  @Test
  void hasOnlyAUrl() throws SQLException {
    try (Connection connection =
        DriverManager.getConnection("jdbc:tc:postgresql:16:///orders?TC_INITSCRIPT=stock.sql")) {
      assertEquals("10", query(connection, "select count from stock"));
    }
  }
}
