import static org.junit.jupiter.api.Assertions.*;

import com.github.dockerjava.api.command.InspectContainerResponse;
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
        new PostgreSQLContainer<>("postgres:18")
            .withDatabaseName("my shop")
            .withUsername("clerk")
            .withCommand("postgres", "-c", "search_path=app,public", "--full-page-writes=false")
            .withEnv("TZ", "Asia/Tokyo")
            .withCopyFileToContainer(
                MountableFile.forClasspathResource("stock.sql"), "/docker-entrypoint-initdb.d/");

    @ParameterizedTest
    @ValueSource(
        strings = {
          "current_database() = 'my shop' and current_setting('is_superuser') = 'on'",
          "current_setting('search_path') = 'app,public' and made = 'clerk in Asia/Tokyo'"
        })
    void isSetUp(String condition) throws SQLException {
      try (Connection connection = DB.createConnection("")) {
        assertEquals("t", query(connection, "select " + condition + " from stock"));
      }
      assertThrows(
          SQLException.class, () -> DriverManager.getConnection(DB.getJdbcUrl(), "clerk", "wrong"));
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
        new PostgreSQLContainer("postgres:18-alpine") {
          @Override
          protected void containerIsStarted(InspectContainerResponse info, boolean reused) {
            withInitScript("stock.sql");
            super.containerIsStarted(info, reused);
          }
        };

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
    void needsOtherSettings() {
      new PostgreSQLContainer<>("postgres:18")
          .withEnv("LANG", "de_DE.utf8")
          .withCommand("postgres -c wal_level=logical")
          .withPrivilegedMode(true)
          .start();
    }

    @Test
    void needsAnotherContainer() {
      new GenericContainer<>("redis:7").start();
    }
  }

  @Test
  void hasOnlyAUrl() throws SQLException {
    try (Connection connection =
        DriverManager.getConnection("jdbc:tc:postgresql:18:///orders?TC_INITSCRIPT=stock.sql")) {
      assertEquals("10", query(connection, "select count from stock"));
    }
  }
}
