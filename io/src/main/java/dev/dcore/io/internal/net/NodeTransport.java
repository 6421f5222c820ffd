package dev.dcore.io.internal.net;

import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.util.function.Consumer;

/// A node's [Transport], together with the methods that open, configure and close it.
public interface NodeTransport extends Transport {
  /// Binds a node's address. Nothing is received until the transport is opened.
  @FunctionalInterface
  interface Binder {
    /// Binds the address. This blocks briefly, so it must not be called on the event loop.
    ///
    /// @param where the address to listen on; port 0 picks a free port
    /// @throws IOException if binding fails; the message is suitable for the user
    NodeTransport bind(LoopThread thread, InetSocketAddress where) throws IOException;
  }

  /// Sends a frame to a peer. Each peer has one stream for the cluster's protocols and one for
  /// application data, and `way` selects the peer and the stream. The `ticket` is the sender's ID
  /// for the frame, and is reported back if the stream is full.
  void send(Way way, long ticket, byte[] frame);

  @Override
  default void sendStream(Address to, long ticket, byte[] frame) {
    send(new Way(to, false), ticket, frame);
  }

  @Override
  default void sendData(Address to, long ticket, byte[] frame) {
    send(new Way(to, true), ticket, frame);
  }

  /// Returns the address on which this transport listens.
  Address local();

  /// Checks that this transport can send to an address at all. For example, an IPv4 socket cannot
  /// reach an IPv6 address.
  ///
  /// @throws NoRouteToHostException if the address can never be reached
  default void checkReachable(Address to) throws NoRouteToHostException {}

  /// Enables encryption, or changes its settings. Streams with peers that are no longer trusted are
  /// closed at once. Called on the loop, or before [#open].
  void protect(Encryption encryption);

  /// A listener for streams that either end has refused.
  @FunctionalInterface
  interface Refusals {
    /// Called when this node has refused a stream that a peer opened.
    void refused(Address peer, String reason);

    /// Called when an outbound stream has failed because the two nodes disagree about encryption,
    /// trust or transport. The node receives the `StreamClosed` event afterwards.
    default void mismatched(Address peer, Mismatch.Kind kind, String reason) {}
  }

  /// Starts receiving. Called once, on the loop.
  ///
  /// @param advertised the address at which peers reach this node
  void open(Address advertised, Consumer<TransportEvent> events, Refusals refusals);

  /// Closes all sockets and streams at once. Called on the loop; no event follows.
  void close();
}
