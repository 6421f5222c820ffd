package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A transport for nodes that run in the same process. It passes frames directly between their
/// event loops, without sockets.
///
/// Nodes are identified by the port of their address, and the host is ignored. No operating system
/// port is bound, so a port is available unless another node in this process uses it.
public final class InProcessTransport implements NodeTransport {
  private static final int PORT_MAX = 65_535;

  /// Maximum number of datagrams queued for a node; further datagrams are dropped. The queue
  /// absorbs a burst of gossip, and takes less than 16 MiB.
  private static final int DATAGRAMS_MAX = 8_192;

  private static final Map<Integer, InProcessTransport> NODES = new ConcurrentHashMap<>();
  private static final AtomicInteger LAST_PORT = new AtomicInteger();

  private final LoopThread thread;
  private final Address local;
  private final AtomicInteger queuedDatagrams = new AtomicInteger();
  private volatile boolean receiving;

  // The open outgoing streams, by peer and kind of traffic. This map and `inbound` are accessed
  // only on this node's event loop.
  private final Map<Way, InProcessStream> outbound = new HashMap<>();
  private final Map<Long, InProcessStream> inbound = new HashMap<>();
  private Address advertised;
  private Consumer<TransportEvent> sink = event -> {};
  private boolean closed;

  private InProcessTransport(LoopThread thread, Address local) {
    this.thread = thread;
    this.local = local;
    this.advertised = local;
  }

  /// Creates a transport on the port of `bindAddress`, or on any free port if that is 0. Implements
  /// [NodeTransport.Binder#bind].
  public static NodeTransport bind(LoopThread thread, InetSocketAddress bindAddress)
      throws IOException {
    for (int tries = 0; tries < PORT_MAX; tries++) {
      boolean anyPort = bindAddress.getPort() == 0;
      int port =
          anyPort
              ? Math.floorMod(LAST_PORT.getAndIncrement(), PORT_MAX) + 1
              : bindAddress.getPort();
      InProcessTransport node =
          new InProcessTransport(
              thread,
              NettyTransport.address(new InetSocketAddress(bindAddress.getAddress(), port)));
      if (NODES.putIfAbsent(port, node) == null) {
        return node;
      }
      if (!anyPort) {
        throw new BindException(
            "another node of this process has port " + port + ": choose another port");
      }
    }
    throw new IOException("the nodes of this process use all ports: stop some of them");
  }

  @Override
  public Address local() {
    return local;
  }

  @Override
  public void open(Address address, Consumer<TransportEvent> events, Refusals refusals) {
    advertised = address;
    sink = events;
    receiving = true;
  }

  /// Does nothing, because frames never leave the process.
  @Override
  public void protect(Encryption encryption) {}

  @Override
  public void close() {
    closed = true;
    receiving = false;
    NODES.remove(local.port(), this);
    outbound.values().forEach(InProcessStream::end);
    List.copyOf(inbound.values()).forEach(stream -> stream.refuse(InProcessStream.CLOSED_BY_PEER));
    outbound.clear();
    inbound.clear();
  }

  @Override
  public void sendDatagram(Address to, byte[] frame) {
    Invariant.check(frame.length <= DATAGRAM_BYTES_MAX, "a datagram exceeds the size limit");
    InProcessTransport peer = nodeAt(to);
    if (closed || peer == null || peer.queuedDatagrams.get() >= DATAGRAMS_MAX) {
      return;
    }
    peer.queuedDatagrams.incrementAndGet();
    TransportEvent received = new TransportEvent.DatagramReceived(advertised, frame);
    boolean _ =
        peer.later(
            () -> {
              peer.queuedDatagrams.decrementAndGet();
              peer.deliver(received);
            });
  }

  @Override
  public void send(Way way, long ticket, byte[] frame) {
    Invariant.check(frame.length <= STREAM_FRAME_BYTES_MAX, "a frame exceeds the size limit");
    if (closed) {
      return;
    }
    InProcessStream stream = outbound.get(way);
    if (stream == null) {
      InProcessTransport peer = nodeAt(way.to());
      stream = new InProcessStream(this, way, peer);
      outbound.put(way, stream);
      if (peer == null) {
        stream.refuse("no node of this process listens on port " + way.to().port());
      }
    }
    stream.send(ticket, frame);
  }

  @Override
  public void consumed(long inboundStream, int bytes) {
    InProcessStream stream = inbound.get(inboundStream);
    if (stream != null) {
      stream.consumed(bytes);
    }
  }

  private static @Nullable InProcessTransport nodeAt(Address to) {
    InProcessTransport node = NODES.get(to.port());
    return node == null || !node.receiving ? null : node;
  }

  /// Queues a task for this node's loop.
  ///
  /// @return false if the loop has stopped
  boolean later(Runnable task) {
    return thread.later(task);
  }

  /// Passes an event to this node, unless the transport is closed. Must be called on the node's
  /// event loop.
  void deliver(TransportEvent event) {
    if (!closed) {
      sink.accept(event);
    }
  }

  /// Handles a frame from another node.
  void onFrame(InProcessStream stream, byte[] frame) {
    if (closed) {
      stream.refuse(InProcessStream.CLOSED_BY_PEER);
    } else {
      inbound.put(stream.id(), stream);
      deliver(new TransportEvent.StreamReceived(stream.id(), stream.from(), frame));
    }
  }

  void onInboundEnded(InProcessStream stream) {
    inbound.remove(stream.id());
  }

  void forget(InProcessStream stream) {
    outbound.remove(stream.way(), stream);
  }

  Address advertised() {
    return advertised;
  }
}
