package dev.dcore.postgres.relay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/// The [Relay]'s connection to one PostgreSQL client: a simulated socket with an input and an
/// output buffer. No method blocks.
final class Client {
  /// The size at which the input or output buffer applies backpressure.
  private static final int BUFFERED_BYTES_MAX = 1 << 20;

  final Messages input = new Messages();
  final InetSocketAddress address;
  final InetSocketAddress serverAddress;
  private final SocketChannel socket;
  private final SelectionKey key;
  private final ByteBuffer chunk = ByteBuffer.allocate(1 << 14);
  private final Deque<ByteBuffer> output = new ArrayDeque<>();
  private long outputBytes;
  private boolean disconnected;

  Client(SocketChannel socket, Selector selector) throws IOException {
    this.socket = socket;
    this.address = (InetSocketAddress) socket.getRemoteAddress();
    this.serverAddress = (InetSocketAddress) socket.getLocalAddress();
    this.key = socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
  }

  /// Reads input and writes pending output, if the selector found this socket ready.
  void transfer(Set<SelectionKey> ready) {
    if (!ready.contains(key)) {
      return;
    }
    try {
      int count = wantsInput() ? socket.read(chunk.clear()) : 0;
      disconnected |= count < 0;
      input.add(chunk.array(), Math.max(0, count));
    } catch (IOException _) {
      disconnected = true;
    }
    flush();
  }

  void send(byte[] bytes) {
    if (bytes.length > 0) {
      output.add(ByteBuffer.wrap(bytes));
      outputBytes += bytes.length;
    }
    flush();
  }

  private void flush() {
    try {
      while (!output.isEmpty()) {
        outputBytes -= socket.write(output.element());
        if (output.element().hasRemaining()) {
          break;
        }
        output.remove();
      }
    } catch (IOException _) {
      disconnected = true;
      output.clear();
      outputBytes = 0;
    }
    key.interestOps(
        (wantsInput() ? SelectionKey.OP_READ : 0) | (output.isEmpty() ? 0 : SelectionKey.OP_WRITE));
  }

  /// Returns whether to keep reading. The buffer may exceed its limit until it holds a complete
  /// message.
  private boolean wantsInput() {
    return !disconnected
        && (input.size() < BUFFERED_BYTES_MAX || !input.hasNext(/* hasTypeByte= */ true));
  }

  /// Whether no more input will arrive.
  boolean isDisconnected() {
    return disconnected;
  }

  boolean isCongested() {
    return outputBytes >= BUFFERED_BYTES_MAX;
  }

  /// Closes the socket, or returns false if there is still output to send.
  boolean tryClose() {
    if (!output.isEmpty()) {
      return false;
    }
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return true;
  }
}
