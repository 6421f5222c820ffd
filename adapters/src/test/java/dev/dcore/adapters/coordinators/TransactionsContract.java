package dev.dcore.adapters.coordinators;

import static dev.dcore.adapters.coordinators.Connection.answeredOrRefused;
import static dev.dcore.adapters.coordinators.Connection.bytes;
import static dev.dcore.adapters.coordinators.Connection.refusal;
import static dev.dcore.adapters.coordinators.Connection.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvAnswer.Decided;
import dev.dcore.kernel.store.KvAnswer.Deleted;
import dev.dcore.kernel.store.KvAnswer.Found;
import dev.dcore.kernel.store.KvAnswer.Stored;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvCompare.Relation;
import dev.dcore.kernel.store.KvCompare.Target;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The contract for comparisons and transactions that every store must meet.
interface TransactionsContract extends Connected {

  @Test
  default void numbersOfAKeyAreCompared() throws Exception {
    store().put("a", "1");
    store().put("a", "2");
    KvItem item = store().item("a").orElseThrow();

    assertNumbers("a", Target.VERSION, item.version());
    assertNumbers("a", Target.CREATE_REVISION, item.createRevision());
    assertNumbers("a", Target.REVISION, item.revision());
  }

  @Test
  default void numbersOfAMissingKeyAreZero() throws Exception {
    assertNumbers("a", Target.VERSION, 0);
    assertNumbers("a", Target.CREATE_REVISION, 0);
    assertNumbers("a", Target.REVISION, 0);
  }

  @Test
  default void valuesAreComparedAsUnsignedBytes() throws Exception {
    store().put("a", "m\u0080");

    for (String value : List.of("", "m", "m\u007f", "m\u0080", "m\u0080\0", "m\u0081", "\u00ff")) {
      assertRelations("m\u0080".compareTo(value), "a", Target.VALUE, 0, value);
    }
  }

  @Test
  default void noComparisonOfAMissingValueHolds() throws Exception {
    for (Relation relation : Relation.values()) {
      assertFalse(
          store().holds(new KvCompare(store().key("a"), Target.VALUE, relation, 0, bytes("1"))),
          relation.name());
    }
  }

  private void assertNumbers(String name, Target target, long stored) throws ExecutionException {
    for (long number = Math.max(0, stored - 1); number <= stored + 1; number++) {
      assertRelations(Long.compare(stored, number), name, target, number, "");
    }
  }

  private void assertRelations(int order, String name, Target target, long number, String value)
      throws ExecutionException {
    Map<Relation, Boolean> expected =
        Map.of(
            Relation.EQUAL,
            order == 0,
            Relation.NOT_EQUAL,
            order != 0,
            Relation.LESS,
            order < 0,
            Relation.GREATER,
            order > 0);
    for (Relation relation : Relation.values()) {
      KvCompare compare = new KvCompare(store().key(name), target, relation, number, bytes(value));
      assertEquals(
          expected.get(relation),
          store().holds(compare),
          target + " " + relation + " " + number + value);
    }
  }

  @Test
  default void aComparisonDetectsARecreatedKey() throws Exception {
    Stored old = store().put("a", "1");
    store().delete("a");
    store().put("a", "1");

    assertFalse(store().holds(KvCompare.revisionIs(store().key("a"), old.revision())));
    assertFalse(
        store()
            .holds(
                new KvCompare(
                    store().key("a"),
                    Target.CREATE_REVISION,
                    Relation.EQUAL,
                    old.revision(),
                    bytes(""))));
  }

  @Test
  default void aTransactionWhoseComparisonsHoldTakesTheFirstBranch() throws Exception {
    Decided decided =
        store()
            .decide(
                List.of(KvCompare.absent(store().key("a")), KvCompare.absent(store().key("b"))),
                List.of(store().putting("a", "then")),
                List.of(store().putting("a", "otherwise")));

    assertTrue(decided.succeeded());
    assertEquals(Optional.of("then"), store().value("a"));
  }

  @Test
  default void aTransactionOfWhichOneComparisonFailsTakesTheOtherBranch() throws Exception {
    store().put("b", "1");

    Decided decided =
        store()
            .decide(
                List.of(KvCompare.absent(store().key("a")), KvCompare.absent(store().key("b"))),
                List.of(store().putting("a", "then")),
                List.of(store().putting("a", "otherwise")));

    assertFalse(decided.succeeded());
    assertEquals(Optional.of("otherwise"), store().value("a"));
  }

  @Test
  default void eachStepOfATransactionIsAnswered() throws Exception {
    store().put("b", "1");
    store().putAll("c1", "c2");

    Decided decided =
        store()
            .decide(
                List.of(),
                List.of(
                    store().putting("a", "1"),
                    store().putting("b", "2"),
                    new KvOp.Delete(store().range("c")),
                    KvOp.Delete.of(store().key("d"))),
                List.of());

    long revision = decided.revision();
    assertEquals(
        List.of(
            new Stored(revision, 1),
            new Stored(revision, 2),
            new Deleted(revision, 2),
            new Deleted(revision, 0)),
        decided.answers());
  }

  @Test
  default void allWritesOfATransactionHaveOneRevision() throws Exception {
    Decided decided =
        store()
            .decide(
                List.of(),
                List.of(store().putting("a", "1"), store().putting("b", "1")),
                List.of());

    assertEquals(decided.revision(), store().item("a").orElseThrow().revision());
    assertEquals(decided.revision(), store().item("b").orElseThrow().revision());
  }

