package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.wire.Golden;
import dev.dcore.kernel.wire.TopicSamples;
import org.junit.jupiter.api.Test;

/// Pins the encoding of topic messages, because logs and stored state must stay readable forever.
class TopicBytesTest {
  @Test
  void everyMessageHasASampleWhoseBytesArePinned() throws Exception {
    Golden.check(
        "topic-command-", TopicMessages.COMMANDS, TopicSamples.commands(), TopicCommand.class);
    Golden.check(
        "topic-question-", TopicMessages.QUESTIONS, TopicSamples.questions(), TopicQuestion.class);
    Golden.check("topic-answer-", TopicMessages.ANSWERS, TopicSamples.answers(), TopicAnswer.class);
  }
}
