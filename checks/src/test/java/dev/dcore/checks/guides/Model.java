package dev.dcore.checks.guides;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/// What one [Guide] knows of its run.
final class Model {
  private final Readers readers;
  private final Consumer<String> complain;
  private final List<Ledger> ledgers = new ArrayList<>();

  Model(Readers readers, Consumer<String> complain) {
    this.readers = readers;
    this.complain = complain;
  }

  /// Fails the run unless the condition holds.
  void expect(boolean holds, String otherwise) {
    if (!holds) {
      complain.accept(otherwise);
    }
  }

  /// @param what the name of one entry, such as `job`
  Ledger ledger(String what) {
    ledgers.add(new Ledger(this, what));
    return ledgers.getLast();
  }

  List<Ledger> ledgers() {
    return ledgers;
  }

  /// The programs that run now.
  List<Reader> running() {
    return readers.running();
  }

  List<Reader> members() {
    return running().stream().filter(Reader::isMember).toList();
  }

  /// Whether every program has once completed a round and seen the others' results. No machine
  /// stops before that.
  boolean isEstablished() {
    return readers.isEstablished();
  }

  /// Changes when the operator replaces the store with an earlier state.
  int era() {
    return readers.era();
  }

  Random random() {
    return readers.random();
  }

  /// Takes the time of a holder's or a handler's own work.
  void work() throws InterruptedException {
    readers.work();
  }
}
