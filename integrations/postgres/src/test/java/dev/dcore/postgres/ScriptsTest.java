package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.postgres.server.Script;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class ScriptsTest {
  @Test
  void aDumpFromWindowsIsRestored(@TempDir Path directory) throws IOException {
    String dump =
        """
        \uFEFFSELECT pg_catalog.set_config('search_path', '', false);
        CREATE TABLE public.city (name text);
        ALTER TABLE public.city OWNER TO postgres;
        COPY public.city (name) FROM stdin;
        Zürich
        \\.
        """;
    Path file = Files.writeString(directory.resolve("dump.sql"), dump.replace("\n", "\r\n"));
    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          SimulatedPostgres db =
              SimulatedPostgres.on(Simulated.machine("db")).script(file.toString());
          Connection one = Sql.connect(db.sql("alter system set max_connections = 120").start());
          assertEquals("Zürich", Sql.ask(one, "delete from city returning name"));
          assertEquals("120", Sql.ask(one, "show max_connections"));
          assertEquals("f", Sql.ask(one, "select rolsuper from pg_roles where rolname = 'test'"));
        });
  }

  @Test
  void aDumpThatFailsGetsAdvice() {
    assertRefused(
        "--\n-- PostgreSQL database dump\nALTER SCHEMA public OWNER TO app;",
        "role \"app\" does not exist; make the dump with pg_dump --no-owner");
  }

  @Test
  void binaryDataIsRefused(@TempDir Path directory) throws IOException {
    String file = Files.writeString(directory.resolve("a.sql"), "select 1;\0 select 2;").toString();
    String why = assertThrows(IllegalArgumentException.class, () -> Script.read(file)).getMessage();
    assertTrue(why.contains("a.sql has binary data"), why);
  }

  @Test
  void aMissingCommitIsRefused() {
    assertRefused("begin; create table city ()", "add COMMIT");
  }

  @Test
  void backgroundWorkCannotBeTurnedOn() {
    assertRefused("alter system set autovacuum = on", "its own value of autovacuum");
  }

  @Test
  void aLoopOfStatementsSeesOtherSessionsAndTimesOut() {
    String loop = "do $$ begin while not exists (select from entry) loop end loop; end $$";
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Connection two = Sql.connect(db);
          var waiter = Sql.askLater(one, loop);
          Sql.ask(two, "set statement_timeout = 40");
          assertEquals("57014", Sql.ask(two, loop));
          Sql.ask(two, "insert into entry default values");
          assertEquals("ok", waiter.get());
        });
  }

  private static void assertRefused(String script, String expected) {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = SimulatedPostgres.on(Simulated.machine("db")).sql(script);
          String why = assertThrows(IllegalStateException.class, db::start).getMessage();
          assertTrue(why.contains(expected), why);
        });
  }
}
