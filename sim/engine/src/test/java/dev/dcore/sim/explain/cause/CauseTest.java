package dev.dcore.sim.explain.cause;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Explanation.Row;
import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the choice of clues and rows on spans that are written by hand.
final class CauseTest {
  private static final String READ = "select o.address from owners o where o.id=$1";
  private static final String WRITE = "update owners set address=$1 where id=$2";

  private long nanos;
  private int threads;
  private final Spans spans = new Spans(() -> nanos);

  CauseTest() {
    spans.keep();
  }

  /// A request that a thread of `app` handles with its own database session.
  private final class Request {
    final Span client;
    final Caller caller;
    final Span handler;
    final SessionSpans session;

    Request(String text) {
      client =
          spans.start(Kind.REQUEST, new Caller(new Lane("main", "t", ++threads), null, null), text);
      client.describe(text, Words.in(text).toList());
      Lane worker = new Lane("app", "worker", ++threads);
      handler = spans.start(Kind.HANDLER, new Caller(worker, client, null), text);
      caller = new Caller(worker, handler, "App.java:7");
      session = new SessionSpans(spans, new Lane("db", "app #" + threads, 0), () -> caller);
    }

    Request reads(String address) {
      session.onStatement(READ, List.of("2")).finish("SELECT 1", List.of(address), false);
      return this;
    }

    Request runs(String sql, String... arguments) {
      session.onStatement(sql, List.of(arguments)).finish("UPDATE 1", List.of(), false);
      return this;
    }

    void replies() {
      session.onClosed("the session ends");
      handler.finish("200", List.of(), false);
      client.finish("200", List.of(), false);
    }
  }

  private Cause cause(String failure, Span... blamed) {
    return Cause.of(failure, List.of(blamed), List.of(), spans.all());
  }

  private static String rows(Cause cause) {
    return cause.rows().stream().map(Row::text).collect(Collectors.joining("\n"));
  }

  /// Adds many unrelated requests, faults and preemptions, as a run has before it is shrunk.
  private void noise() {
    for (int i = 100; i < 200; i++) {
      nanos += 1_000_000_000;
      Request other = new Request("GET /vets/" + i);
      spans.start(Kind.PREEMPTION, other.caller, "is preempted inside a library").finish();
      spans.start(Kind.FAULT, Caller.on("app"), "app is slow").finishAfter(0);
      other.replies();
    }
    nanos += 1_000_000_000;
  }

  private Request overtakenVisit() {
    Request visit = new Request("POST /visit").reads("'Old St.'");
    new Request("POST /edit").runs(WRITE, "'New St.'", "2").replies();
    return visit;
  }

  @Test
  void aStaleWriteComesFirstInALongRunThatIsNotShrunk() {
    noise();
    overtakenVisit().reads("'New St.'").runs(WRITE, "'Old St.'", "2").replies();
    noise();

    Cause cause = cause("the audit fails");

    String clue = cause.clues().getFirst().text();
    assertTrue(
        clue.matches("stale write: POST /visit .* POST /edit .*address='Old St.' \\(App.java:7\\)"),
        clue);
    assertTrue(rows(cause).startsWith("sends POST /visit\n"), rows(cause));
    assertTrue(cause.rows().size() < 12 && !rows(cause).contains("preempted"), rows(cause));
  }

  @Test
  void aWriteThatCannotLoseTheOtherIsNotStale() {
    overtakenVisit()
        .runs("update owners set address=address || $1 where id=$2", "'b'", "2")
        .replies();
    overtakenVisit().runs("update owners set city=$1 where id=$2", "'Rome'", "2").replies();
    overtakenVisit().runs(WRITE, "'Old St.'", "3").replies();
    overtakenVisit().reads("'New St.'").runs(WRITE, "'New St. b'", "2").replies();
    overtakenVisit().runs("BEGIN").runs(WRITE, "'Old St.'", "2").replies();

    assertEquals(List.of(), cause("the audit fails").clues());
  }

