package dev.dcore.node.admin;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.MemberChange;
import dev.dcore.node.api.Json;
import dev.dcore.node.members.MembersApi.Change;
import dev.dcore.node.members.MembersApi.MemberInfo;
import java.util.List;

/// Members and their changes as the admin API shows them.
public final class MemberJson {
  private MemberJson() {}

  public static List<JsonObject> list(List<Member> members) {
    return members.stream().map(MemberJson::of).toList();
  }

  /// `rttMillis` is null for the node itself and while there is no measurement.
  public static JsonObject of(Member member) {
    return Json.object(MemberInfo.of(member));
  }

  /// A line of the stream of membership changes.
  public static JsonObject of(MemberChange change) {
    return Json.object(Change.of(change));
  }
}
