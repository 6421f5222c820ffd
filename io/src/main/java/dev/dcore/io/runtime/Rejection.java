package dev.dcore.io.runtime;

import dev.dcore.io.identity.LoopbackKey;
import dev.dcore.io.transport.Mismatch;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.TransportEvent;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Detects when peers reject this node's connections, for example because they distrust its
/// certificate. To the cluster's protocols, a rejection looks like a network failure, so this class
/// lets the node report the real cause. Confined to the event loop, except for [#rejectedBy].
final class Rejection {
  private final Consumer<Delivery> outlet;
  private final @Nullable LoopbackKey key;
  private volatile @Nullable Address rejectedBy;
  private boolean joining;
  private boolean reasonReported;
  private boolean warned;

  /// Creates a detector.
  ///
  /// @param outlet the listener that receives the reason why this node cannot join
  /// @param key the node's key, if it has one instead of a certificate
  Rejection(Consumer<Delivery> outlet, @Nullable LoopbackKey key) {
    this.outlet = outlet;
    this.key = key;
  }

  /// Returns the last peer that rejected this node's certificate. The result is cleared when a
  /// stream frame arrives from any member.
  Optional<Address> rejectedBy() {
    return Optional.ofNullable(rejectedBy);
  }

  void onPhase(Phase phase) {
    joining = phase == Phase.JOINING;
    reasonReported = false;
  }

  void onMismatch(Address peer, Mismatch.Kind kind, String reason) {
    if (kind == Mismatch.Kind.OWN_CERTIFICATE) {
      rejectedBy = peer;
    }
    // While joining, report only the first rejection. Other peers would give the same reason.
    if (joining && !reasonReported) {
      reasonReported = true;
      String detail = peer + ": " + withAdvice(reason);
      outlet.accept(new Delivery.PhaseChanged(Phase.JOINING, detail));
      if (key != null && !warned) {
        warned = true;
        LoggerFactory.getLogger(Rejection.class).warn("The node cannot join {}", detail);
      }
    }
  }

  private String withAdvice(String reason) {
    return key == null
        ? reason
        : reason
            + ". This node has only its user's loopback key, in "
            + key.place()
            + ": if it started before a cluster that has a CA, restart it to get a certificate;"
            + " otherwise run it as the cluster's user, or give it the cluster's --authority-dir,"
            + " --join-token-file or --insecure";
  }

  void onNetwork(TransportEvent event) {
    if (rejectedBy != null && event instanceof TransportEvent.StreamReceived) {
      rejectedBy = null;
    }
  }
}
