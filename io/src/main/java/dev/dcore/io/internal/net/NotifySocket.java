package dev.dcore.io.internal.net;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The socket on which a service manager such as systemd receives notifications; see sd_notify(3).
/// It is a Unix datagram socket, which the JDK lacks, so this uses Netty's native transport.
///
/// @param address the value of `NOTIFY_SOCKET`: a path, or an abstract name after `@`
public record NotifySocket(String address) {
  /// Sends one notice, such as `READY=1`, without blocking.
  ///
  /// @throws IOException if the manager did not get it
  public void send(String notice) throws IOException {
    if (!Epoll.isAvailable()) {
      throw new IOException(
          "Netty's native library did not load, perhaps because the temporary directory is mounted"
              + " noexec: add -Djava.io.tmpdir=DIR to DCORE_JVM_FLAGS",
          Epoll.unavailabilityCause());
    }
    byte[] bytes = notice.getBytes(StandardCharsets.UTF_8);
    Socket socket = Socket.newSocketDomainDgram();
    try {
      socket.connect(new DomainSocketAddress(address.replaceFirst("^@", "\0")));
      if (socket.write(ByteBuffer.allocateDirect(bytes.length).put(bytes), 0, bytes.length) == 0) {
        throw new IOException("the socket's queue is full");
      }
    } finally {
      socket.close();
    }
  }
}