  @Test
  void theMessageOrTheBlamedCallsSelectTheRequests() {
    Request blamed = new Request("POST /blamed");
    blamed.replies();
    noise();

    assertTrue(rows(cause("vet 150 is wrong")).startsWith("sends GET /vets/150"));
    String steered = rows(cause("vet 150 is wrong", blamed.client));
    assertTrue(steered.startsWith("sends POST /blamed"), steered);
    assertFalse(steered.contains("150"), steered);
  }

  @Test
  void theOvertakerIsTheThreadNearestToThePreemptedLine() {
    Span preemption = spans.start(Kind.PREEMPTION, thread("buyer", "Till.java:40"), "is preempted");
    spans.start(Kind.STEPS, thread("metrics", null), "runs Meter.java:40, 41").finish();
    spans.start(Kind.STEPS, thread("cleaner", null), "runs Till.java:90").finish();
    spans.start(Kind.STEPS, thread("rival", null), "runs Till.java:7, 39").finish();
    preemption.finish();

    String clue = cause("sold twice").clues().getFirst().text();

    assertTrue(
        clue.endsWith("\"rival\" runs Till.java:7, 39 (the nearest of 3 threads that run)"), clue);
  }

  private Caller thread(String name, @Nullable String line) {
    return new Caller(new Lane("app", name, ++threads), null, line);
  }

  @Test
  void theRequestByWhichASuccessorTakesOverIsShown() {
    spans.start(Kind.FAULT, Caller.on("east"), "east is paused").finishAfter(20_000_000_000L);
    Caller west = new Caller(new Lane("west", "elector", ++threads), null, "Elector.java:9");
    for (int second = 0; second < 15; second++) {
      nanos += 1_000_000_000;
      String answer = second < 10 ? "busy" : "granted";
      spans.start(Kind.REQUEST, west, "POST /lease").finish(answer, List.of(), false);
    }
    nanos += 10_000_000_000L;
    noise();

    String rows = rows(cause("vet 150 has two leaders"));

    assertTrue(rows.contains("POST /lease -> granted"), rows);
  }

  @Test
  void pollsFoldIntoOneRow() {
    for (int i = 0; i < 50; i++) {
      new Request("GET /ready").replies();
    }
    spans.start(Kind.DEATH, Caller.on("main"), "the failure itself").finish();

    assertEquals(List.of(50), cause("never ready").rows().stream().map(Row::times).toList());
  }

  @Test
  void aPollWithItsOwnRowIsCountedOnce() {
    List<Span> polls = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      Request poll = new Request("GET /ready");
      poll.replies();
      polls.add(poll.client);
    }

    Cause cause = cause("never ready", polls.getFirst(), polls.get(20));

    assertEquals(List.of(20, 30), cause.rows().stream().map(Row::times).toList());
  }

  @Test
  void aLaterRoundOfTheTestIsLeftOutIfTheMessageNamesAnother() {
    noise();

    assertEquals(
        List.of("sends GET /vets/150 -> 200"),
        rows(cause("vet 150 is wrong")).lines().filter(row -> row.startsWith("sends")).toList());
  }

  @Test
  void aRequestShowsRowCountsAndWarningsButNotALibrarysRoutineLogs() {
    Request visit = new Request("POST /visit").reads("0");
    Caller library = new Caller(visit.caller.lane(), visit.handler, null);
    spans.start(Kind.OUTPUT, library, "12:00 INFO the servlet starts").finish();
    spans.start(Kind.OUTPUT, library, "12:00 WARN no INFO header").finish();
    spans.start(Kind.OUTPUT, visit.caller, "12:00 INFO booked").finish();
    visit.replies();

    assertEquals(
        """
        sends POST /visit
        runs select o.address from owners o where o.id=2 -> 1 row, returning (0)
        prints: 12:00 WARN no INFO header
        prints: 12:00 INFO booked
        replies 200""",
        rows(cause("the audit fails")));
  }
}
