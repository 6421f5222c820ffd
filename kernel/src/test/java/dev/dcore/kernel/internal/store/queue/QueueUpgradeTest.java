package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What version 6 of the store's commands changes for queues.
class QueueUpgradeTest {
  private static final QueueCommand.Take TAKE = new QueueCommand.Take("q", 1, 1_000_000_000);
  private static final String LARGE = "x".repeat(QueueState.LARGE_BODY_BYTES);

  private final Jobs jobs = new Jobs();

  @Test
  void theAcknowledgementInATakeAndItsAnswerArePinned() {
    byte[] answer =
        QueueMessages.ANSWERS.encode(new QueueAnswer.Taken(1, List.of(), 2, true, false));

    assertEquals(
        "020a01711001188094ebdc03200328043001", HexFormat.of().formatHex(take(3, 4, true)));
    assertEquals("02080118022001", HexFormat.of().formatHex(answer));
  }

  private static byte[] take(long ackNumber, long ackTaken, boolean needsAudit) {
    return QueueMessages.COMMANDS.encode(
        new QueueCommand.Take("q", 1, TAKE.nanos(), ackNumber, ackTaken, needsAudit, false));
  }

  private static QueueAnswer.Taken taken(byte[] answer) throws Exception {
    return (QueueAnswer.Taken) QueueMessages.ANSWERS.decode(answer);
  }

  /// The first job is due again, so the take would get it if it came before the acknowledgement.
  @ParameterizedTest
  @CsvSource({"5, 0, false", "6, 0, true", "6, 1, false"})
  void aTakeAcknowledgesFirstIfTheVersionAndTheReceiptAllowIt(int version, int wrong, boolean acks)
      throws Exception {
    jobs.allow(version);
    long first = jobs.put(1, "a", 5);
    long receipt = jobs.take(1, 1, 1).getFirst().taken() + wrong;
    long second = jobs.put(3, "b", 5);

    byte[] command = take(first, receipt, false);
    var answer = taken(jobs.execute(4, command).result());

    assertEquals(version == 6, answer.combines());
    assertEquals(acks ? second : first, answer.jobs().getFirst().number());
  }

  @ParameterizedTest
  @CsvSource({"7, true, false", "8, true, true", "8, false, false"})
  void aJobKeepsItsPlaceIfTheVersionAllowsIt(int version, boolean asked, boolean keepsPlace)
      throws Exception {
    jobs.allow(version);
    long first = jobs.put(1, "a", 1);
    long second = jobs.put(1, "b", 1);
    long receipt = jobs.take(2, 1, 10).getFirst().taken();

    assertEquals(1, jobs.changed(3, new QueueCommand.GiveBack("q", first, receipt, 0, asked)));

    assertEquals(keepsPlace ? first : second, jobs.take(4, 1, 10).getFirst().number());
    assertEquals(version == 8, taken(jobs.execute(5, take(0, 0, false)).result()).keepsPlaces());
  }

  @Test
  void aBatchNeedsItsVersionAndRoomForAllItsJobs() throws Exception {
    assertEquals(ErrorCode.UNSUPPORTED, jobs.refusalAt(7, batch(2, 1, 5, "")).code());
    assertTrue(jobs.refusalAt(8, batch(1_000, 1, 5, "ann")).isEmpty());
    assertEquals(ErrorCode.LIMIT_EXCEEDED, jobs.refusalAt(8, batch(1_001, 1, 5, "")).code());
    assertEquals(ErrorCode.LIMIT_EXCEEDED, jobs.refusalAt(8, batch(2, 200_000, 5, "")).code());
    assertEquals(ErrorCode.INVALID_ARGUMENT, jobs.refusalAt(8, batch(2, 1, 0, "")).code());
    assertEquals(ErrorCode.INVALID_ARGUMENT, jobs.refusalAt(8, batch(2, 1, 5, "a\tb")).code());
    assertEquals("", jobs.refusal(batch(2, 1, 5, ""), 100_000));
    assertTrue(jobs.refusal(batch(1_000, 1, 5, ""), 100_000).contains("no room"));
  }

  private static QueueCommand batch(int count, int bytes, int attempts, String key) {
    return new QueueCommand.PutAll(
        "q", Collections.nCopies(count, new byte[bytes]), 0, attempts, key);
  }

  /// An older agent passes a client's command on unchanged.
  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aClientsTakeAcknowledgesOnlyIfItsAgentAuditsThat(boolean audits) throws Exception {
    jobs.allow(6);
    long _ = jobs.put(1, "a", 5);
    QueuedJob job = jobs.take(1, 1, 1).getFirst();
    byte[] sent = take(job.number(), job.taken(), true);

    byte[] answer = jobs.execute(1, audits ? QueueMessages.audited(sent) : sent).result();

    assertEquals(audits, taken(answer).combines());
    assertEquals(!audits, jobs.ack(1, job));
  }

  @Test
  void aMalformedAcknowledgementLeavesAPlainTake() throws Exception {
    jobs.allow(6);
    long _ = jobs.put(1, "a", 5);

    byte[] answer = jobs.execute(1, HexFormat.of().parseHex("020a017110011801220178")).result();

    assertEquals(1, taken(answer).jobs().size());
  }

  @Test
  void aLargeBodyIsRewrittenOnlyBeforeTheUpgrade() throws Exception {
    jobs.allow(5);
    long _ = jobs.put(1, LARGE, 5);
    byte[] take = QueueMessages.COMMANDS.encode(TAKE);
    assertTrue(valueBytes(jobs.execute(1, take)) > LARGE.length());

    jobs.allow(6);

    assertTrue(valueBytes(jobs.execute(3, take)) < 32);
    QueuedJob job = jobs.take(5, 1, 1).getFirst();
    assertEquals(List.of(3, LARGE.length()), List.of(job.attempts(), job.body().length));
  }

  @Test
  void clearingALargeJobErasesItsProgress() throws Exception {
    jobs.allow(6);
    long _ = jobs.put(1, LARGE, 5);
    QueuedJob job = jobs.take(1, 1, 1).getFirst();

    byte[] clear = QueueMessages.COMMANDS.encode(new QueueCommand.Clear("q", Long.MAX_VALUE));

    assertEquals(
        3, jobs.execute(1, clear).written().stream().filter(each -> each.tombstone()).count());
    assertFalse(jobs.ack(1, job));
  }

  private static int valueBytes(Applied.Executed executed) {
    return executed.written().stream().mapToInt(each -> each.value().length).sum();
  }
}
