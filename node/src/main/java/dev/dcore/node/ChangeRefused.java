package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.ErrorCode;

/// Thrown if a [Configuration] change is rejected, because a member refused it or a concurrent
/// change was applied first. The rejected change has no effect.
@Api
public final class ChangeRefused extends KvStoreFailed {
  private static final long serialVersionUID = 1;
  private final String member;
  private final String reason;

  /// Creates a refusal with the code `CONFLICT`.
  ///
  /// @param member the member that refused the change
  /// @param reason the reason that it gave
  /// @param message the exception's message
  public ChangeRefused(String member, String reason, String message) {
    super(ErrorCode.CONFLICT, message);
    this.member = member;
    this.reason = reason;
  }

  /// Returns the member that refused the change, or that made the conflicting change.
  public String member() {
    return member;
  }

  /// Returns the reason that the member gave.
  public String reason() {
    return reason;
  }
}
