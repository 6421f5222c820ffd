package dev.dcore.bench.coordination;

import dev.dcore.testbed.process.Child;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The main class of the process that generates the load of [PublishedLocks]. A request is a line
/// `SESSIONS THREADS MILLIS`, and its answer is the result of that [LockTurns]. Several sessions
/// contend for one lock, whereas each thread of a single session has its own.
final class LockLoadMain {
  private LockLoadMain() {}

  /// @param arguments the name of an [Access] constant, followed by the connection details
  public static void main(String[] arguments) {
    Access access = Access.valueOf(arguments[0]);
    List<String> leader = List.of(arguments).subList(1, arguments.length);
    List<Locks> sessions = new ArrayList<>();
    Child.serve(
        line -> {
          int[] numbers = Stream.of(line.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
          while (sessions.size() < numbers[0]) {
            sessions.add(access.connect(leader));
          }
          LockTurns turns =
              new LockTurns(sessions.subList(0, numbers[0]), numbers[1], numbers[0] > 1);
          return turns.run(Duration.ofMillis(numbers[2])).line();
        });
  }
}
