package dev.dcore.sim.transport;

import java.util.Arrays;

/// Blocks UDP in a simulated network, while streams still pass.
public final class Firewall {
  private Firewall() {}

  /// Erases every datagram in transit, so that its receiver drops it.
  public static void blockDatagrams(SimNetwork network) {
    network.tap(
        NetworkTap.both(
            network.tap(),
            new NetworkTap() {
              @Override
              public void datagramPasses(int from, int to, byte[] frame, long arrivesNanos) {
                Arrays.fill(frame, (byte) 0);
              }
            }));
  }
}
