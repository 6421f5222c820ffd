package dev.dcore.sim.machines;

import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the call from a test into the code under test that a thread is executing. The test is its
/// class, with the enclosing, anonymous and inherited ones. The rest of the user's own code is
/// under test.
final class TestCalls {
  /// One call, from its start until it returns to the test. Its callbacks belong to it.
  ///
  /// @param callers the test's lines that lead to it, after the method that they call
  record Call(List<String> callers) {
    /// Code that a pool, a scheduler or a thread of its own runs.
    static final Call BACKGROUND = new Call(List.of());
  }

  private final Incarnation process;
  private final Class<?> test;
  private final List<String> testClasses = new ArrayList<>();

  TestCalls(Incarnation process, Class<?> test) {
    this.process = process;
    this.test = test;
    for (Class<?> type = test; type != null; type = type.getSuperclass()) {
      testClasses.add(type.getName());
    }
  }

  /// Returns nothing for a thread that runs only the test's code, or libraries.
  Optional<Call> of(SimThread thread) {
    return of(thread.stack(), thread.equals(thread.carrier.testThread));
  }

  /// @param isOfTestThread whether the outermost frames may be those of extensions and runners
  Optional<Call> of(StackTraceElement[] stack, boolean isOfTestThread) {
    List<StackTraceElement> frames = new ArrayList<>(OwnFrames.in(stack, process, test));
    while (isOfTestThread && !frames.isEmpty() && !isOfTest(frames.getLast())) {
      frames.removeLast();
    }
    List<StackTraceElement> call = frames.stream().dropWhile(this::isOfTest).toList();
    List<String> callers = new ArrayList<>();
    for (int i = 1; i < call.size(); i++) {
      if (isOfTest(call.get(i))) {
        callers.add(call.get(i - 1).getMethodName() + " from " + Stacks.lineOf(call.get(i)));
      }
    }
    return call.isEmpty() ? Optional.empty() : Optional.of(new Call(callers));
  }

  boolean isUnderTest(StackTraceElement frame) {
    return of(new StackTraceElement[] {frame}, false).isPresent();
  }

  private boolean isOfTest(StackTraceElement frame) {
    String type = frame.getClassName().replaceFirst("(\\$[a-z].*)?\\$\\d.*", "");
    return testClasses.stream().anyMatch(each -> each.equals(type) || each.startsWith(type + "$"));
  }
}
