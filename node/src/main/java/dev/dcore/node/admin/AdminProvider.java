package dev.dcore.node.admin;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.stable.StableView;
import dev.dcore.node.Explanation;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Node;
import java.util.List;

/// Lets this package's static methods call their implementation, which is in another package. This
/// service provider interface is public only so that the other package can implement it.
@Internal
public interface AdminProvider {
  /// See [AdminServer#routes].
  Routes routes(Node node, String token, AgentFacts facts, List<Routes.Subject> extraRoutes);

  /// See [MemberJson#of(Member)].
  JsonObject json(Member member);

  /// See [MemberJson#of(MemberChange)].
  JsonObject json(MemberChange change);

  /// Converts the failure detector's explanation of a member's state to the JSON of the admin API.
  JsonObject json(Explanation explanation);

  /// Converts a stable view (the agreed member list) to the JSON of the admin API.
  JsonObject json(StableView view, List<Member> members);
}
