package dev.dcore.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.io.internal.security.PasswordKey;
import dev.dcore.kernel.internal.store.access.Accounts;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Issues and verifies the auth tokens of etcd's users. A token is signed with the user's
/// [PasswordKey], so it is valid on every member, and a change of password invalidates it.
///
/// ```text
/// token    claim "." signature, each in URL-safe Base64
/// claim    auth revision (8 bytes), login time in milliseconds (8 bytes), user name (UTF-8)
/// ```
///
/// Confined to the event loop of the [Port], except for [#issue].
final class Tokens {
  /// A token expires this long after its login, or after its last use at this member. etcd allows
  /// only five minutes. The limit here is longer because a member does not see a token's use at
  /// other members, and because clocks may be skewed.
  static final Duration IDLE_MAX = Duration.ofHours(1);

  /// Maximum number of cached tokens, about 5 MiB. An evicted token is verified again, and its idle
  /// time then counts from its login.
  private static final int VERIFIED_MAX = 10_000;

  private static final int NAME_OFFSET = 2 * Long.BYTES;

  /// The cache entry for a token whose signature has been checked.
  ///
  /// @param hash the password hash against which the token was verified
  private record Verified(byte[] hash, long usedMillis) {}

  /// The cache of verified tokens, least recently used first.
  private final LinkedHashMap<String, Verified> verified = new LinkedHashMap<>();

  static String issue(String name, PasswordKey key, Accounts accounts, long nowMillis) {
    byte[] text = name.getBytes(UTF_8);
    ByteBuffer claim = ByteBuffer.allocate(NAME_OFFSET + text.length);
    claim.putLong(accounts.revision()).putLong(nowMillis).put(text);
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    return base64.encodeToString(claim.array())
        + "."
        + base64.encodeToString(key.sign(claim.array()));
  }

  /// Returns the user to whom a token was issued, or null if the token is invalid or has expired.
  ///
  /// @param inUse whether a call that is still open uses the token. Such a token is not idle, so it
  ///   does not expire
  Accounts.@Nullable User user(String token, Accounts accounts, long nowMillis, boolean inUse) {
    int dot = token.indexOf('.');
    byte[] claim = decode(token.substring(0, Math.max(dot, 0)));
    // Reject a malformed token, and one that was issued before authentication was last disabled.
    if (claim.length <= NAME_OFFSET || ByteBuffer.wrap(claim).getLong() < accounts.disabledAt()) {
      return null;
    }
    Accounts.User user =
        accounts
            .user(new String(claim, NAME_OFFSET, claim.length - NAME_OFFSET, UTF_8))
            .orElse(null);
    if (user == null) {
      return null;
    }
    Verified cached = verified.get(token);
    if (cached == null || !Arrays.equals(cached.hash, user.passwordHash())) {
      if (!PasswordKey.verifies(user.passwordHash(), claim, decode(token.substring(dot + 1)))) {
        return null;
      }
      cached = new Verified(user.passwordHash(), ByteBuffer.wrap(claim).getLong(Long.BYTES));
    }
    if (!inUse && nowMillis - cached.usedMillis > IDLE_MAX.toMillis()) {
      return null;
    }
    verified.putLast(token, new Verified(cached.hash, nowMillis));
    if (verified.size() > VERIFIED_MAX) {
      verified.pollFirstEntry();
    }
    return user;
  }

  private static byte[] decode(String text) {
    try {
      return Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException _) {
      return new byte[0];
    }
  }
}
