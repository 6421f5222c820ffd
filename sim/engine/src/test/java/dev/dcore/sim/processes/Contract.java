package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// Test cases that run once on the real machine and once in a simulated process. Both runs must
/// produce the same results and exception types. Each public method of a subclass is one case.
abstract class Contract {
  /// Long enough for the other thread to block, and harmless if it has not.
  static final int MOMENT_MILLIS = 30;

  private final List<String> seen = new ArrayList<>();

  /// An empty directory.
  Path directory;

  interface Action {
    void run() throws Exception;
  }

  final void see(Callable<?> call) {
    note(resultOf(call));
  }

  private String resultOf(Callable<?> call) {
    try {
      Object value = call.call();
      return Arrays.deepToString(new Object[] {value}).replace(directory.toString(), "");
    } catch (Exception e) {
      return e.getClass().getName();
    }
  }

  private void note(String result) {
    int line =
        StackWalker.getInstance()
            .walk(
                all ->
                    all.filter(it -> it.getClassName().startsWith(getClass().getName()))
                        .findFirst())
            .orElseThrow()
            .getLineNumber();
    seen.add("line " + line + ": " + result);
  }

  final void tries(Action action) {
    see(
        () -> {
          action.run();
          return "done";
        });
  }

  /// Blocks a platform thread in a call, applies `how` to the thread, and records how the call
  /// ends.
  final void disturb(Callable<?> call, Function<Thread, Action> how) throws Exception {
    FutureTask<String> task = new FutureTask<>(() -> resultOf(call));
    Thread thread = Thread.ofPlatform().start(task);
    Thread.sleep(MOMENT_MILLIS);
    how.apply(thread).run();
    note(task.get());
  }

  private static String run(String type, String name, Path directory) throws Exception {
    Contract contract =
        Class.forName(type).asSubclass(Contract.class).getDeclaredConstructor().newInstance();
    contract.directory = Files.createDirectory(directory);
    contract.getClass().getMethod(name).invoke(contract);
    return String.join("\n", contract.seen);
  }

  static void main(String[] words) throws Exception {
    Trials.say(run(words[0], words[1], Path.of(words[2])));
  }

  static Stream<DynamicTest> of(Class<? extends Contract> type, Path parent) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .sorted(Comparator.comparing(Method::getName))
        .map(Method::getName)
        .map(
            name -> DynamicTest.dynamicTest(name, () -> compare(type, name, parent.resolve(name))));
  }

  private static void compare(Class<?> type, String name, Path directory) throws Exception {
    List<String> simulated =
        Trials.saidBy(Contract.class, type.getName(), name, directory.toString());
    // This would fail if the simulated process had created the real directory.
    String real = run(type.getName(), name, directory);

    assertFalse(real.isEmpty());
    assertEquals(List.of(real), simulated);
  }
}
