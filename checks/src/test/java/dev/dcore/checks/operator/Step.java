package dev.dcore.checks.operator;

import java.util.List;
import java.util.Locale;

/// One action of the operator, such as `stop s1 s2`.
record Step(Verb verb, List<String> words) {
  enum Verb {
    /// Starts a new [Machine] with an empty disk.
    ADD,
    /// Starts the named machines again.
    START,
    /// Stops the named machines gracefully, all at once.
    STOP,
    CRASH,
    /// Deletes the named machines with their disks.
    DELETE,
    /// Marks the named servers as lasting, from their next start.
    MARK,
    /// Partitions the named machines from all others.
    CUT,
    HEAL,
    /// Lets that many seconds pass.
    WAIT,
    /// Waits until every running member is ready, and looks for all that was acknowledged.
    CHECK,
    /// Cuts off the named zone until a write has succeeded without it.
    OUTAGE,
    /// Lets the survivors take over, unless the store still works.
    TAKE_OVER,
    BACKUP,
    /// Restores the last backup, as the manual describes it.
    RESTORE
  }

  Step {
    words = List.copyOf(words);
  }

  static Step of(Verb verb, String... words) {
    return new Step(verb, List.of(words));
  }

  static Step parse(String text) {
    List<String> words = List.of(text.strip().split(" +"));
    String verb = words.getFirst().toUpperCase(Locale.ROOT).replace('-', '_');
    return new Step(Verb.valueOf(verb), words.subList(1, words.size()));
  }

  int seconds() {
    return Integer.parseInt(words.getFirst());
  }

  Machine machine() {
    return Machine.parse(words);
  }

  /// Returns whether the words are the names of machines.
  boolean namesMachines() {
    return switch (verb) {
      case START, STOP, CRASH, DELETE, MARK, CUT -> true;
      case ADD, HEAL, WAIT, CHECK, OUTAGE, TAKE_OVER, BACKUP, RESTORE -> false;
    };
  }

  @Override
  public String toString() {
    String word = verb.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return (word + " " + String.join(" ", words)).strip();
  }
}
