package dev.dcore.node.admin;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.api.Json;
import dev.dcore.node.context.Handles;
import dev.dcore.node.store.StoreFeature;

/// Parts of routes that are not declared as endpoints yet.
final class GroupRoutes {
  private GroupRoutes() {}

  static Group group(Node node) throws RequestRefused {
    return store(node).groupRoutes().group();
  }

  static JsonObject named(Node node) {
    return Json.object(store(node).origin());
  }

  static JsonObject status(Node node) throws RequestRefused, InterruptedException {
    return Json.object(store(node).groupRoutes().status());
  }

  private static StoreFeature store(Node node) {
    return (StoreFeature)
        Handles.make().features(node).stream()
            .filter(StoreFeature.class::isInstance)
            .findFirst()
            .orElseThrow();
  }
}
