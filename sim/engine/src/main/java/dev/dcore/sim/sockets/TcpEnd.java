package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Order;
import dev.dcore.sim.threads.ThreadObserver;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// One end of a simulated TCP connection, modelled on Linux. No call blocks.
///
/// Segments arrive in order, and a lost segment is retransmitted with backoff. As in a real kernel,
/// transmission continues while the process is paused, and after it has closed the socket or been
/// killed.
final class TcpEnd implements ThreadObserver.Socket {
  /// How many bytes may be written but not yet read by the peer. This is the sum of the default
  /// sizes of the send and receive buffers.
  static final int WINDOW_BYTES = 128 << 10;

  /// The window size in runs that model hardware performance. It is chosen to match the throughput
  /// of Linux, which sends up to 4 MiB per round trip. The simulated window reopens after half a
  /// round trip, so half that size gives the same throughput.
  private static final int HARDWARE_MODEL_WINDOW_BYTES = 2 << 20;

  private static final long RETRANSMIT_NANOS = Duration.ofMillis(200).toNanos();
  private static final long RETRANSMIT_NANOS_MAX = Duration.ofMinutes(2).toNanos();

  /// Linux's default `tcp_retries2`, which amounts to about 15 minutes.
  private static final int RETRANSMISSIONS_MAX = 15;

  private static final byte[] NO_DATA = new byte[0];

  /// Why a connection was dropped.
  enum Failure {
    RESET("Connection reset"),
    TIMED_OUT("Connection timed out"),
    REFUSED("Connection refused");

    final String description;

    Failure(String description) {
      this.description = description;
    }
  }

  private enum Kind {
    SYN("connect, port "),
    SYN_ACK(""),
    DATA(""),
    FIN("close, port "),
    RESET("reset, port ");

    final String description;

    Kind(String description) {
      this.description = description;
    }
  }

  /// A segment in flight.
  ///
  /// @param text the segment's description in the run's report, or null to omit it. If a write is
  ///   split into several segments, only the first has a description
  private record Segment(
      Kind kind, byte[] data, long sentNanos, long arrivesNanos, @Nullable PacketText text) {}

  final SimTcp owner;
  final SocketOptions options;
  private final KeepAlive keepAlive;
  private final IpNetwork network;
  private final InetSocketAddress local;
  private final InetSocketAddress remote;
  private final Deque<Segment> inFlight = new ArrayDeque<>();
  private final Deque<ByteBuffer> received = new ArrayDeque<>();
  private Runnable onChange = () -> {};

  /// The other end of the connection. Null until a listener has received the SYN.
  private @Nullable TcpEnd peer;

  /// The handle through which faults break the connection; null if both ends are on the same host.
  private @Nullable Connection connection;

  /// Shared by both ends. Null until a listener has received the SYN.
  private @Nullable RequestSplitter requests;

  private int sendBufferBytes;
  private int receiveBufferBytes;

  /// The number of bytes that this end has written and the peer has not read.
  private int unreadBytes;

  /// Whether this end uses a bound port, and so prevents other sockets from binding it.
  private boolean holdsPort;

  /// Whether this end sent its FIN before receiving the peer's, and so enters TIME_WAIT.
  private boolean sentFinFirst;

  private int retransmissions;
  private boolean isServerEnd;
  private boolean established;
  private boolean inputEnded;
  private boolean outputEnded;

  /// Whether the process has closed the socket.
  private boolean closed;

  private @Nullable Failure failure;

  /// Whether a read has already reported the connection's error. The JDK remembers a failed read,
  /// so later reads throw too. Later writes fail with a broken pipe.
  private boolean readFailed;

  /// Whether a write has already reported the connection's error. Linux reports it only once, so
  /// later writes fail with a broken pipe, and later reads return end of stream.
  private boolean writeFailed;

  private TcpEnd(
      SimTcp owner, InetSocketAddress local, InetSocketAddress remote, SocketOptions options) {
    this.owner = owner;
    this.network = owner.network();
    this.local = local;
    this.remote = remote;
    this.options = options;
    this.keepAlive = new KeepAlive(this, network.queue());
    sizeBuffers();
    owner.host().tcpPorts.ends.add(this);
  }

