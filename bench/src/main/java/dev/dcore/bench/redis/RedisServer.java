package dev.dcore.bench.redis;

import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A `redis-server` that keeps its data in memory only.
///
/// @param load the load generator for this server
record RedisServer(Child process, RedisLoad load) implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

  static RedisServer start(Path directory) throws TestbedFailed, InterruptedException {
    int port = ThisHost.freePorts(1).getFirst();
    List<String> command =
        List.of(
            "redis-server",
            "--port",
            String.valueOf(port),
            "--bind",
            "127.0.0.1",
            "--save",
            "",
            "--dir",
            directory.toString());
    Child process = Child.start("redis-server", command, directory.resolve("redis-server.out"));
    boolean _ =
        Child.await("redis-server listens", START_TIMEOUT, List.of(process), () -> listens(port));
    return new RedisServer(process, new RedisLoad(port));
  }

  static String version() throws TestbedFailed {
    String output = Child.run(START_TIMEOUT, List.of("redis-server", "--version")).out();
    return "Redis " + output.replaceFirst("(?s).*? v=(\\S+).*", "$1");
  }

  private static Optional<Boolean> listens(int port) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return Optional.of(true);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