  @Test
  default void aTransactionOfWhichAStepFailsChangesNothing() throws Exception {
    long noLease = 987_654_321;
    KvAnswer answer =
        store()
            .execute(
                new KvMutation.Txn(
                    List.of(),
                    List.of(
                        store().putting("a", "1"),
                        new KvOp.Put(store().key("b"), bytes("1"), noLease)),
                    List.of()));

    assertInstanceOf(KvAnswer.Failed.class, answer);
    assertEquals(List.of(), store().names(store().range("")));
  }

  @Test
  default void aTransactionThatPutsAKeyTwiceIsRefusedOrLeavesTheLastValue() throws Throwable {
    answeredOrRefused(
        store()
            .store()
            .execute(
                new KvMutation.Txn(
                    List.of(),
                    List.of(store().putting("a", "1"), store().putting("a", "2")),
                    List.of())),
        _ -> assertEquals(Optional.of("2"), store().value("a")));
  }

  @Test
  default void aTransactionReadsSeveralKeysAtOnce() throws Exception {
    store().putAll("a", "b1", "b2");

    Decided decided =
        store()
            .decide(
                List.of(),
                List.of(
                    new KvOp.Get(store().key("a")),
                    new KvOp.Get(store().key("c")),
                    new KvOp.Scan(store().range("b"), 10, true)),
                List.of());

    assertEquals(
        List.of(List.of("a"), List.of(), List.of("b2", "b1")),
        decided.answers().stream().map(step -> store().names(Connection.found(step))).toList());
  }

  @Test
  default void aBranchThatWritesAlsoReadsWhereThatIsDeclared() throws Exception {
    KvMutation both =
        new KvMutation.Txn(
            List.of(),
            List.of(store().putting("a", "1"), new KvOp.Get(store().key("a"))),
            List.of());

    if (store().store().guarantees().readsInWrites()) {
      Decided decided = store().execute(Decided.class, both);
      assertEquals(List.of("a"), store().names(Connection.found(decided.answers().getLast())));
    } else {
      refusal(store().store().execute(both));
      assertEquals(Optional.empty(), store().item("a"));
    }
  }

  @Test
  default void aTransactionHasAsManyStepsAsDeclared() throws Exception {
    int most = store().store().guarantees().transactionStepsMax();
    Decided decided = store().execute(Decided.class, steps(most, most, most));

    assertEquals(most, decided.answers().size());
    assertEquals(Math.min(1_000, most), store().names(store().range("then")).size());
  }

  @Test
  default void oneStepMoreThanDeclaredIsRefused() throws Exception {
    int most = store().store().guarantees().transactionStepsMax();

    var tooMany = store().store().execute(steps(most + 1, 1, 1));
    refusal(tooMany);
    assertEquals(ErrorCode.LIMIT_EXCEEDED, ErrorCode.of(tooMany.exceptionNow()));
    refusal(store().store().execute(steps(1, most + 1, 1)));
    refusal(store().store().execute(steps(1, 1, most + 1)));
    assertEquals(List.of(), store().names(store().range("")));
  }

  private KvMutation steps(int compares, int then, int otherwise) {
    return new KvMutation.Txn(
        IntStream.range(0, compares).mapToObj(i -> KvCompare.absent(store().key("c" + i))).toList(),
        IntStream.range(0, then).<KvOp>mapToObj(i -> store().putting("then" + i, "")).toList(),
        IntStream.range(0, otherwise)
            .<KvOp>mapToObj(i -> store().putting("else" + i, ""))
            .toList());
  }

  @Test
  default void aKeyIsCreatedOnce() throws Exception {
    KvMutation first = KvMutation.Txn.create(store().key("a"), bytes("1"));
    KvMutation second = KvMutation.Txn.create(store().key("a"), bytes("2"));

    assertTrue(store().execute(Decided.class, first).succeeded());
    Decided decided = other().execute(Decided.class, second);
    assertFalse(decided.succeeded());
    Found found = Connection.found(decided.answers().getFirst());
    assertEquals("1", text(found.items().getFirst().value()));
  }

  @Test
  default void concurrentTransactionsLoseNoUpdate() throws Exception {
    int each = 10;
    store().put("a", "0");
    Parallel.run(
        4,
        thread -> {
          Connection mine = thread % 2 == 0 ? store() : other();
          for (int done = 0; done < each; ) {
            KvItem item = mine.item("a").orElseThrow();
            String next = String.valueOf(Integer.parseInt(text(item.value())) + 1);
            KvCompare unchanged = KvCompare.revisionIs(item.key(), item.revision());
            boolean won =
                mine.decide(List.of(unchanged), List.of(mine.putting("a", next)), List.of())
                    .succeeded();
            done += won ? 1 : 0;
          }
        });

    assertEquals(Optional.of(String.valueOf(4 * each)), store().value("a"));
  }

  @Test
  default void answersToManyClientsAreLinearizable() throws Exception {
    List<Operation<Input, Output>> history = Collections.synchronizedList(new ArrayList<>());
    Parallel.run(
        6,
        client -> {
          Connection mine = client % 2 == 0 ? store() : other();
          history.addAll(new RecordingClient(client, mine).run(200));
        });

    RecordingClient.assertLinearizable(history);
  }
}
