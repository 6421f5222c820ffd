package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.node.internal.context.NodeContext;

/// Guards the standalone store of a member whose user has not asked for one. Thread-safe.
///
/// Invariant: the member creates that store only while it is alone and has no seeds, and stops
/// using it once its cluster has a replicated store.
final class ImplicitStore {
  private final NodeContext context;
  private final boolean hasSeeds;
  private volatile boolean exists;
  private volatile boolean displaced;

  ImplicitStore(NodeContext context, boolean hasSeeds) {
    this.context = context;
    this.hasSeeds = hasSeeds;
    this.displaced = StoreChoice.hasMetReplicatedStore(context.dataDirectory());
  }

  /// Returns why neither this store nor gossip may serve a request, or [Refusal#NONE].
  Refusal displacement() {
    if (displaced || (!isAlone() && StoreChoice.hasMetReplicatedStore(context.dataDirectory()))) {
      displaced = true;
      return refusal(
          "is not part of its cluster's replicated store: start it with seeds and an empty"
              + " directory to use that store, or with --shared-keys=false"
              + " (NodeBuilder.sharedKeys) to use a standalone one");
    }
    return Refusal.NONE;
  }

  /// Returns why the store must not serve a request, or [Refusal#NONE].
  Refusal refusal() {
    Refusal displacement = displacement();
    if (!displacement.isEmpty() || exists || (isAlone() && !hasSeeds)) {
      return displacement;
    }
    if (StoreChoice.holdsStore(context.dataDirectory())) {
      exists = true;
      return Refusal.NONE;
    }
    return refusal(
        "shares no store with the other members: start all of them with --voters"
            + " (NodeBuilder.voters) or --coordinator gossip, or with --shared-keys=false for a"
            + " standalone store on each");
  }

  private boolean isAlone() {
    return context.stableViews().latest().filter(view -> view.size() > 1).isEmpty();
  }

  private Refusal refusal(String problem) {
    return new Refusal(ErrorCode.FAILED_PRECONDITION, context.name() + " " + problem);
  }
}
