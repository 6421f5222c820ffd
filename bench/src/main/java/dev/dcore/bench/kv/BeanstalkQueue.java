package dev.dcore.bench.kv;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// A client for beanstalkd's text protocol, since there is no official one for Java. All puts are
/// pipelined on one connection. Each worker has a separate connection.
final class BeanstalkQueue implements QueueClient {
  private final int port;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final Connection producer;
  private final Queue<CompletableFuture<Void>> unconfirmed = new ConcurrentLinkedQueue<>();

  BeanstalkQueue(int port) throws IOException {
    this.port = port;
    this.producer = connect();
    Thread.ofPlatform().daemon().start(this::readConfirmations);
  }

  private record Connection(InputStream in, OutputStream out) {
    /// Sends a command and its optional body, each followed by CRLF.
    void send(String command, byte[]... body) throws IOException {
      out.write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
      for (byte[] each : body) {
        out.write(each);
        out.write(new byte[] {'\r', '\n'});
      }
      out.flush();
    }

    /// Reads a line, which must begin with `word`, and returns its words.
    String[] expect(String word) throws IOException {
      StringBuilder line = new StringBuilder();
      for (int next = in.read(); next != '\n'; next = in.read()) {
        if (next < 0) {
          throw new EOFException("beanstalkd has closed the connection");
        }
        line.append((char) next);
      }
      String[] words = line.toString().strip().split(" ", -1);
      if (!words[0].equals(word)) {
        throw new IOException("expected " + word + " from beanstalkd, but got " + words[0]);
      }
      return words;
    }
  }

  private Connection connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    sockets.add(socket);
    socket.setTcpNoDelay(true);
    return new Connection(
        new BufferedInputStream(socket.getInputStream()),
        new BufferedOutputStream(socket.getOutputStream()));
  }

  @Override
  public synchronized CompletableFuture<?> put(byte[] job) {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    unconfirmed.add(confirmed);
    try {
      // The arguments are priority, delay, time to run in seconds, and size.
      producer.send("put 0 0 30 " + job.length, job);
    } catch (IOException e) {
      confirmed.completeExceptionally(e);
    }
    return confirmed;
  }

  private void readConfirmations() {
    try {
      while (true) {
        var _ = producer.expect("INSERTED");
        unconfirmed.remove().complete(null);
      }
    } catch (IOException e) {
      unconfirmed.forEach(each -> each.completeExceptionally(e));
    }
  }

  @Override
  public void work(Consumer<byte[]> handler, Consumer<Exception> onFailure) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                work(connect(), handler);
              } catch (IOException e) {
                onFailure.accept(e);
              }
            });
  }

  private static void work(Connection server, Consumer<byte[]> handler) throws IOException {
    server.send("reserve");
    while (true) {
      String[] reserved = server.expect("RESERVED");
      byte[] job = server.in().readNBytes(Integer.parseInt(reserved[2]));
      server.in().skipNBytes(2);
      handler.accept(job);
      server.send("delete " + reserved[1] + "\r\nreserve");
      var _ = server.expect("DELETED");
    }
  }

  @Override
  public void close() {
    try {
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
