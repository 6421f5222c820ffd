package dev.dcore.checks.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.program.Simulated;
import dev.dcore.testbed.cluster.ThisHost;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the settings, crashes and restarts of a simulated server with those of an ordinary one.
@Tag("real-time")
@Needs({"postgresql", "gcc", "libc6-dev"})
class OrdinaryServerTest {
  /// Every setting that may differ, after its reason. Both servers run without `fsync`. Before you
  /// add one, find out what a client could notice, also after a crash.
  private static final String DIFFERENCES =
      """
      private directory: data_directory config_file hba_file ident_file dynamic_shared_memory_type
      no real port: listen_addresses port unix_socket_directories
      the relay has the TCP socket: tcp_keepalives_count tcp_keepalives_idle tcp_keepalives_interval
      the relay has the TCP socket: tcp_user_timeout
      only the simulator ends processes: full_page_writes restart_after_crash
      no background work: autovacuum bgwriter_lru_maxpages checkpoint_timeout max_wal_size io_method
      no workers: max_worker_processes max_parallel_workers_per_gather max_parallel_maintenance_workers
      no replicas: max_wal_senders max_logical_replication_workers
      cheap to start: jit shared_buffers wal_segment_size
      derived from shared_buffers: wal_buffers shared_memory_size shared_memory_size_in_huge_pages
      derived from shared_buffers: commit_timestamp_buffers subtransaction_buffers transaction_buffers
      derived from the number of processes: io_max_concurrency num_os_semaphores
      independent of the host: server_encoding lc_ctype lc_messages log_timezone
      a run that needs it gets a warning: max_prepared_transactions
      """;

  private static final List<String> BEFORE =
      List.of(
          "DROP SCHEMA IF EXISTS s CASCADE; CREATE SCHEMA s",
          "BEGIN; CREATE TABLE s.t (id BIGSERIAL PRIMARY KEY); INSERT INTO s.t DEFAULT VALUES; COMMIT",
          "INSERT INTO s.t DEFAULT VALUES",
          "CREATE UNLOGGED TABLE s.cache AS SELECT 1",
          "CREATE TABLE s.emptied (id SERIAL)",
          "BEGIN; TRUNCATE s.emptied RESTART IDENTITY; INSERT INTO s.emptied DEFAULT VALUES; COMMIT",
          "INSERT INTO s.emptied DEFAULT VALUES",
          "BEGIN; SELECT pg_advisory_lock(1); DELETE FROM s.t");

  private static final String AFTER =
      """
      SELECT format('%s rows, %s unlogged, ids %s and %s, lock %s',
        (SELECT count(*) FROM s.t), (SELECT count(*) FROM s.cache),
        nextval('s.t_id_seq'), nextval('s.emptied_id_seq'), pg_try_advisory_xact_lock(1))""";

  private static OrdinaryPostgres ordinary;

  private interface Action {
    void run() throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    ordinary = OrdinaryPostgres.start(ThisHost.freePorts(1).getFirst());
  }

  @AfterAll
  static void stop() {
    ordinary.close();
  }

  @Test
  void onlyTheListedSettingsDiffer() throws Exception {
    Map<String, String> expected = settings(ordinary.jdbcUrl());
    Simulated.run(
        1,
        () -> {
          Map<String, String> differing = settings(simulated().jdbcUrl() + "&user=postgres");
          assertEquals(expected.keySet(), differing.keySet());
          differing.entrySet().removeAll(expected.entrySet());
          differing.keySet().removeAll(List.of(DIFFERENCES.replaceAll(".*: ", "").split("\\s")));
          assertEquals(Map.of(), differing);
        });
  }

  /// The driver sets the time zone.
  private static Map<String, String> settings(String url) throws SQLException {
    Map<String, String> settings = new TreeMap<>();
    try (Connection connection = DriverManager.getConnection(url)) {
      ResultSet rows =
          connection
              .createStatement()
              .executeQuery("SELECT name, setting FROM pg_settings WHERE name <> 'TimeZone'");
      while (rows.next()) {
        settings.put(rows.getString(1), rows.getString(2));
      }
    }
    return settings;
  }

  @Test
  void aCrashHasTheSameEffects() throws Exception {
    assertBoth(
        "08006, 2 rows, 0 unlogged, ids 34 and 34, lock t",
        "immediate",
        () -> Simulated.machine("db").kill());
  }

  @Test
  void aPlannedRestartHasTheSameEffects() throws Exception {
    assertBoth(
        "57P01, 2 rows, 1 unlogged, ids 3 and 3, lock t",
        "fast",
        () -> Simulated.machine("db").stop());
  }

  private static void assertBoth(String expected, String mode, Action stop) throws Exception {
    assertEquals(expected, effects(ordinary.jdbcUrl(), () -> ordinary.restart(mode)));
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = simulated();
          Action restart =
              () -> {
                stop.run();
                db.start();
              };
          assertEquals(expected, effects(db.jdbcUrl(), restart));
        });
  }

  private static String effects(String url, Action restart) throws Exception {
    String state;
    try (Connection connection = DriverManager.getConnection(url)) {
      Statement statement = connection.createStatement();
      for (String sql : BEFORE) {
        statement.execute(sql);
      }
      restart.run();
      state = assertThrows(SQLException.class, () -> statement.execute("COMMIT")).getSQLState();
    }
    try (Connection connection = DriverManager.getConnection(url)) {
      ResultSet row = connection.createStatement().executeQuery(AFTER);
      assertTrue(row.next());
      return state + ", " + row.getString(1);
    }
  }

  private static SimulatedPostgres simulated() throws InterruptedException {
    Simulated.heal();
    return SimulatedPostgres.on(Simulated.machine("db")).start();
  }
}
