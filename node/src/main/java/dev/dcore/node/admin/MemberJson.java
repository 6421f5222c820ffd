package dev.dcore.node.admin;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.MemberChange;
import dev.dcore.node.base.Implementation;
import java.util.List;

/// Converts members and membership changes to the JSON of the admin API.
@Internal
public final class MemberJson {
  private MemberJson() {}

  public static List<JsonObject> list(List<Member> members) {
    return members.stream().map(MemberJson::of).toList();
  }

  /// Converts a member to JSON. The field `rttMillis` (the round-trip time) is null for the local
  /// node, and for a member that has not been measured yet.
  public static JsonObject of(Member member) {
    return Implementation.of(AdminProvider.class).json(member);
  }

  /// Converts a change to one line of the stream of membership changes.
  public static JsonObject of(MemberChange change) {
    return Implementation.of(AdminProvider.class).json(change);
  }
}