  /// Starts connecting to the remote address.
  ///
  /// @param port the local port; 0 for an ephemeral one
  static TcpEnd to(SimTcp owner, InetSocketAddress remote, int port, SocketOptions options) {
    int localPort = port == 0 ? owner.network().ephemeralPort() : port;
    var local = new InetSocketAddress(owner.sourceFor(remote), localPort);
    TcpEnd client = new TcpEnd(owner, local, remote, options);
    client.holdsPort = port != 0;
    client.send(Kind.SYN);
    return client;
  }

  InetSocketAddress local() {
    return local;
  }

  InetSocketAddress remote() {
    return remote;
  }

  @Override
  public SocketAddress client() {
    return isServerEnd ? remote : local;
  }

  @Override
  public String server() {
    TcpEnd end = isServerEnd ? this : peer;
    String host = end != null ? end.owner.host().name : remote.getHostString();
    return host + ":" + serverPort();
  }

  @Override
  public boolean isServerEnd() {
    return isServerEnd;
  }

  @Nullable Connection connection() {
    return connection;
  }

  /// Returns whether this connection prevents another socket from binding the given address.
  boolean conflictsWith(Binding requested) {
    return holdsPort
        && failure == null
        && Binding.of(local, options).conflictsWith(requested, false);
  }

  void onOptionsChanged() {
    boolean wasFull = windowBytes() == 0;
    boolean peerWasFull = peer != null && peer.windowBytes() == 0;
    sizeBuffers();
    keepAlive.update();
    if (wasFull && windowBytes() > 0) {
      onChange.run();
    }
    if (peer != null && peerWasFull && peer.windowBytes() > 0) {
      peer.onChange.run();
    }
  }

  private void sizeBuffers() {
    int defaultBufferBytes =
        (network.hasHardwareModel() ? HARDWARE_MODEL_WINDOW_BYTES : WINDOW_BYTES) / 2;
    sendBufferBytes = options.bufferBytes("SO_SNDBUF", defaultBufferBytes);
    receiveBufferBytes = options.bufferBytes("SO_RCVBUF", defaultBufferBytes);
  }

  private int windowBytes() {
    return Math.max(
        0, sendBufferBytes + (peer == null ? 0 : peer.receiveBufferBytes) - unreadBytes);
  }

  boolean isSending() {
    return !inFlight.isEmpty();
  }

  /// Returns whether any sent data is unacknowledged, because it is still in flight or does not fit
  /// into the peer's receive buffer.
  boolean hasUnacknowledged() {
    return failure == null
        && peer != null
        && (isSending() || unreadBytes > peer.receiveBufferBytes);
  }

  /// Sets the readiness callback.
  ///
  /// @param action the callback to run whenever the socket's readiness may have changed. It must
  ///   not block
  void onChange(Runnable action) {
    onChange = action;
  }

  /// Returns whether the handshake has completed.
  ///
  /// @throws IOException if the connection attempt has failed, or the socket is closed
  boolean isEstablished() throws IOException {
    Order.acquire(Order.NETWORK);
    requireOpen();
    if (!established && failure != null) {
      ThreadObserver.current().onConnectFailed(this);
      throw new ConnectException(failure.description);
    }
    return established;
  }

  /// Orders the calling thread after everything that the peer has sent.
  void followPeer() {
    Order.acquire(peer);
  }

  boolean isConnected() {
    return established;
  }

  boolean isClosed() {
    return closed;
  }

  boolean isBroken() {
    return failure != null;
  }

  boolean isWritable() {
    return established && windowBytes() > 0;
  }

  /// Whether [#read] would return 0.
  boolean readWouldBlock() {
    return received.isEmpty() && !inputEnded && !closed && failure == null;
  }

  int available() {
    followPeer();
    return received.stream().mapToInt(ByteBuffer::remaining).sum();
  }

