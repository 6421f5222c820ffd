package dev.dcore.node.admin;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.MemberChange;
import dev.dcore.node.base.Implementation;

/// Converts membership changes to the JSON of the admin API.
@Internal
public final class MemberJson {
  private MemberJson() {}

  /// Converts a change to one line of the stream of membership changes.
  public static JsonObject of(MemberChange change) {
    return Implementation.of(AdminProvider.class).json(change);
  }
}
