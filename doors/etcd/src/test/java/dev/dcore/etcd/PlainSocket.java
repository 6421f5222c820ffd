package dev.dcore.etcd;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/// A client that writes and reads the bytes of HTTP itself.
final class PlainSocket implements AutoCloseable {
  private final Socket socket;

  PlainSocket(URI endpoint) throws IOException {
    socket = new Socket(InetAddress.ofLiteral(endpoint.getHost()), endpoint.getPort());
    socket.setSoTimeout((int) GrpcClient.PATIENCE.toMillis());
  }

  /// @param bytes one for each character
  PlainSocket write(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    return this;
  }

  /// Reads up to the end of a text, or else until the connection closes.
  String readThrough(String end) throws IOException {
    StringBuilder read = new StringBuilder();
    while (read.indexOf(end, Math.max(0, read.length() - end.length())) < 0) {
      int next = socket.getInputStream().read();
      if (next < 0) {
        break;
      }
      read.append((char) next);
    }
    return read.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
