package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Mix;

/// Identifies a client session, within which retried commands are deduplicated. The log position
/// makes the id unique, so that delayed messages of an old session are not mistaken for those of a
/// new one. The nonce prevents a match with a session that has the same position in another
/// cluster, or in a state restored from a backup.
///
/// @param opened the position of the entry that opened the session; 0 for no session
/// @param nonce a random number chosen by the client
@Internal
public record SessionId(long opened, long nonce) {
  /// No session: a command is applied each time it appears in the log.
  public static final SessionId NONE = new SessionId(0, 0);

  public SessionId {
    if (opened < 0) {
      throw new IllegalArgumentException("opened must not be negative");
    }
  }

  /// Written by hand because it runs for every command, and a record's generated method is slow
  /// without the optimising compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof SessionId(long otherOpened, long otherNonce)
        && otherOpened == opened
        && otherNonce == nonce;
  }

  @Override
  public int hashCode() {
    return (int) Mix.combine(opened, nonce);
  }
}