  /// Reads the available bytes. Data that arrived before a reset can still be read.
  ///
  /// @return the number of bytes read, 0 if none are available yet, or -1 at the end of the stream
  int read(byte[] into, int offset, int length) throws IOException {
    followPeer();
    requireOpen();
    int count = 0;
    while (count < length && !received.isEmpty()) {
      ByteBuffer next = received.getFirst();
      int chunkBytes = Math.min(length - count, next.remaining());
      next.get(into, offset + count, chunkBytes);
      count += chunkBytes;
      if (!next.hasRemaining()) {
        received.removeFirst();
      }
    }
    if (count > 0 && peer != null && requests != null) {
      peer.onRead(count);
      if (isServerEnd) {
        requests.onServerRead(count);
      } else {
        requests.onClientRead(into, offset, count);
      }
    } else if (inputEnded || (writeFailed && !readFailed && !owner.host().isShared())) {
      count = -1;
    } else if (failure != null) {
      readFailed = true;
      throw new SocketException(failure.description);
    }
    ThreadObserver.current().onRead(this, count);
    return count;
  }

  /// Writes as many bytes as fit into the window, and returns their number, which may be 0.
  int write(byte[] from, int offset, int length) throws IOException {
    requireOpen();
    if (outputEnded || failure != null) {
      followPeer();
      throw new SocketException(writeFailure());
    }
    int count = Math.min(length, windowBytes());
    unreadBytes += count;
    Home.onEmitted("sends", from, offset, count);
    if (count > 0 && requests != null) {
      RequestSplitter.Write write =
          isServerEnd
              ? requests.onServerWrite()
              : requests.onClientWrite(network.queue().nowNanos(), from, offset, count);
      ThreadObserver.current().onWrite(this, write.beginsRequest(), from, offset, count);
      if (connection != null) {
        connection.beforeWrite(this, write.beginsTurn(), ByteBuffer.wrap(from, offset, count));
      }
    }
    ThreadObserver.current().onWritten();
    if (failure != null || closed) {
      return count;
    }
    for (int at = offset, end = offset + count; at < end; ) {
      int chunkBytes = network.segmentBytes(end - at);
      PacketText text = at == offset ? PacketText.of(from, offset, count, serverPort()) : null;
      send(Kind.DATA, Arrays.copyOfRange(from, at, at + chunkBytes), text);
      at += chunkBytes;
    }
    return count;
  }

  /// Sends one byte of urgent data. Programs use this to detect a broken connection, so it throws
  /// in the same cases as [#write]. An open peer discards the byte, unless `SO_OOBINLINE` is set.
  ///
  /// @return false if the window is full
  boolean writeUrgent(byte data) throws IOException {
    boolean discarded = peer != null && !peer.closed && !peer.options.isOn("SO_OOBINLINE");
    int length = discarded ? 0 : 1;
    return write(new byte[] {data}, 0, length) == length;
  }

  private String writeFailure() {
    if (failure == null || readFailed || writeFailed || (inputEnded && failure == Failure.RESET)) {
      return "Broken pipe";
    }
    writeFailed = true;
    return failure == Failure.RESET ? "Connection reset by peer" : failure.description;
  }

  void shutdownOutput() {
    if (!outputEnded && !closed && failure == null) {
      outputEnded = true;
      sentFinFirst = !inputEnded;
      send(Kind.FIN);
    }
  }

  /// Closes this end. Written data is still delivered, but unread input causes a reset.
  void close() {
    if (established && received.isEmpty()) {
      shutdownOutput();
      if (holdsPort && sentFinFirst && !closed && failure == null) {
        owner.host().tcpPorts.beginTimeWait(Binding.of(local, options), network.queue().nowNanos());
      }
      release();
    } else {
      abort();
    }
  }

  /// Like [#close], but a linger time of 0 resets the connection.
  void closeOrAbort() {
    if (options.number("SO_LINGER") == 0) {
      abort();
    } else {
      close();
    }
  }

