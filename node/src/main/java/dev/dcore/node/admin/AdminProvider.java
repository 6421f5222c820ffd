package dev.dcore.node.admin;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.Node;
import java.util.List;

/// Lets this package's static methods call their implementation, which is in another package. This
/// service provider interface is public only so that the other package can implement it.
@Internal
public interface AdminProvider {
  /// See [AdminServer#routes].
  Routes routes(Node node, String token, AgentFacts facts, List<Routes.Subject> extraRoutes);
}
