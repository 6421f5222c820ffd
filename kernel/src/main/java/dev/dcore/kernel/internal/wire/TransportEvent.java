package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.transport.Address;

/// Events of the network, delivered on the node's loop.
public sealed interface TransportEvent {
  /// A datagram has arrived.
  ///
  /// @param from the packet's source address, which an attacker can forge
  record DatagramReceived(Address from, byte[] frame) implements TransportEvent {}

  /// A frame has arrived on a stream.
  ///
  /// @param inboundStream the stream's id, to be passed to [Transport#consumed]
  /// @param from the remote address of the stream, which may differ from the address at which the
  ///   peer listens
  record StreamReceived(long inboundStream, Address from, byte[] frame) implements TransportEvent {}

  /// A frame was dropped because the send queue to this peer was full.
  ///
  /// @param ticket the id that the sender gave the frame
  record StreamFull(Address to, long ticket) implements TransportEvent {}

  /// The send queue to this peer was full and is now half empty.
  record StreamWritable(Address to) implements TransportEvent {}

  /// The peer's machine refused a new stream, as it does when no process listens at the address.
  /// The stream's [StreamClosed] follows. A timeout or a failed handshake is not a refusal.
  record ConnectionRefused(Address to) implements TransportEvent {}

  /// The outgoing stream to this peer has closed, and its queued frames are lost.
  record StreamClosed(Address to, String reason) implements TransportEvent {}
}
