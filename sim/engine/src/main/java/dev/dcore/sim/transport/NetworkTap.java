package dev.dcore.sim.transport;

import dev.dcore.kernel.annotations.Internal;

/// Observes each message that processes send on the [SimNetwork], whether or not it arrives. Use it
/// for traffic statistics that need more detail than the network's counters.
@Internal
public interface NetworkTap {
  /// Ignores all traffic.
  NetworkTap NONE = new NetworkTap() {};

  /// Called when a process sends a datagram.
  ///
  /// @param from the sender's index
  /// @param frame the whole datagram; do not modify it
  default void datagram(int from, byte[] frame) {}

  /// Called when a process opens a stream.
  ///
  /// @param from the sender's index
  default void streamOpened(int from) {}

  /// Called when a process sends a frame on a stream.
  ///
  /// @param from the sender's index
  /// @param to the receiver's index
  /// @param frame the whole frame; do not modify it
  default void streamFrame(int from, int to, byte[] frame) {}

  /// The value that is passed instead of an arrival time if the message is lost.
  long LOST = -1;

  /// Called once the network has decided whether and when a datagram will arrive. It is called
  /// twice if the network duplicates the datagram.
  ///
  /// @param arrivesNanos the arrival time, or [#LOST]
  default void datagramPasses(int from, int to, byte[] frame, long arrivesNanos) {}

  /// Called when a stream frame has arrived or is lost.
  ///
  /// @param arrivedNanos the arrival time, or [#LOST]
  default void streamFramePassed(
      int from, int to, byte[] frame, long sentNanos, long arrivedNanos) {}

  /// Returns a tap that calls `first` and then `second`.
  static NetworkTap both(NetworkTap first, NetworkTap second) {
    return new NetworkTap() {
      @Override
      public void datagram(int from, byte[] frame) {
        first.datagram(from, frame);
        second.datagram(from, frame);
      }

      @Override
      public void streamOpened(int from) {
        first.streamOpened(from);
        second.streamOpened(from);
      }

      @Override
      public void streamFrame(int from, int to, byte[] frame) {
        first.streamFrame(from, to, frame);
        second.streamFrame(from, to, frame);
      }

      @Override
      public void datagramPasses(int from, int to, byte[] frame, long arrivesNanos) {
        first.datagramPasses(from, to, frame, arrivesNanos);
        second.datagramPasses(from, to, frame, arrivesNanos);
      }

      @Override
      public void streamFramePassed(
          int from, int to, byte[] frame, long sentNanos, long arrivedNanos) {
        first.streamFramePassed(from, to, frame, sentNanos, arrivedNanos);
        second.streamFramePassed(from, to, frame, sentNanos, arrivedNanos);
      }
    };
  }
}
