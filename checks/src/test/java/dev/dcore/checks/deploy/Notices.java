package dev.dcore.checks.deploy;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.cli.Dcore;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// systemd's end of the notification socket.
final class Notices implements AutoCloseable {
  /// The same limit as in systemd.
  private static final int NOTICE_BYTES_MAX = 4_096;

  private final String address;
  private final Socket socket;
  private final List<String> lines = new ArrayList<>();
  private int awaited;

  private Notices(String address, Socket socket) {
    this.address = address;
    this.socket = socket;
  }

  /// @param address a path, or `@` followed by an abstract socket name
  static Notices at(String address) throws IOException {
    Epoll.ensureAvailability();
    Socket socket = Socket.newSocketDomainDgram();
    socket.bind(new DomainSocketAddress(address.replaceFirst("^@", "\0")));
    return new Notices(address, socket);
  }

  String address() {
    return address;
  }

  /// Waits for a line with this prefix that comes after the previously awaited line.
  void await(String beginning) throws Exception {
    Dcore.await(
        "the agent sends " + beginning,
        PATIENCE,
        () -> {
          receive();
          while (awaited < lines.size()) {
            if (lines.get(awaited++).startsWith(beginning)) {
              return true;
            }
          }
          return false;
        });
  }

  boolean received(String line) throws IOException {
    receive();
    return lines.contains(line);
  }

  private void receive() throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(NOTICE_BYTES_MAX);
    for (int bytes; (bytes = socket.read(buffer, 0, NOTICE_BYTES_MAX)) > 0; ) {
      lines.addAll(
          StandardCharsets.UTF_8.decode(buffer.slice(0, bytes)).toString().lines().toList());
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
