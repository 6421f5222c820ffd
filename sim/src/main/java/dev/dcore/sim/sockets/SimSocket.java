package dev.dcore.sim.sockets;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's socket, whose calls block in virtual time. As on any virtual thread, an interrupt of
/// a blocked call closes it.
final class SimSocket extends Socket {
  /// The first byte of a TLS handshake.
  private static final int TLS = 22;

  private final Calls calls;

  SimSocket(SimTcp owner) throws SocketException {
    this(new Calls(owner, _ -> {}));
  }

  private SimSocket(Calls calls) throws SocketException {
    super(calls);
    this.calls = calls;
  }

  /// For a socket that the JDK makes.
  ///
  /// @param check gets the peer before the socket connects
  static SocketImpl calls(SimTcp owner, Consumer<InetSocketAddress> check) {
    return new Calls(owner, check);
  }

  boolean isQuiet() {
    return calls.end != null && calls.end.isQuiet();
  }

  /// A call that does not block, and returns 0 where it would.
  @FunctionalInterface
  private interface Attempt {
    int run() throws IOException;
  }

  private static final class Calls extends SocketImpl {
    private final SimTcp owner;
    private final Consumer<InetSocketAddress> check;
    private final List<Thread> blocked = new ArrayList<>();
    private @Nullable TcpEnd end;
    private int timeoutMillis;
    private int lingerSeconds = -1;
    private boolean written;

    Calls(SimTcp owner, Consumer<InetSocketAddress> check) {
      this.owner = owner;
      this.check = check;
    }

    /// @param millis 0 for no limit
    private int block(String call, int millis, Attempt attempt) throws IOException {
      long deadline = owner.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      Thread thread = Thread.currentThread();
      blocked.add(thread);
      try {
        int result;
        while ((result = attempt.run()) == 0) {
          long left = deadline - owner.nanoTime();
          if (thread.isInterrupted()) {
            throw new InterruptedIOException("Closed by interrupt");
          } else if (millis == 0) {
            LockSupport.park(this);
          } else if (left > 0) {
            LockSupport.parkNanos(this, left);
          } else {
            throw new SocketTimeoutException(call + " timed out");
          }
        }
        return result;
      } finally {
        blocked.remove(thread);
      }
    }

    private TcpEnd end() throws SocketException {
      if (end == null) {
        throw new SocketException("Socket is not connected");
      }
      return end;
    }

    @Override
    protected void connect(SocketAddress to, int millis) throws IOException {
      InetSocketAddress remote = (InetSocketAddress) to;
      if (remote.isUnresolved()) {
        throw new UnknownHostException(remote.getHostString());
      }
      check.accept(remote);
      owner.requireRunning();
      TcpEnd connecting = TcpEnd.to(owner, remote);
      connecting.onChange(() -> blocked.forEach(LockSupport::unpark));
      end = connecting;
      address = remote.getAddress();
      port = remote.getPort();
      localport = connecting.local().getPort();
      int _ = block("Connect", millis, () -> connecting.isEstablished() ? 1 : 0);
    }

    @Override
    protected void connect(InetAddress host, int hostPort) throws IOException {
      connect(new InetSocketAddress(host, hostPort), 0);
    }

    @Override
    protected void connect(String host, int hostPort) throws IOException {
      connect(new InetSocketAddress(host, hostPort), 0);
    }

    @Override
    protected InputStream getInputStream() throws IOException {
      TcpEnd from = end();
      return new InputStream() {
        @Override
        public int read() throws IOException {
          byte[] one = new byte[1];
          return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
          Objects.checkFromIndexSize(offset, length, into.length);
          return length == 0
              ? 0
              : block("Read", timeoutMillis, () -> from.read(into, offset, length));
        }

        @Override
        public int available() {
          return from.available();
        }
      };
    }

    @Override
    protected OutputStream getOutputStream() throws IOException {
      TcpEnd to = end();
      return new OutputStream() {
        @Override
        public void write(int one) throws IOException {
          write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
          Objects.checkFromIndexSize(offset, length, from.length);
          for (int done = 0; done < length; written = true) {
            if (!written && from[offset] == TLS) {
              throw new AssertionError(
                  "TLS does not run in a simulation: connect the client without an authority");
            }
            int at = done;
            done += block("Write", 0, () -> to.write(from, offset + at, length - at));
          }
        }
      };
    }

    @Override
    protected int available() throws IOException {
      return end().available();
    }

    @Override
    protected void shutdownOutput() throws IOException {
      end().shutdownOutput();
    }

    @Override
    protected void close() {
      if (end != null && lingerSeconds == 0) {
        end.abort();
      } else if (end != null) {
        end.close();
      }
    }

    @Override
    public void setOption(int option, Object value) throws SocketException {
      switch (option) {
        case SO_TIMEOUT -> timeoutMillis = (int) value;
        case SO_LINGER -> lingerSeconds = value instanceof Integer seconds ? seconds : -1;
        case TCP_NODELAY -> {} // No write is ever held back.
        default -> throw unsupported("the option " + option);
      }
    }

    @Override
    public Object getOption(int option) throws SocketException {
      return switch (option) {
        case SO_TIMEOUT -> timeoutMillis;
        case SO_LINGER -> lingerSeconds;
        case TCP_NODELAY -> true;
        case SO_BINDADDR -> end().local().getAddress();
        default -> throw unsupported("the option " + option);
      };
    }

    @Override
    protected void create(boolean stream) {
      // It holds nothing until it connects.
    }

    @Override
    protected void bind(InetAddress host, int hostPort) throws IOException {
      throw unsupported("bind");
    }

    @Override
    protected void listen(int backlog) throws IOException {
      throw unsupported("listen");
    }

    @Override
    protected void accept(SocketImpl other) throws IOException {
      throw unsupported("accept");
    }

    @Override
    protected void sendUrgentData(int data) throws IOException {
      throw unsupported("urgent data");
    }

    private static SocketException unsupported(String what) {
      return new SocketException("a simulated socket does not support " + what);
    }
  }
}
