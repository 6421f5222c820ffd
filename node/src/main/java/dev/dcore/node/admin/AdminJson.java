package dev.dcore.node.admin;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.stable.StableView;
import dev.dcore.node.Explanation;
import dev.dcore.node.MemberChange;
import dev.dcore.node.base.Implementation;
import dev.dcore.node.json.JsonLine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts members, views and explanations to the JSON of the admin API.
///
/// @deprecated Use [MemberJson], or query the agent with an [AdminClient].
@Internal
@Deprecated(since = "0.2")
public final class AdminJson {
  private AdminJson() {}

  public static Map<String, @Nullable Object> member(Member member) {
    Map<String, @Nullable Object> json = MemberJson.of(member);
    json.remove("protocols"); // This class keeps to the fields of release 0.1.
    return json;
  }

  public static List<Map<String, @Nullable Object>> members(List<Member> members) {
    return members.stream().map(AdminJson::member).toList();
  }

  /// Converts a stable view, the member list that the cluster has agreed on, to JSON.
  ///
  /// @param members the node's current gossip-based member list, with the local node first
  public static Map<String, @Nullable Object> stableView(StableView view, List<Member> members) {
    return Implementation.of(AdminProvider.class).json(view, members);
  }

  public static Map<String, @Nullable Object> change(MemberChange change) {
    return MemberJson.of(change);
  }

  public static Map<String, @Nullable Object> explanation(Explanation explanation) {
    return Implementation.of(AdminProvider.class).json(explanation);
  }

  /// Serializes JSON on a single line.
  public static String text(Object json) {
    return new String(JsonLine.of(json), StandardCharsets.UTF_8).stripTrailing();
  }
}
