package dev.dcore.sim.mutants;

import java.util.List;

/// Bugs in reliable delivery, as one-line mutations of our code.
final class DeliveryMutants {
  private static final String OUTBOX =
      "kernel/src/main/java/dev/dcore/kernel/internal/protocols/channels/Outbox.java";
  private static final String KEYS =
      "kernel/src/main/java/dev/dcore/kernel/internal/protocols/channels/OutboxKeys.java";
  private static final String INBOX =
      "kernel/src/main/java/dev/dcore/kernel/internal/protocols/channels/Inbox.java";

  static final List<Mutant> ALL =
      List.of(
          new Mutant(
              "numbers-begin-anew-after-a-crash",
              KEYS,
              "edits.add(new Edit(LAST, Bytes.ofLong(last)));",
              "edits.addAll(List.of());",
              3),
          new Mutant(
              "later-messages-are-sent-first",
              OUTBOX,
              "for (Batch batch : route.waiting.values()) {",
              "for (Batch batch : route.waiting.descendingMap().values()) {",
              6),
          new Mutant(
              "what-was-sent-is-deleted",
              OUTBOX,
              "long handled = receipt.handled();",
              "long handled = Math.max(receipt.handled(), route.sent);",
              1),
          new Mutant(
              "what-was-saved-with-a-handled-message-is-deleted",
              OUTBOX,
              "if (batch.next > batch.last) {",
              "if (batch.next > batch.key) {",
              1),
          new Mutant(
              "a-dead-letter-that-was-handled-is-sent-as-another-message",
              OUTBOX,
              "unsure ? number : 0,",
              "0,",
              13),
          new Mutant(
              "what-was-handled-is-not-saved",
              INBOX,
              "edits.add(new Edit(route.key, progress));",
              "route.handled = through;",
              2),
          new Mutant(
              "the-end-of-what-was-handled-is-not-saved",
              INBOX,
              "if (handled.through() <= route.handled && handled.edits().isEmpty()) {",
              "if (handled.ended()) {",
              1));

  private DeliveryMutants() {}
}
