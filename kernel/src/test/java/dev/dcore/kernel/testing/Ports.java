package dev.dcore.kernel.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// Allocates loopback ports for servers that bind them later, or more than once.
///
/// Neither `dcore up` nor the OS assigns ports in this range, so they stay free in the meantime.
public final class Ports {
  private static final int FIRST = 10_000;
  private static final int COUNT = 10_000;

  /// The start is random, because other JVMs run tests concurrently.
  private static int last = ThreadLocalRandom.current().nextInt(COUNT);

  private Ports() {}

  /// Returns a free port that no other call in this JVM gets.
  public static synchronized int free() {
    while (true) {
      last = (last + 1) % COUNT;
      try (ServerSocket socket =
          new ServerSocket(FIRST + last, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException _) {
        // The port is in use. Try the next one.
      }
    }
  }

  public static List<Integer> free(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }
}
