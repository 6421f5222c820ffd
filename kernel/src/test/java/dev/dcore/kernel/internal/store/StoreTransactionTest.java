package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.StoreTransaction.Step;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StoreLimits;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StoreTransactionTest {
  private static final byte[] KEY = Bytes.utf8("order");
  private static final byte[] ANY = {};
  private static final KvMutation.Txn CREATE =
      new KvMutation.Txn(
          List.of(KvCompare.absent(KEY)), List.of(new KvOp.Put(KEY, KEY)), List.of());

  private final ReplicatedState state =
      new ReplicatedState(
          new StateStore(new MemoryBytes()),
          GroupConfig.everyStore(new KvMachine(StoreLimits.DEFAULT), new TreeMap<>()),
          ReplicatedState.Config.DEFAULT);

  @Test
  void keysJobsAndMessagesAreWrittenAtOnePosition() throws Exception {
    transact(put("a"), publish("x"), put("b"), publish("y"));

    assertEquals(1, state.position());
    assertTrue(hasKey());
    assertEquals(List.of("x", "y"), messages());
    assertEquals(List.of("a", "b"), take().stream().map(job -> text(job.body())).toList());
  }

  @Test
  void jobsOfATransactionAndLaterOnesKeepTheirOrderAndShareNoNumber() throws Exception {
    transact(put("a"), put("b"), put("c"), put("d"));
    for (String body : List.of("e", "f")) {
      apply(Operation.Execute.once(put(body).command()));
    }

    List<QueuedJob> jobs = take();

    assertEquals(
        "abcdef", text(Bytes.joined(jobs.stream().map(QueuedJob::body).toArray(byte[][]::new))));
    assertEquals(6, jobs.stream().map(QueuedJob::number).distinct().count());
  }

  @Test
  void noStepRunsWhenAComparisonFails() throws Exception {
    transact();

    KvAnswer answer = KvMessages.ANSWERS.decode(transact(put("a"), publish("x")));

    assertFalse(((KvAnswer.Decided) answer).succeeded());
    assertEquals(List.of(), take());
    assertEquals(List.of(), messages());
  }

  @Test
  void nothingIsWrittenWhenTheJobToAcknowledgeIsLost() throws Exception {
    apply(Operation.Execute.once(put("held").command()));
    QueuedJob job = take().getFirst();

    assertEquals(0, transact(put("a"), publish("x"), ack(job.number(), job.taken() - 1)).length);

    assertFalse(hasKey());
    assertEquals(List.of(), take());
    assertEquals(List.of(), messages());
    assertNotEquals(0, transact(ack(job.number(), job.taken())).length);
    assertTrue(hasKey());
  }

  @Test
  void aTransactionNeedsUpgradedReplicasAndValidSteps() throws Exception {
    assertEquals(ErrorCode.UNSUPPORTED, refusal(put("a")).code());
    apply(new Operation.AllowVersion(3));

    assertEquals(Refusal.NONE, refusal(put("a"), publish("x")));
    String large = "x".repeat(QueueMachine.BODY_BYTES_MAX + 1);
    assertEquals(ErrorCode.LIMIT_EXCEEDED, refusal(put("a"), put(large)).code());
    assertEquals(ErrorCode.UNSUPPORTED, refusal(new Step(command(put("a")), ANY)).code());
    Step[] many =
        Collections.nCopies(StoreTransaction.STEPS_MAX + 1, put("a")).toArray(Step[]::new);
    assertEquals(ErrorCode.LIMIT_EXCEEDED, refusal(many).code());
  }

  @Test
  void aFullStoreRefusesJobsAndMessagesButAcceptsAcknowledgements() throws Exception {
    apply(new Operation.AllowVersion(3));
    apply(Operation.Execute.once(put("held").command()));
    QueuedJob job = take().getFirst();
    Step ack = ack(job.number(), job.taken());

    assertEquals(ErrorCode.STORE_FULL, refusalWhenFull(ack, put("a")).code());
    assertEquals(ErrorCode.STORE_FULL, refusalWhenFull(ack, publish("x")).code());
    assertEquals("", refusalWhenFull(ack).sentence());
  }

  private Refusal refusalWhenFull(Step... steps) {
    KvMutation.Txn noKeys = new KvMutation.Txn(List.of(), List.of(), List.of());
    byte[] command = KvMessages.TRANSACTIONS.encode(new StoreTransaction(noKeys, List.of(steps)));
    Abilities full = new Abilities(3, 1, List.of(".queue/2", ".topic/2"));
    return state.codedRefusal(Operation.Execute.once(command), 0, full);
  }

  private static Step put(String body) {
    return new Step(queue(new QueueCommand.Put("q", "", Bytes.utf8(body), 0, 1)), ANY);
  }

  private static Step ack(long number, long taken) {
    return new Step(
        queue(new QueueCommand.Ack("q", number, taken)),
        QueueMessages.ANSWERS.encode(new QueueAnswer.Changed(1)));
  }

  private static Step publish(String body) {
    TopicCommand publish = new TopicCommand.Publish("t", 1, List.of(Bytes.utf8(body)));
    return new Step(
        NamedMachines.request(TopicMachine.NAME, TopicMessages.COMMANDS.encode(publish)), ANY);
  }

  private static byte[] queue(QueueCommand command) {
    return NamedMachines.request(QueueMachine.NAME, QueueMessages.COMMANDS.encode(command));
  }

  private static byte[] command(Step... steps) {
    return KvMessages.TRANSACTIONS.encode(new StoreTransaction(CREATE, List.of(steps)));
  }

  private byte[] transact(Step... steps) throws Exception {
    return ((Applied.Executed) apply(Operation.Execute.once(command(steps)))).result();
  }

  private Applied apply(Operation operation) throws Exception {
    return state.apply(state.position() + 1, new ReplicatedEntry(0, operation).encode());
  }

  private Refusal refusal(Step... steps) {
    Abilities all = new Abilities(3, Long.MAX_VALUE, List.of(".queue/2", ".topic/2"));
    return state.codedRefusal(Operation.Execute.once(command(steps)), 0, all);
  }

  private boolean hasKey() {
    return !((KvAnswer.Found) KvMachine.query(new KvQuery.Get(KEY, 0), state.reader()))
        .items()
        .isEmpty();
  }

  private List<QueuedJob> take() throws Exception {
    Applied taken = apply(Operation.Execute.once(queue(new QueueCommand.Take("q", 10, 1_000))));
    return ((QueueAnswer.Taken) QueueMessages.ANSWERS.decode(((Applied.Executed) taken).result()))
        .jobs();
  }

  private List<String> messages() throws Exception {
    byte[] question = TopicMessages.QUESTIONS.encode(new TopicQuestion.Messages("t", 1));
    byte[] answer = state.query(NamedMachines.request(TopicMachine.NAME, question));
    return ((TopicAnswer.Messages) TopicMessages.ANSWERS.decode(answer))
        .batches().stream()
            .flatMap(batch -> batch.bodies().stream())
            .map(StoreTransactionTest::text)
            .toList();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
