package dev.dcore.bench.kv;

import dev.dcore.testbed.process.Child;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// The main class of the process that generates load on a store. Each store's client gets its own
/// JVM, so that one client's JIT profile cannot slow down another. The process answers each command
/// from [KvLoader] with one line, and exits when its input is closed.
///
/// ```
/// fill KEYS                         writes the keys in order
/// write IN_FLIGHT MILLIS            writes random keys
/// read IN_FLIGHT MILLIS             reads random keys
/// failover                          starts writing in the background, to measure a failover
/// timeout MILLIS                    gives all later calls a deadline
/// flood CAPACITY SECONDS            runs a [Flood]
/// killed NANOS                      returns how long writes took to resume after a kill at NANOS
/// ```
public final class KvLoadMain {
  private static final Duration FILL_MAX = Duration.ofMinutes(4);

  private final KvClient client;
  private final KvRecords records = new KvRecords();
  private final Failover failover;

  private KvLoadMain(KvClient client) {
    this.client = client;
    this.failover = new Failover(client, records);
  }

  /// Connects to the store, and serves commands from standard input.
  ///
  /// @param arguments the name of a `KvKind` constant, followed by the servers' connection details
  public static void main(String[] arguments) throws Exception {
    KvKind kind = KvKind.valueOf(arguments[0]);
    List<String> servers = List.of(Arrays.copyOfRange(arguments, 1, arguments.length));
    KvLoadMain main = new KvLoadMain(kind.client(servers));
    Child.serve(line -> main.answer(line.split(" ", -1)));
  }

  private String answer(String[] words) throws InterruptedException {
    return switch (words[0]) {
      case "fill" ->
          KvLoad.fill(client, records, Integer.parseInt(words[1]), FILL_MAX.toNanos()).line();
      case "write", "read" ->
          KvLoad.run(
                  client,
                  records,
                  KvLoad.Kind.of(words[0]),
                  Integer.parseInt(words[1]),
                  Duration.ofMillis(Long.parseLong(words[2])).toNanos())
              .line();
      case "timeout" -> {
        client.setTimeout(Duration.ofMillis(Long.parseLong(words[1])));
        yield "set";
      }
      case "flood" ->
          Flood.run(client, records, Integer.parseInt(words[1]), Integer.parseInt(words[2])).line();
      case "failover" -> failover.begin();
      case "killed" -> failover.end(Long.parseLong(words[1]));
      default -> "error: unknown request " + words[0];
    };
  }
}
