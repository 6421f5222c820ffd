package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.wire.Golden;
import dev.dcore.kernel.wire.QueueSamples;
import org.junit.jupiter.api.Test;

/// Pins the encoding, because logs and stored state must stay readable forever.
class QueueBytesTest {
  @Test
  void everyMessageHasASampleWhoseBytesArePinned() throws Exception {
    Golden.check(
        "queue-command-", QueueMessages.COMMANDS, QueueSamples.commands(), QueueCommand.class);
    Golden.check(
        "queue-question-", QueueMessages.QUESTIONS, QueueSamples.questions(), QueueQuestion.class);
    Golden.check("queue-answer-", QueueMessages.ANSWERS, QueueSamples.answers(), QueueAnswer.class);
    for (Class<?> each : QueueCommand.ByWorker.class.getPermittedSubclasses()) {
      assertTrue(
          QueueSamples.commands().values().stream().anyMatch(each::isInstance),
          each + " has a sample");
    }
  }
}
