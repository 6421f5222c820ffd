package dev.dcore.checks.guides;

import dev.dcore.node.NodeBuilder;

/// A pattern of the manual, for the length of one run. Its fields are the model, which no fault
/// touches. Simulated threads run one at a time, so they need no lock.
interface Guide {
  @FunctionalInterface
  interface Action {
    void run() throws Exception;
  }

  /// @param round uses the pattern once. It may fail under faults, and must succeed without them
  /// @param verify throws [Unmet] until this reader sees what the model expects. No round runs
  ///   meanwhile
  record Program(Action round, Action verify) {}

  /// An expectation that does not hold yet.
  final class Unmet extends Exception {
    private static final long serialVersionUID = 1;

    Unmet(String text) {
      super(text, null, false, false);
    }

    static void unless(boolean holds, String text) throws Unmet {
      if (!holds) {
        throw new Unmet(text);
      }
    }
  }

  /// What a program does when its process has started. It is repeated if it fails.
  Program start(Reader reader) throws Exception;

  /// Adds what the page passes to the builder of every member.
  default void configure(NodeBuilder builder) {}

  default boolean runsOnClients() {
    return true;
  }
}
