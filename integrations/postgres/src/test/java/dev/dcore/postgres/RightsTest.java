package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.program.Simulated;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class RightsTest {
  private static final String MIGRATION =
      """
      create role %1$s login password 'secret';
      create table public.item (name text);
      grant select on item to %1$s;
      create extension moddatetime;
      create extension earthdistance cascade;
      create extension pg_stat_statements;
      create extension unaccent;
      comment on extension unaccent is 'for search';
      set session_replication_role = replica;
      insert into item values (unaccent('é') || to_tsvector('the cats')::text);
      """;

  @Test
  void aMigrationForTheDockerImageRunsWithoutWarnings() {
    Notes notes = new Notes();
    var outcome =
        Simulated.attempt(
            notes.trial(),
            () -> {
              Connection owner = Sql.connect(Sql.start());
              assertEquals("ok", Sql.ask(owner, MIGRATION.formatted("reader")));
              assertEquals("test", Sql.ask(owner, "select current_user"));
              Connection superuser =
                  DriverManager.getConnection(
                      "jdbc:postgresql://db/postgres", "postgres", "secret");
              assertEquals("ok", Sql.ask(superuser, MIGRATION.formatted("app")));
              assertEquals(
                  "ok",
                  Sql.ask(superuser, "alter table item owner to app; alter role app superuser"));
            });
    assertEquals("", outcome.why());
    assertEquals(List.of(), notes.warnings);
  }

  @Test
  void theOwnerIsNoSuperuserAndLearnsHowToBecomeOne() {
    Simulated.run(
        1,
        () -> {
          Connection owner = Sql.connect(Sql.start());
          Sql.ask(owner, "create extension absent");
          Sql.ask(owner, "alter table account enable row level security, force row level security");
          assertEquals("0", Sql.ask(owner, "select count(*) from account"));
          assertFails(owner, "create role admin superuser", "add &user=postgres");
        });
  }

  @Test
  void whatNeedsNoSuperuserIsNotRefused() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection superuser = DriverManager.getConnection(db.jdbcUrl() + "&user=postgres");
          Sql.ask(superuser, "grant pg_monitor to test");
          Connection owner = Sql.connect(db);
          assertEquals(
              List.of("t", "ok", "ok", "ok"),
              List.of(
                  Sql.ask(owner, "select count(*) > 0 from pg_ls_waldir()"),
                  Sql.ask(owner, "drop database if exists absent"),
                  Sql.ask(owner, "drop tablespace if exists absent"),
                  Sql.ask(owner, "drop subscription if exists absent")));
        });
  }

  @Test
  void aSuperuserStaysInsideTheSimulation(@TempDir Path directory) {
    String file = "'" + directory.resolve("rows") + "'";
    Simulated.run(
        1,
        () -> {
          Connection superuser =
              DriverManager.getConnection(Sql.start().jdbcUrl() + "&user=postgres");
          Sql.ask(
              superuser,
              "create extension file_fdw; create server files foreign data wrapper file_fdw");
          for (String sql :
              List.of(
                  "copy entry to " + file,
                  "copy entry from " + file,
                  "select pg_read_file(" + file + ")",
                  "select * from pg_ls_dir('.')",
                  "select lo_export(lo_create(0), " + file + ")",
                  "create foreign table f (a text) server files options (filename "
                      + file
                      + "); table f",
                  "create tablespace other location " + file,
                  "create language other handler plpgsql_call_handler",
                  "alter system set jit = on",
                  "do $$ begin checkpoint; end $$",
                  "create database other",
                  "drop database postgres")) {
            assertFails(superuser, sql, "would leave the simulation");
          }
          assertFails(superuser, "copy entry to program 'true'", "Operation not permitted");
        });
  }

  private static void assertFails(Connection connection, String sql, String expected) {
    SQLException error =
        assertThrows(SQLException.class, () -> connection.createStatement().execute(sql), sql);
    assertEquals("42501", error.getSQLState(), sql);
    assertTrue(error.getMessage().contains(expected), error.getMessage());
  }
}
