package dev.dcore.kernel.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.wire.Golden;
import dev.dcore.kernel.wire.QueueSamples;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Pins the encoding, because logs and stored state must stay readable forever.
class QueueBytesTest {
  @Test
  void everyMessageHasASampleWhoseBytesArePinned() throws Exception {
    Golden.check(
        "queue-command-", QueueMessages.COMMANDS, QueueSamples.commands(), QueueCommand.class);
    Golden.check(
        "queue-command-",
        QueueMessages.CANCELLATIONS,
        QueueSamples.cancellations(),
        QueueCancellation.class);
    Golden.check(
        "queue-question-", QueueMessages.QUESTIONS, QueueSamples.questions(), QueueQuestion.class);
    Golden.check("queue-answer-", QueueMessages.ANSWERS, QueueSamples.answers(), QueueAnswer.class);
    assertEquals(
        "060a0908ac021204676f6e65",
        HexFormat.of()
            .formatHex(
                QueueMessages.FAILURES.encode(
                    new JobFailures(List.of(new JobFailures.Failure(300, "gone"))))));
  }
}
