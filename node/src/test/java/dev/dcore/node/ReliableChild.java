package dev.dcore.node;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/// The child process that [ReliableKillsTest] kills. For each number on standard input, it sends a
/// burst of the numbers that follow. It prints each number that it has durably sent or handled.
final class ReliableChild {
  static final String CHANNEL = "numbers";
  static final int BURST = 200;

  private static final int IN_FLIGHT_MAX = 20;

  private ReliableChild() {}

  /// @param arguments the node's name, its directory, and a seed
  public static void main(String[] arguments) throws Exception {
    Node node = start(arguments[0], Path.of(arguments[1]), System.out::println, arguments[2]);
    ReliableChannel numbers = node.messages().reliable(CHANNEL);
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      for (int i = 1; i <= BURST; i++) {
        long number = Long.parseLong(line) + i;
        CompletableFuture<Long> kept = numbers.send("receiver", number);
        var _ = kept.thenAccept(_ -> System.out.println(number));
        if (i % IN_FLIGHT_MAX == 0) {
          kept.join();
        }
      }
    }
    node.halt();
  }

  /// Starts a node that stores each received number under the next free key.
  static Node start(String name, Path directory, LongConsumer handled, String... seeds)
      throws Exception {
    Node node =
        Node.builder().name(name).bind("127.0.0.1:0").dataDirectory(directory).seeds(seeds).start();
    node.messages()
        .reliable(CHANNEL)
        .on(
            Long.class,
            (number, received) -> {
              Integer count = received.get("count", Integer.class);
              int next = count == null ? 1 : count + 1;
              received.put("count", next);
              received.put(String.valueOf(next), number);
              handled.accept(number);
            });
    return node;
  }
}
