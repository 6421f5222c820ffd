package dev.dcore.node.internal.base;

import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.kernel.internal.base.Bytes;

/// The format of the admin API's bearer tokens, which agents and clients share.
public final class Tokens {
  /// The prefix of every token that is granted to a user, as opposed to an agent's own token. A
  /// client sends such a token to another machine only over HTTPS.
  public static final String GRANTED = "access-";

  private static final int BYTES = 16;

  private Tokens() {}

  /// Returns a cryptographically random string.
  public static String random() {
    return JoinToken.random(BYTES);
  }

  /// Returns the form in which agents store a token.
  public static String hash(String token) {
    return JoinToken.hash(Bytes.utf8(token));
  }

  /// Returns the message for a token that the agent does not know.
  public static String unknown(String token) {
    return token.startsWith(GRANTED)
        ? "the token is wrong, or was revoked or replaced: ask for a new one"
        : "the token is missing or wrong: see the file `token` in the data directory";
  }
}
