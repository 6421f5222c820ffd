package dev.dcore.bench.coordination;

import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// The main class of a benchmark client process, which a [Program] controls. It accepts these
/// requests:
///
/// ```text
///   LOAD MILLIS MEASURE   runs the load and returns the result; MEASURE is false for a warm-up
///   hold NAME             acquires a lock and keeps it
///   await NAME            starts waiting for a lock in the background
///   awaited NAME          returns the System.nanoTime at which that lock was acquired
/// ```
final class ProgramMain {
  private static final int THREADS = 16;

  private final Access.Connection connection;
  private final Map<String, Future<Long>> acquisitions = new HashMap<>();
  private @Nullable Locks secondSession;

  private ProgramMain(Access.Connection connection) {
    this.connection = connection;
  }

  /// Connects to the coordination service and serves requests.
  ///
  /// @param arguments the name of an [Access] constant, which selects the service and the client
  ///   library, followed by the connection details
  public static void main(String[] arguments) throws Exception {
    List<String> connectionDetails = List.of(arguments).subList(1, arguments.length);
    ProgramMain program = new ProgramMain(Access.valueOf(arguments[0]).connect(connectionDetails));
    Child.serve(
        line -> {
          try {
            return program.answer(line.split(" ", -1));
          } catch (Exception e) {
            throw new IOException(e.getMessage(), e);
          }
        });
  }

  private String answer(String[] words) throws Exception {
    return switch (words[0]) {
      case "hold" -> {
        AutoCloseable _ = connection.locks().acquire(words[1]);
        yield "held";
      }
      case "await" -> {
        acquisitions.put(words[1], ReleaseTurns.acquireInBackground(connection.locks(), words[1]));
        yield "waiting";
      }
      case "awaited" -> String.valueOf(Objects.requireNonNull(acquisitions.remove(words[1])).get());
      default -> {
        Turn turn = turn(Load.valueOf(words[0]));
        Duration time = Duration.ofMillis(Long.parseLong(words[1]));
        yield (Boolean.parseBoolean(words[2]) ? turn.run(time) : turn.warmUp(time)).line();
      }
    };
  }

  /// Returns the code that performs one timed run (a "turn") of the workload.
  private Turn turn(Load load) throws Exception {
    Locks firstSession = connection.locks();
    return switch (load) {
      case PUTS, GETS, WATCHES ->
          Objects.requireNonNull(
              connection.keys().get(load), () -> "this client does not support " + load);
      case ONE_LOCK -> new LockTurns(List.of(firstSession), 1, false);
      case LOCKS -> new LockTurns(List.of(firstSession), THREADS, false);
      case CROWD -> new LockTurns(List.of(firstSession), THREADS, true);
      case RIVALS -> new LockTurns(List.of(firstSession, secondSession()), 2, true);
      case RELEASES -> new ReleaseTurns(firstSession, secondSession());
    };
  }

  /// Returns the locks of a second, independent session, which is opened on first use.
  private Locks secondSession() throws Exception {
    if (secondSession == null) {
      secondSession = connection.newSession().call();
    }
    return secondSession;
  }
}
