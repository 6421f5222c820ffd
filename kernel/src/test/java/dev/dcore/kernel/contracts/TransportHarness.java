package dev.dcore.kernel.contracts;

import dev.dcore.kernel.transport.Address;

/// The environment for [TransportContract]: endpoints on a network that may delay traffic but never
/// loses, duplicates or reorders it.
public interface TransportHarness extends World {
  /// Opens an endpoint on a free address. An implementation creates `new TransportEndpoint(loop,
  /// crash)`, passes [TransportEndpoint#deliver] to its transport as the event sink, and calls
  /// [TransportEndpoint#attach].
  TransportEndpoint open();

  /// Opens a new endpoint on the address of a crashed endpoint.
  TransportEndpoint reopen(Address address);

  /// Returns an address on a live host that nothing listens on.
  Address deadAddress();

  /// Returns how many bytes of a stream can sit between the outbox and the receive window without
  /// the transport counting them: the size of the OS socket buffers, or 0.
  long uncountedBytes();

  /// Flushes in-flight events by having the endpoint send itself a frame and waiting for that
  /// frame.
  ///
  /// @return whether the frame arrived
  default boolean settle(TransportEndpoint endpoint) {
    int before = endpoint.frameCount();
    endpoint.onLoop(
        port -> port.sendStream(endpoint.address(), 0, TestFrames.frame(0, TestFrames.BYTES_MIN)));
    return await(() -> endpoint.frameCount() > before);
  }
}
