package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.identity.ClusterIds;
import dev.dcore.kernel.internal.identity.Entropy;
import dev.dcore.kernel.internal.identity.SavedIdentity;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.SlotFiles;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.internal.storage.SlotPairInput;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads or creates the node's identity, and increments its boot number, which counts how often the
/// node has started. Later it also saves the ids of the node's cluster.
///
/// Invariant: the new boot number is durable before the node starts. The membership protocol
/// derives its incarnation numbers from the boot number, so a restarted node never reuses one.
final class Boot {
  private final SlotFiles files;
  private final Entropy entropy;
  private final Consumer<SavedIdentity> onBooted;
  private final Loop loop;
  private @Nullable SavedIdentity inFlight;
  private @Nullable SavedIdentity durable;

  /// The newest value to save. If it differs from [#durable], a write is in flight or has failed.
  private @Nullable SavedIdentity latest;

  private boolean booted;
  private boolean writeFailed;

  Boot(SharedDisk disk, Entropy entropy, Consumer<SavedIdentity> onBooted, Loop loop) {
    this.loop = loop;
    this.entropy = entropy;
    this.files =
        new SlotFiles(
            disk, new SlotPair(), IdentityFiles.NAME, SlotPair.SLOT_BYTES_MAX, this::onResult);
    this.onBooted = onBooted;
  }

  void start() {
    files.step(loop.nowNanos(), new SlotPairInput.Load());
  }

  /// Saves the ids of the cluster that the node has joined or founded.
  void saveCluster(ClusterIds cluster) {
    SavedIdentity last = Invariant.present(latest, "the node must start before it joins a cluster");
    boolean idle = last.equals(durable);
    latest = new SavedIdentity(last.identity(), cluster);
    if (idle && !writeFailed) {
      store(loop.nowNanos(), latest);
    }
  }

  private void onResult(long nowNanos, SlotPairEffect.Result result) {
    switch (result) {
      case SlotPairEffect.Empty _ ->
          store(
              nowNanos, new SavedIdentity(new NodeIdentity(entropy.nextId(), 1), ClusterIds.NONE));
      case SlotPairEffect.Loaded(byte[] value) -> {
        SavedIdentity last = SavedIdentity.decode(value);
        store(nowNanos, new SavedIdentity(last.identity().nextBoot(), last.cluster()));
      }
      case SlotPairEffect.Damaged _ ->
          loop.halt(
              "both copies of this node's identity are damaged; restore identity.0 or "
                  + "identity.1, or start with an empty directory as a new member");
      case SlotPairEffect.Stored _ -> onStored(nowNanos);
      case SlotPairEffect.StoreFailed(String reason) -> {
        writeFailed = true;
        if (booted) {
          loop.trace(new RuntimeTrace.ClusterNotKept(reason));
        } else {
          loop.halt("the identity cannot be saved: " + reason);
        }
      }
    }
  }

  private void onStored(long nowNanos) {
    SavedIdentity done = Invariant.present(inFlight, "no write was in flight");
    durable = done;
    if (!booted) {
      booted = true;
      onBooted.accept(done);
    } else if (!done.equals(latest)) {
      store(nowNanos, Invariant.present(latest, "there is no identity to save"));
    }
  }

  private void store(long nowNanos, SavedIdentity next) {
    inFlight = next;
    latest = next;
    files.step(nowNanos, new SlotPairInput.Store(next.encode()));
  }
}