  /// Closes with a reset. Nothing is retransmitted any more.
  void abort() {
    if (!closed && failure == null) {
      reset();
    }
    release();
  }

  /// Drops the connection after a power loss, without notifying the peer.
  void dropSilently() {
    drop(Failure.RESET);
    release();
  }

  private void requireOpen() throws SocketException {
    if (closed) {
      throw new SocketException("Socket closed");
    }
  }

  private void release() {
    ThreadObserver.current().onClose(this);
    closed = true;
    received.clear();
    owner.host().tcpPorts.ends.remove(this);
    keepAlive.update();
    onChange.run();
  }

  private void reset() {
    failure = Failure.RESET;
    send(Kind.RESET);
  }

  void drop(Failure cause) {
    failure = failure == null ? cause : failure;
    inFlight.clear();
    keepAlive.update();
    onChange.run();
    if (peer != null && peer.awaitsHandshakeOf(this)) {
      peer.peer = null;
      peer.send(Kind.SYN);
    }
  }

  /// Whether this client is still waiting for the server's SYN-ACK, and so must retransmit its SYN.
  private boolean awaitsHandshakeOf(TcpEnd server) {
    return server.equals(peer) && !established && !closed && failure == null;
  }

  private void onRead(int count) {
    boolean full = windowBytes() == 0;
    unreadBytes -= count;
    if (full || lingers()) {
      onChange.run();
    }
  }

  private boolean lingers() {
    return closed && options.number("SO_LINGER") > 0;
  }

  // ------------------------------------------------------------------------------------ keepalive

  /// Whether keepalive probes are needed. Connections within one machine get none: the probes could
  /// not fail, and their timer would keep the simulator from detecting a deadlock.
  boolean needsKeepAlive() {
    return established
        && !closed
        && failure == null
        && options.isOn("SO_KEEPALIVE")
        && otherMachine() != owner.machine();
  }

  long idleNanos() {
    return keepAlive.idleNanos();
  }

  /// Sends a keepalive probe, whose round trip takes no time.
  void probe() {
    if (peer == null || !passes()) {
      return;
    }
    if (peer.failure != null || policy() == Connection.Policy.REJECT) {
      drop(Failure.RESET);
    } else {
      keepAlive.onPeerActivity();
      peer.keepAlive.onPeerActivity();
    }
  }

  // ---------------------------------------------------------------------------------- the network

  private int serverPort() {
    return (isServerEnd ? local : remote).getPort();
  }

  private void send(Kind kind) {
    send(
        kind,
        NO_DATA,
        kind.description.isEmpty() ? null : PacketText.of(kind.description + serverPort()));
  }

  private void send(Kind kind, byte[] data, @Nullable PacketText text) {
    Order.release(this);
    long now = network.queue().nowNanos();
    long delay = network.delayNanos(owner.machine(), otherMachine(), data.length);
    inFlight.add(new Segment(kind, data, now, now + delay, text));
    if (inFlight.size() == 1) {
      awaitArrival();
    }
  }

  private void awaitArrival() {
    long nanos = Math.max(network.queue().nowNanos(), inFlight.getFirst().arrivesNanos);
    network.queue().at(nanos, this::deliver);
  }

  private void deliver() {
    Segment next = inFlight.peekFirst();
    if (next == null) {
      return;
    }
    if (owner.hasLostPower() || policy() == Connection.Policy.REJECT) {
      drop(Failure.RESET);
    } else if (!passes()) {
      report(next, true);
      retransmit();
    } else if (stalls(next) && peer != null) {
      report(next, false);
      if (next.data.length > 1) {
        byte[] part = Arrays.copyOf(next.data, next.data.length - 1);
        peer.onSegment(new Segment(Kind.DATA, part, next.sentNanos, next.arrivesNanos, null), this);
      }
      retransmit();
    } else {
      report(next, false);
      retransmissions = 0;
      keepAlive.onPeerActivity();
      inFlight.removeFirst();
      if (!inFlight.isEmpty()) {
        awaitArrival();
      } else if (lingers()) {
        onChange.run();
      }
      if (next.kind == Kind.SYN) {
        onSynArrived();
      } else if (peer != null) {
        peer.onSegment(next, this);
      }
    }
  }

