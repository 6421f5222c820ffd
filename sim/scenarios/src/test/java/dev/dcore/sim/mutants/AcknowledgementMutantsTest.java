package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants that let a subscriber's transaction take effect twice.
class AcknowledgementMutantsTest extends ScenarioMutantsTest {
  private static final String STATE =
      "kernel/src/main/java/dev/dcore/kernel/internal/store/topic/TopicState.java";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "acknowledges-a-message-twice",
              STATE,
              "boolean unhandled = before.next() <= ack.number() && ack.number() < topic.next();",
              "boolean unhandled = ack.number() < topic.next();",
              1),
          new Mutant(
              "acknowledgement-saves-no-progress",
              STATE,
              "write(ack.topic(), before.withNext(ack.number() + 1));",
              "write(ack.topic(), before.withNext(ack.number()));",
              1));

  AcknowledgementMutantsTest() {
    super(MUTANTS, AcknowledgedTopicRun.class);
  }
}
