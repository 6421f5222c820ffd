package dev.dcore.bench.messaging;

import dev.dcore.bench.figures.Latencies;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Runs the sender and receiver processes of one messaging system, and collects the results of its
/// timed runs ("turns"). After a failure, the error is saved and further turns are skipped. Not
/// thread-safe.
///
/// This is also the main class of both processes, which read commands from standard input. The
/// receiver replies to any line with its address. The sender reads lines of the form `IN_FLIGHT
/// MILLIS`. For each line, it runs one turn, and replies with the operations per second and the
/// median latency in nanoseconds.
final class Pair implements AutoCloseable {
  /// The JVM flags, which are the same for all systems. The heap is large enough for all messages
  /// in flight.
  private static final List<String> JVM =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  /// Added to a turn's timeout, to allow for startup and for unanswered operations.
  private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(30);

  /// The result of one timed run.
  ///
  /// @param p50Micros the median latency, or 0 for one-way messages
  record Turn(double perSecond, double p50Micros) {}

  private final MessageSystem system;
  private final Map<Integer, List<Turn>> turns = new LinkedHashMap<>();
  private final List<Child> processes = new ArrayList<>();
  private @Nullable String error;
  private @Nullable String version;

  private Pair(MessageSystem system) {
    this.system = system;
  }

  static Pair start(Dcore dcore, MessageSystem system) throws InterruptedException {
    Pair pair = new Pair(system);
    try {
      pair.version = system.version(dcore);
      String address = pair.startProcess(dcore, "receive", "").ask("address", TIMEOUT_MARGIN);
      var _ = pair.startProcess(dcore, "send", address);
    } catch (TestbedFailed e) {
      pair.fail(e);
    }
    return pair;
  }

  private Child startProcess(Dcore dcore, String role, String address) throws TestbedFailed {
    Path home = dcore.scratch().resolve(system.name()).resolve(role);
    List<String> arguments = List.of(system.name(), role, home.toString(), address);
    String path = system.needsPeerLibraries() ? dcore.peersClassPath() : dcore.classPath();
    List<String> command = dcore.jvm(JVM, path, Pair.class.getName(), arguments);
    Child child = Child.start(system.title() + ", " + role, command, home.resolve("output.log"));
    processes.add(child);
    return child;
  }

  /// Runs the receiver or the sender.
  ///
  /// @param arguments the system's name, the role (`receive` or `send`), a directory for files, and
  ///   the receiver's address
  public static void main(String[] arguments) throws Exception {
    MessageSystem system = MessageSystem.valueOf(arguments[0]);
    Path data = Path.of(arguments[2], "data");
    if (arguments[1].equals("receive")) {
      String address = system.receive(data, new Receiver());
      Child.serve(_ -> address);
    } else {
      MessageLoad load = new MessageLoad(system.connect(data, arguments[3]));
      Child.serve(line -> runTurn(load, line.split(" ", -1)));
    }
  }

  private static String runTurn(MessageLoad load, String[] words)
      throws IOException, InterruptedException {
    int inFlight = Integer.parseInt(words[0]);
    Duration turn = Duration.ofMillis(Long.parseLong(words[1]));
    if (inFlight == 0) {
      return load.messages(turn) + " 0";
    }
    Latencies latencies = load.requests(inFlight, turn);
    return latencies.perSecond() + " " + latencies.quantile(0.5);
  }

  MessageSystem system() {
    return system;
  }

  /// See [MessageSystem#version].
  @Nullable String version() {
    return version;
  }

  /// The failure that ended this system's run, or null.
  @Nullable String error() {
    return error;
  }

  /// Runs one turn, unless an earlier step has failed.
  ///
  /// @param inFlight the number of requests in flight, or 0 for one-way messages
  /// @param recorded whether to keep the result; false for a warm-up turn
  void takeTurn(int inFlight, Duration turn, boolean recorded) throws InterruptedException {
    if (error != null) {
      return;
    }
    try {
      String line = inFlight + " " + turn.toMillis();
      String[] words = processes.getLast().ask(line, turn.plus(TIMEOUT_MARGIN)).split(" ", -1);
      if (recorded) {
        turns
            .computeIfAbsent(inFlight, _ -> new ArrayList<>())
            .add(new Turn(Double.parseDouble(words[0]), Double.parseDouble(words[1]) / 1e3));
      }
    } catch (TestbedFailed e) {
      fail(e);
    }
  }

  private void fail(TestbedFailed failure) {
    error = system.title() + ": " + failure.sentence();
    close();
  }

  /// Returns one metric of each recorded turn that had `inFlight` requests in flight, in the order
  /// in which the turns ran.
  List<Double> values(int inFlight, ToDoubleFunction<Turn> metric) {
    return turns.getOrDefault(inFlight, List.of()).stream().mapToDouble(metric).boxed().toList();
  }

  @Override
  public void close() {
    processes.forEach(Child::close);
  }
}