  /// Tells the connection if the arriving segment ends a reply, and returns whether it stalls.
  private boolean stalls(Segment next) {
    return isServerEnd
        && connection != null
        && connection.awaitsEndOfReply()
        && next.kind == Kind.DATA
        && inFlight.stream().skip(1).noneMatch(each -> each.kind == Kind.DATA)
        && connection.onEndOfReply();
  }

  private void report(Segment segment, boolean lost) {
    if (segment.text != null && !(lost && retransmissions > 0)) {
      network.report(owner.machine(), otherMachine(), segment.sentNanos, lost, segment.text);
    }
  }

  private @Nullable Backlog listener() {
    Host host = network.route(owner.host(), remote.getAddress());
    return host == null ? null : host.tcpPorts.find(remote, local);
  }

  private int otherMachine() {
    if (peer != null) {
      return peer.owner.machine();
    }
    Backlog port = listener();
    if (port != null) {
      return port.owner.machine();
    }
    Host host = network.route(owner.host(), remote.getAddress());
    return host == null || host.equals(owner.host()) ? owner.machine() : host.machine;
  }

  private Connection.Policy policy() {
    return connection == null ? Connection.Policy.FORWARD : connection.policy();
  }

  /// Decides whether the next segment reaches the other machine, or is lost.
  private boolean passes() {
    int other = otherMachine();
    Backlog port = peer == null ? listener() : null;
    return policy() != Connection.Policy.DISCARD
        && !network.isFormer(remote.getAddress())
        && network.passes(owner.machine(), other, true)
        && (port == null || !port.isFull())
        && !network.loses(owner.machine(), other);
  }

  private void retransmit() {
    if (failure != null || retransmissions == RETRANSMISSIONS_MAX) {
      drop(Failure.TIMED_OUT);
    } else {
      long nanos = Math.min(RETRANSMIT_NANOS << retransmissions++, RETRANSMIT_NANOS_MAX);
      network.queue().in(nanos, this::deliver);
    }
  }

  /// Accepts or refuses the connection when the SYN reaches the server's machine.
  private void onSynArrived() {
    Backlog listener = listener();
    if (listener == null || !listener.listensAt(remote)) {
      network.onHandshake(otherMachine(), remote.getPort(), false);
      long delay = network.delayNanos(otherMachine(), owner.machine(), 0);
      network.queue().in(delay, () -> drop(Failure.REFUSED));
      return;
    }
    TcpEnd server =
        new TcpEnd(
            listener.owner, /* local= */ remote, /* remote= */ local, listener.options.copy());
    connection = owner.host().equals(server.owner.host()) ? null : new Connection(this, server);
    server.connection = connection;
    peer = server;
    server.peer = this;
    network.onHandshake(otherMachine(), remote.getPort(), true);
    requests = new RequestSplitter(server.owner.host().name, network.calls());
    server.requests = requests;
    server.isServerEnd = true;
    server.holdsPort = true;
    server.established = true;
    server.keepAlive.update();
    server.send(Kind.SYN_ACK);
    listener.add(server);
  }

  private void onSegment(Segment segment, TcpEnd sender) {
    if (segment.kind == Kind.RESET) {
      drop(Failure.RESET);
    } else if (failure != null || (closed && segment.kind == Kind.DATA)) {
      // A segment for an unknown connection is answered with a reset.
      long delay = network.delayNanos(owner.machine(), sender.owner.machine(), 0);
      network.queue().in(delay, () -> sender.drop(Failure.RESET));
    } else {
      keepAlive.onPeerActivity();
      if (!established) {
        established = true;
        keepAlive.update();
      }
      inputEnded |= segment.kind == Kind.FIN;
      if (segment.kind == Kind.DATA) {
        network.onReceived(owner.machine(), segment.data.length);
        received.add(ByteBuffer.wrap(segment.data));
      }
      onChange.run();
    }
  }
}
