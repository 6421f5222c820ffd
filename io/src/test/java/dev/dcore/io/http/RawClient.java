package dev.dcore.io.http;

import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// A client that sends and receives raw bytes, represented as one character per byte.
record RawClient(Socket socket) implements AutoCloseable {

  static RawClient connect(InetSocketAddress to) throws IOException {
    return connect(to, 0);
  }

  /// @param receiveBytes the size of the socket's receive buffer, or 0 for the default
  static RawClient connect(InetSocketAddress to, int receiveBytes) throws IOException {
    Socket socket = new Socket();
    if (receiveBytes > 0) {
      socket.setReceiveBufferSize(receiveBytes);
    }
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.connect(to, PATIENCE_MILLIS);
    return new RawClient(socket);
  }

  /// Sends `text` and returns everything received until the server closes the connection.
  static String ask(InetSocketAddress to, String text) throws IOException {
    try (RawClient client = connect(to)) {
      client.send(text);
      return client.rest();
    }
  }

  RawClient send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    return this;
  }

  String rest() throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  /// Reads up to and including `end`.
  String until(String end) throws IOException {
    InputStream in = socket.getInputStream();
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    while (!read.toString(StandardCharsets.ISO_8859_1).endsWith(end)) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("closed after: " + read);
      }
      read.write(next);
    }
    return read.toString(StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
