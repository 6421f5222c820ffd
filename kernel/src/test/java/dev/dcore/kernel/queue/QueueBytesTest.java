package dev.dcore.kernel.queue;

import dev.dcore.kernel.wire.Golden;
import dev.dcore.kernel.wire.QueueSamples;
import org.junit.jupiter.api.Test;

/// What is in a log and in a state is read for ever.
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
  }
}
