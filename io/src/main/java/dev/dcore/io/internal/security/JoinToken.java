package dev.dcore.io.internal.security;

import dev.dcore.kernel.internal.base.TypedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A secret that lets a node without a certificate join a cluster (see [Enrolment]). The token also
/// pins the cluster's certificate authority, so the node cannot be tricked into joining another
/// cluster.
///
/// ```text
///   join-ID-SECRET-AUTHORITY      in hexadecimal digits: 4, 16 and 32 bytes
/// ```
///
/// @param authority the SHA-256 hash of the authority's certificate
public record JoinToken(String id, String secret, String authority) {
  /// The key prefix of join tokens in the cluster's secrets. The token's id follows the prefix.
  public static final String ABOUT = "join/";

  private static final Pattern TEXT =
      Pattern.compile("join-([0-9a-f]{8})-([0-9a-f]{32})-([0-9a-f]{64})");

  private static final int ID_BYTES = 4;
  private static final int SECRET_BYTES = 16;

  /// Generates a random token.
  public static JoinToken of(X509Certificate authority) {
    return new JoinToken(random(ID_BYTES), random(SECRET_BYTES), fingerprint(authority));
  }

  /// Parses a token that a user has entered.
  ///
  /// @throws IllegalArgumentException if the text is not a join token; the message is meant for
  ///   users
  public static JoinToken parse(String input) {
    Matcher text = TEXT.matcher(TypedText.word(input).toLowerCase(Locale.ROOT));
    if (!text.matches()) {
      throw new IllegalArgumentException(
          "that is not a join token: create one on a member with `dcore join-token create`");
    }
    return new JoinToken(text.group(1), text.group(2), text.group(3));
  }

  /// Returns this many secure random bytes, in hexadecimal.
  public static String random(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  static String fingerprint(X509Certificate certificate) {
    try {
      return hash(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("cannot encode a certificate", e);
    }
  }

  /// Returns the SHA-256 hash in hexadecimal. The cluster stores only the hashes of join tokens and
  /// other tokens, never the tokens themselves.
  public static String hash(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }

  /// Returns the entry that the cluster stores for this token: the hash of its secret, and its
  /// expiry.
  public String kept(Instant expiry) {
    return hash(HexFormat.of().parseHex(secret)) + " " + expiry;
  }

  /// Returns whether a token has expired, given the entry that the cluster stores for it.
  public static boolean hasEnded(String storedEntry) {
    return Instant.parse(storedEntry.substring(storedEntry.indexOf(' ') + 1))
        .isBefore(Instant.now());
  }

  /// Checks a token's secret and expiry.
  ///
  /// @param storedEntry the entry that the cluster stores for the token, or null if the id is
  ///   unknown
  /// @throws IOException if the token is unknown or has expired
  static void check(String secret, @Nullable String storedEntry) throws IOException {
    String[] parts = storedEntry == null ? new String[0] : storedEntry.split(" ", -1);
    boolean secretMatches =
        parts.length == 2
            && MessageDigest.isEqual(
                parts[0].getBytes(StandardCharsets.US_ASCII),
                hash(HexFormat.of().parseHex(secret)).getBytes(StandardCharsets.US_ASCII));
    if (!secretMatches) {
      throw new IOException("the cluster does not know this join token: create one on a member");
    }
    if (Instant.parse(parts[1]).isBefore(Instant.now())) {
      throw new IOException(
          "the join token expired at " + parts[1] + ": create another on a member");
    }
  }

  @Override
  public String toString() {
    return "join-" + id + "-" + secret + "-" + authority;
  }
}
