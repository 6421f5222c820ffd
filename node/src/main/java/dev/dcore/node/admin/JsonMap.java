package dev.dcore.node.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Exists only for binary compatibility. In release 0.1, the `json()` method of [AgentFacts]
/// returned a `Map`; it now returns a `JsonObject`. Code that was compiled against 0.1 still links
/// to the old signature. Because `AgentFacts` implements this interface, the compiler generates a
/// bridge method with that signature.
interface JsonMap {
  Map<String, @Nullable Object> json();
}
