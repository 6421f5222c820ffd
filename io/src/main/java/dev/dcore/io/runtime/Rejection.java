package dev.dcore.io.runtime;

import dev.dcore.io.transport.Encryption;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.TransportEvent;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Notices that other nodes turn this one away before any message is exchanged. To the protocols
/// that looks like a broken network. Confined to the loop, except for [#by].
final class Rejection {
  private final Consumer<Delivery> outlet;
  private volatile @Nullable Address by;
  private boolean joining;
  private boolean explained;

  /// @param outlet gets the reason why a node is not let in
  Rejection(Consumer<Delivery> outlet) {
    this.outlet = outlet;
  }

  /// The last peer that refused this node's certificate, unless a member has sent a frame since.
  Optional<Address> by() {
    return Optional.ofNullable(by);
  }

  void onPhase(Phase phase) {
    joining = phase == Phase.JOINING;
    explained = false;
  }

  void onNetwork(TransportEvent event) {
    if (event instanceof TransportEvent.StreamClosed(Address to, String reason)) {
      if (Encryption.isDistrust(reason)) {
        by = to;
      }
      // The first seed is enough: the others would say the same in turn.
      if (joining && !explained && Encryption.isMismatch(reason)) {
        explained = true;
        outlet.accept(new Delivery.PhaseChanged(Phase.JOINING, to + ": " + reason));
      }
    } else if (by != null && event instanceof TransportEvent.StreamReceived) {
      by = null;
    }
  }
}
