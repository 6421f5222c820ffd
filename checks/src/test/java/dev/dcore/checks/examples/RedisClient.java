package dev.dcore.checks.examples;

import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A minimal Redis client. Replies are strings, numbers, lists or null, and an error is a string
/// that starts with a minus sign. Types that only RESP3 has are wrapped in a [Typed].
final class RedisClient implements AutoCloseable {
  /// @param type the first character of the reply
  record Typed(char type, Object value) {}

  private final Socket socket = new Socket();
  private final InputStream in;

  RedisClient(String host, int port) throws IOException {
    socket.connect(new InetSocketAddress(host, port), PATIENCE_MILLIS);
    socket.setSoTimeout(PATIENCE_MILLIS);
    in = new BufferedInputStream(socket.getInputStream());
  }

  Object ask(String... command) throws IOException {
    return ask(List.of(List.of(command))).getFirst();
  }

  /// Pipelines the commands: sends all of them before reading the first reply.
  List<Object> ask(List<List<String>> commands) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (List<String> command : commands) {
      out.writeBytes(bytes("*" + command.size() + "\r\n"));
      for (String word : command) {
        out.writeBytes(bytes("$" + bytes(word).length + "\r\n" + word + "\r\n"));
      }
    }
    send(out.toByteArray());
    List<Object> replies = new ArrayList<>();
    while (replies.size() < commands.size()) {
      replies.add(read());
    }
    return replies;
  }

  void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  void closeSendingSide() throws IOException {
    socket.shutdownOutput();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  Object read() throws IOException {
    String head = line();
    String rest = head.substring(1);
    return switch (head.charAt(0)) {
      case '+' -> rest;
      case '-' -> head;
      case ':' -> Long.valueOf(rest);
      case '$' -> {
        int length = Integer.parseInt(rest);
        if (length < 0) {
          yield null;
        }
        byte[] bulk = in.readNBytes(length + 2);
        yield new String(bulk, 0, length, StandardCharsets.ISO_8859_1);
      }
      case '*' -> list(Integer.parseInt(rest));
      case '%' -> new Typed('%', list(2 * Integer.parseInt(rest)));
      case '~', '>' -> new Typed(head.charAt(0), list(Integer.parseInt(rest)));
      case '_', ',' -> new Typed(head.charAt(0), rest);
      default -> throw new IOException("no reply begins so: " + head);
    };
  }

  private List<Object> list(int length) throws IOException {
    List<Object> list = length < 0 ? null : new ArrayList<>();
    for (int i = 0; i < length; i++) {
      list.add(read());
    }
    return list;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    int next = in.read();
    while (next != '\n') {
      if (next < 0) {
        throw new EOFException("the server has closed the connection");
      }
      line.append((char) next);
      next = in.read();
    }
    return line.substring(0, line.length() - 1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
