package dev.dcore.node.adminserver;

import dev.dcore.io.coordinators.Holding;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.node.Subscription;
import dev.dcore.node.base.InheritedGrants;
import dev.dcore.node.context.Feature;
import dev.dcore.node.store.StoreFeature;
import dev.dcore.node.store.StoreId;
import java.util.List;

/// Makes a request's writes a holder's, if it names [InheritedGrants].
record RequestGrants(StoreFeature store) {
  private static final int BAD_REQUEST = 400;

  static RequestGrants of(List<Feature> features) {
    return new RequestGrants(
        (StoreFeature)
            features.stream().filter(StoreFeature.class::isInstance).findFirst().orElseThrow());
  }

  /// Puts the calling thread under the request's grants, until the result is closed.
  Subscription enter(Request request) throws RequestRefused {
    String grants = request.header(InheritedGrants.HEADER);
    if (grants == null || request.method().equals("GET")) {
      return () -> {};
    }
    try {
      var _ = InheritedGrants.fence(grants, InheritedGrants.UNKNOWN_STORE);
    } catch (IllegalArgumentException e) {
      throw new RequestRefused(BAD_REQUEST, String.valueOf(e.getMessage()));
    }
    // Only a write looks up the store's id, so that a lease's renewal does not wait for it.
    Holding holding =
        Holding.inherit(
            store.sharedKeyValues().store(),
            () -> InheritedGrants.fence(grants, StoreId.of(store)));
    return holding::exit;
  }
}
