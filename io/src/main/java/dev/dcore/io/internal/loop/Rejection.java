package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.Mismatch;
import dev.dcore.io.internal.security.LoopbackKey;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.util.List;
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
  private final Consumer<String> giveUp;
  private volatile @Nullable Address rejectedBy;
  private boolean joining;
  private boolean reasonReported;
  private boolean warned;

  /// Creates a detector.
  ///
  /// @param outlet the listener that receives the reason why this node cannot join
  /// @param key the node's key, if it has one instead of a certificate
  /// @param giveUp stops a node that is still joining, for the given reason. Any thread may call it
  Rejection(Consumer<Delivery> outlet, @Nullable LoopbackKey key, Consumer<String> giveUp) {
    this.outlet = outlet;
    this.key = key;
    this.giveUp = giveUp;
  }

  /// Returns the last peer that rejected this node's certificate. The result is cleared when a
  /// stream frame arrives from any member.
  Optional<Address> rejectedBy() {
    return Optional.ofNullable(rejectedBy);
  }

  boolean isJoining() {
    return joining;
  }

  void onPhase(Phase phase) {
    joining = phase == Phase.JOINING;
    reasonReported = false;
  }

  void onMismatch(Address peer, Mismatch.Kind kind, String reason) {
    if (kind == Mismatch.Kind.OWN_CERTIFICATE) {
      rejectedBy = peer;
    }
    if (joining && key != null && kind != Mismatch.Kind.PROTOCOL) {
      Thread.startVirtualThread(() -> giveUpIfCertifiable(peer));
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

  /// Stops a node whose seed has come up after it, with a CA of the same user. A node gets its
  /// certificate only at its start, so waiting would never help. The user's own registry decides,
  /// so that a stranger at the seed's port cannot stop the node. Reads files.
  private void giveUpIfCertifiable(Address seed) {
    if (LocalMembers.authority(List.of(seed)) != null) {
      giveUp.accept(
          "the node started before its cluster at "
              + seed
              + ", so it has no certificate: start it again");
    }
  }

  private String withAdvice(String reason) {
    return key == null
        ? reason
        : reason
            + ". This node has only its user's loopback key, in "
            + key.place()
            + ": run it as the cluster's user, or give it the cluster's --authority-dir,"
            + " --join-token-file or --insecure";
  }

  void onNetwork(TransportEvent event) {
    if (rejectedBy != null && event instanceof TransportEvent.StreamReceived) {
      rejectedBy = null;
    }
  }
}
