package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;

/// A change of the [Configuration] did not take effect, because a member refused it or another
/// change came first. Nothing was changed.
public final class ChangeRefused extends KvStoreFailed {
  private static final long serialVersionUID = 1;
  private final String member;
  private final String reason;

  public ChangeRefused(String member, String reason, String sentence) {
    super(ErrorCode.CONFLICT, sentence);
    this.member = member;
    this.reason = reason;
  }

  /// The member that refused it, or whose change came first.
  public String member() {
    return member;
  }

  /// Why, in that member's words.
  public String reason() {
    return reason;
  }
}
