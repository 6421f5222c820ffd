package dev.dcore.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.function.Supplier;

/// Forwards loopback connections to a port, through a filter for each direction.
final class FaultyProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @FunctionalInterface
  interface Filter {
    /// Returns whether to forward the bytes.
    ///
    /// @throws IOException to close the connection
    boolean passes(byte[] bytes) throws IOException;
  }

  private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);

  FaultyProxy(int port, Supplier<Filter> filters) throws IOException {
    Thread.startVirtualThread(() -> accept(port, filters));
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void accept(int port, Supplier<Filter> filters) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(LOOPBACK, port);
        Thread.startVirtualThread(() -> forward(client, server, filters.get()));
        Thread.startVirtualThread(() -> forward(server, client, filters.get()));
      }
    } catch (IOException _) {
      // The proxy is closed.
    }
  }

  private static void forward(Socket from, Socket to, Filter filter) {
    try (from;
        to) {
      byte[] buffer = new byte[1 << 16];
      for (int n; (n = from.getInputStream().read(buffer)) > 0; ) {
        byte[] bytes = Arrays.copyOf(buffer, n);
        if (filter.passes(bytes)) {
          to.getOutputStream().write(bytes);
        }
      }
    } catch (IOException _) {
      // The filter or the other direction has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
