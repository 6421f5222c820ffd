package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.campaign.suite.Suite;
import dev.dcore.sim.threads.Carrier;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestDescriptor;

/// Keeps one [Suite] for all executions of a JUnit session. Surefire discovers all classes first,
/// but may then execute each by itself, and they must share the budget and the summary.
final class SuiteSession implements AutoCloseable {
  /// The innermost is the first. A test may launch JUnit itself.
  private static final Deque<SuiteSession> OPEN = new ConcurrentLinkedDeque<>();

  /// What has been discovered before the first execution. The build's filters prune these trees.
  private final List<TestDescriptor> trees = new ArrayList<>();

  private @Nullable Suite suite;

  private SuiteSession() {}

  /// Returns null inside a seed, which has a session of JUnit too.
  static @Nullable SuiteSession open() {
    if (Carrier.current() != null) {
      return null;
    }
    SuiteSession session = new SuiteSession();
    OPEN.push(session);
    return session;
  }

  static void onDiscovered(TestDescriptor tree) {
    SuiteSession session = OPEN.peek();
    if (session != null && session.suite == null) {
      session.trees.add(tree);
    }
  }

  /// Executes a tree with the session's suite, or with its own if the launcher has no listeners.
  static void execute(TestDescriptor tree, Consumer<Suite> execution) {
    SuiteSession open = OPEN.peek();
    if (open != null) {
      execution.accept(open.suite(tree));
      return;
    }
    try (SuiteSession own = new SuiteSession()) {
      execution.accept(own.suite(tree));
    }
  }

  private Suite suite(TestDescriptor tree) {
    if (suite == null) {
      trees.add(tree);
      long methods =
          trees.stream()
              .flatMap(each -> each.getDescendants().stream())
              .filter(TestNode::hasMethodSource)
              .map(TestDescriptor::getSource)
              .distinct()
              .count();
      trees.clear();
      suite = new Suite(System.getProperties(), methods);
    }
    return suite;
  }

  /// @throws AssertionError if the suite could simulate nothing
  @Override
  public void close() {
    OPEN.remove(this);
    if (suite != null) {
      suite.close();
      suite.requireSimulation();
    }
  }
}
