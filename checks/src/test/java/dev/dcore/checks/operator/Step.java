package dev.dcore.checks.operator;

import java.util.List;
import java.util.Locale;

/// One action of the operator, such as `stop m1 m2`.
record Step(Verb verb, List<String> words) {
  enum Verb {
    /// Starts a new [Machine] with an empty disk.
    ADD,
    /// Starts the named machines again.
    START,
    /// Stops the named machines gracefully, all at once.
    STOP,
    CRASH,
    /// Deletes the named machines with their disks, as long as a majority of the voters' remains.
    DELETE,
    /// Deletes all stopped voters, although they are a majority.
    DESTROY,
    /// Marks the named machines as lasting from their next start, or removes that mark.
    MARK,
    /// Partitions the named machines from all others.
    CUT,
    HEAL,
    /// Lets that many seconds pass.
    WAIT,
    /// Lets the simulator's random faults strike the readers' machines for that many seconds.
    FAULTS,
    /// Waits until the named machines pass the readiness probe, as a rolling update does.
    READY,
    /// Requires that the store works and is complete wherever a majority of the voters is in reach.
    CHECK,
    /// Makes the named machines the voters, with one command.
    VOTERS,
    /// Writes off the deleted members.
    WRITE_OFF,
    /// Asks the named machine to take the store over, whether or not that is safe.
    TAKE_OVER,
    BACKUP,
    /// Stops the voters, restores the last backup and starts them, while the others keep running.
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

  @Override
  public String toString() {
    String word = verb.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return (word + " " + String.join(" ", words)).strip();
  }
}
