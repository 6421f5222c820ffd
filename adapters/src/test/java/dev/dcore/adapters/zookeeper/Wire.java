package dev.dcore.adapters.zookeeper;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/// A connection to a server that can hold a transaction back, or lose its answer.
final class Wire implements AutoCloseable {
  /// Requests that write: `setData` and `multi`.
  private static final int SET_DATA = 5;

  private static final int MULTI = 14;
  private static final int CREATE_CONTAINER = 19;
  private static final int TYPE_OFFSET = 4;

  private final int port;
  private final ServerSocket listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());

  /// Messages to the server so far.
  final AtomicInteger requests = new AtomicInteger();

  private volatile Hold hold;
  private volatile boolean loses;
  private volatile CountDownLatch directories = new CountDownLatch(0);
  private volatile boolean holdsAnswers;

  /// The next answer is that of the write.
  private volatile boolean executes;

  /// A transaction that is held back.
  static final class Hold {
    final CountDownLatch came = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    void release() {
      released.countDown();
    }
  }

  /// @param port of the server
  Wire(int port) throws IOException {
    this.port = port;
    Thread.startVirtualThread(this::accept);
  }

  String endpoint() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /// Holds the next transaction back.
  Hold hold() {
    Hold next = new Hold();
    hold = next;
    return next;
  }

  /// Breaks the connection instead of answering the next write.
  void loseNextAnswer() {
    loses = true;
  }

  /// After a directory was asked for, holds all answers back until so many were.
  void holdAnswersFor(int count) {
    directories = new CountDownLatch(count);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
        Thread.startVirtualThread(() -> carry(client, server, true));
        Thread.startVirtualThread(() -> carry(server, client, false));
      }
    } catch (IOException _) {
      // It was closed.
    }
  }

  private void carry(Socket from, Socket to, boolean toServer) {
    try (from;
        to) {
      DataInputStream in = new DataInputStream(from.getInputStream());
      DataOutputStream out = new DataOutputStream(to.getOutputStream());
      boolean first = true; // It opens the session, and has no type.
      while (true) {
        byte[] message = in.readNBytes(in.readInt());
        int type = toServer && !first ? ByteBuffer.wrap(message).getInt(TYPE_OFFSET) : 0;
        first = false;
        requests.addAndGet(toServer ? 1 : 0);
        Hold held = hold;
        if (type == MULTI && held != null) {
          hold = null;
          held.came.countDown();
          held.released.await();
        }
        if (type == CREATE_CONTAINER) {
          holdsAnswers = true;
          directories.countDown();
        } else if (holdsAnswers && !toServer) {
          directories.await();
        }
        if (loses && (type == MULTI || type == SET_DATA)) {
          loses = false;
          executes = true;
        } else if (executes && !toServer) {
          executes = false;
          return;
        }
        out.writeInt(message.length);
        out.write(message);
        out.flush();
      }
    } catch (IOException _) {
      // One of both ends has closed it.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
