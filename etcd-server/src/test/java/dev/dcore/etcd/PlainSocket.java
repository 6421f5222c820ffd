package dev.dcore.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/// A client that writes and reads raw HTTP bytes.
final class PlainSocket implements AutoCloseable {
  private final Socket socket;

  PlainSocket(URI endpoint) throws IOException {
    socket = new Socket(InetAddress.ofLiteral(endpoint.getHost()), endpoint.getPort());
    socket.setSoTimeout(PATIENCE_MILLIS);
  }

  /// @param bytes the data to send, one byte per character
  PlainSocket write(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    return this;
  }

  /// Sends a request on a new connection and returns the whole response.
  ///
  /// @param request the method and path
  /// @param headers the header lines, each terminated by CRLF
  static String ask(URI endpoint, String request, String headers, String body) throws IOException {
    try (PlainSocket socket = new PlainSocket(endpoint)) {
      return socket
          .write(
              "%s HTTP/1.0\r\n%scontent-length: %d\r\n\r\n%s"
                  .formatted(request, headers, body.length(), body))
          .readThrough("the connection closes");
    }
  }

  static String get(URI endpoint, String path) throws IOException {
    return ask(endpoint, "GET " + path, "", "");
  }

  /// Writes an HTTP/2 client's preface and empty settings.
  PlainSocket beginHttp2() throws IOException {
    return write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0\0\0\4\0\0\0\0\0");
  }

  boolean isSilent() throws IOException {
    return socket.getInputStream().available() == 0;
  }

  /// Reads up to and including `end`, or until the connection closes.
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
