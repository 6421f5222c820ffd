package dev.dcore.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.tracing.Waits;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Needs({"linux", "postgresql", "gcc", "libc6-dev"})
final class SessionStateTest {
  private static final String UPDATE = "update account set balance = 1 where id = ";

  @Test
  void aLockWaitFollowsItsHoldersUntilACrash() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Sql.ask(one, "select pg_advisory_lock_shared(7)");
          Sql.ask(Sql.connect(db), "begin; select pg_advisory_xact_lock_shared(7)");
          var _ = Sql.askLater(Sql.connect(db), "select pg_advisory_lock(7)");
          assertState(
              "for an advisory lock, blocked by \"main #1\", in: select pg_advisory_lock(7)");
          Sql.ask(one, "select pg_advisory_unlock_shared(7)");
          assertState("blocked by \"main #2\"");
          Simulated.machine("db").kill();
          assertEquals(List.of(), Waits.of(World.current()).ofSessions());
        });
  }

  @Test
  void aStatementCanWaitWhileItIsPrepared() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection holder = Sql.connect(db);
          Sql.ask(holder, "begin; lock entry");
          var described =
              new FutureTask<>(Sql.connect(db).prepareStatement("table entry")::getMetaData);
          Thread.ofPlatform().start(described);
          assertState("for a table lock, blocked by \"main #1\", in: table entry");
          Span waiter = lastStatements().getLast();
          Sql.ask(holder, "commit");
          described.get();
          assertEquals("prepared", waiter.result());
        });
  }

  @Test
  void anUntracedStatementHasItsArgumentsAndOnlyItsFirstRow() {
    Simulated.run(
        1,
        () -> {
          Connection one = Sql.connect(Sql.start());
          one.setAutoCommit(false);
          var update =
              one.prepareStatement(
                  "update account set balance = ? where id = any(?) returning id, balance");
          update.setInt(1, 70);
          update.setObject(2, new long[] {1, 2});
          update.execute();
          Span span = lastStatements().getFirst();
          assertEquals(List.of("70", "'{1,2}'"), span.arguments());
          assertEquals(List.of("1", "70"), span.returned());
          assertEquals("UPDATE 2", span.result());
          Simulated.machine("db").stop();
          String end = String.valueOf(Objects.requireNonNull(span.parent()).result());
          assertTrue(end.startsWith("rolled back, because the session ends with FATAL 57P01"), end);
        });
  }

  @Test
  void aDeadlockNamesItsCycle() {
    Simulated.run(
        1,
        () -> {
          SimulatedPostgres db = Sql.start();
          Connection one = Sql.connect(db);
          Connection two = Sql.connect(db);
          Sql.ask(one, "begin; " + UPDATE + 1);
          Sql.ask(two, "begin; " + UPDATE + 2);
          var victim = Sql.askLater(one, UPDATE + 2);
          assertState("for a row lock, blocked by \"main #2\"");
          Sql.ask(two, UPDATE + 1);
          assertEquals("40P01", victim.get());
          String error = String.valueOf(lastStatements().getFirst().result());
          assertTrue(error.matches(".*detected: #1 waits .* by #2. #2 waits .* by #1."), error);
        });
  }

  @Test
  void aStatementWhoseAutocommitFailsNamesTheDuplicateKey() {
    Simulated.run(
        1,
        () -> {
          Connection one = Sql.connect(Sql.start());
          Sql.ask(one, "alter table entry add unique (id) initially deferred");
          var insert = Sql.askLater(one, "insert into entry select 5 from account, pg_sleep(1)");
          assertState("is running: insert");
          Span span = lastStatements().getFirst();
          assertEquals("23505", insert.get());
          assertTrue(span.hasFailed());
          assertTrue(
              String.valueOf(span.result()).endsWith("Key (id)=(5) already exists."),
              span.result());
        });
  }

  private static List<Span> lastStatements() {
    return Waits.of(World.current()).ofSessions().stream()
        .map(each -> each.spans().getFirst())
        .toList();
  }

  private static void assertState(String expected) throws InterruptedException {
    Thread.sleep(100);
    String state = Waits.of(World.current()).ofSessions().toString();
    assertTrue(state.contains(expected), state);
  }
}
