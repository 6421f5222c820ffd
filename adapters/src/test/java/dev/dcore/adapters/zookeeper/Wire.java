package dev.dcore.adapters.zookeeper;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.coordinators.KvServers;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// A proxy to a server that can delay a request or drop its response.
final class Wire implements AutoCloseable {
  /// The opcodes of the write requests `setData` and `multi`.
  private static final int SET_DATA = 5;

  private static final int MULTI = 14;
  private static final int CREATE_CONTAINER = 19;
  private static final int MULTI_READ = 22;
  private static final int TYPE_OFFSET = 4;

  private final int port;
  private final ServerSocket listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());

  /// The number of messages sent to the server so far.
  final AtomicInteger requests = new AtomicInteger();

  private volatile Hold hold;
  private volatile boolean loses;
  private volatile CountDownLatch directories = new CountDownLatch(0);
  private volatile boolean holdsAnswers;

  /// Whether the next response belongs to the write and must be dropped.
  private volatile boolean executes;

  /// A request that is held back.
  static final class Hold {
    private final int type;
    private final CountDownLatch came = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    private Hold(int type) {
      this.type = type;
    }

    void awaitRequest() throws InterruptedException {
      assertTrue(came.await(20, TimeUnit.SECONDS), "the request is sent");
    }

    void release() {
      released.countDown();
    }
  }

  /// @param port the server's port
  Wire(int port) throws IOException {
    this.port = port;
    Thread.startVirtualThread(this::accept);
  }

  KvStore connect(String space) throws Exception {
    List<String> endpoints = List.of("127.0.0.1:" + listener.getLocalPort());
    return new ZooKeeperConnector().connect(KvServers.of(endpoints, space));
  }

  /// Holds back the next transaction.
  Hold hold() {
    return hold(MULTI);
  }

  private Hold hold(int type) {
    Hold next = new Hold(type);
    hold = next;
    return next;
  }

  /// Holds back the next multi-node read.
  Hold holdRead() {
    return hold(MULTI_READ);
  }

  /// Breaks the connection instead of answering the next write.
  void loseNextAnswer() {
    loses = true;
  }

  /// After the first request to create a directory, holds back all responses until `count` such
  /// requests have arrived.
  void holdAnswersFor(int count) {
    directories = new CountDownLatch(count);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        Thread.startVirtualThread(() -> carry(client, server, true));
        Thread.startVirtualThread(() -> carry(server, client, false));
      }
    } catch (IOException _) {
      // The listener was closed.
    }
  }

  private void carry(Socket from, Socket to, boolean toServer) {
    try (from;
        to) {
      DataInputStream in = new DataInputStream(from.getInputStream());
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to.getOutputStream()));
      boolean first = true; // It opens the session, and has no type.
      while (true) {
        byte[] message = in.readNBytes(in.readInt());
        int type = toServer && !first ? ByteBuffer.wrap(message).getInt(TYPE_OFFSET) : 0;
        first = false;
        requests.addAndGet(toServer ? 1 : 0);
        Hold held = hold;
        if (held != null && type == held.type) {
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
      // One of the two ends closed the connection.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
