package dev.dcore.io.internal.security;

import dev.dcore.kernel.internal.base.Bytes;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.BCrypt;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.util.encoders.Hex;

/// An Ed25519 key pair derived from a password with bcrypt. The stored password *hash* contains
/// only the public key:
///
/// ```text
/// bcrypt cost (1 byte) | salt (16 bytes) | public key (32 bytes)
/// ```
///
/// Guessing the password costs one bcrypt per attempt, as with an ordinary password hash. In
/// addition, the member that handles a login can sign an auth token with the private key. Every
/// member can verify the token, but the stored hash, for example from a backup, is not enough to
/// forge one. Immutable.
public final class PasswordKey {
  /// The bcrypt cost factor. This is etcd's default, and takes about a tenth of a second.
  private static final byte COST = 10;

  private static final int SALT_OFFSET = 1;
  private static final int PUBLIC_KEY_OFFSET = SALT_OFFSET + 16;
  private static final int HASH_BYTES = PUBLIC_KEY_OFFSET + Ed25519.PUBLIC_KEY_SIZE;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final byte[] seed;
  private final byte[] hash;

  /// Derives the key pair from a password.
  ///
  /// @param costAndSalt an array that begins with the cost and the salt, in the layout of a stored
  ///   hash
  @SuppressWarnings("deprecation") // A program's older Bouncy Castle lacks the replacement.
  private PasswordKey(String password, byte[] costAndSalt) {
    // Hash first, because bcrypt ignores everything after 72 bytes.
    byte[] prehashed = Hex.encode(sha256(Bytes.utf8(password)));
    seed =
        sha256(
            BCrypt.generate(
                prehashed,
                Arrays.copyOfRange(costAndSalt, SALT_OFFSET, PUBLIC_KEY_OFFSET),
                costAndSalt[0]));
    hash = Arrays.copyOf(costAndSalt, HASH_BYTES);
    Ed25519.generatePublicKey(seed, 0, hash, PUBLIC_KEY_OFFSET);
  }

  /// Returns the hash to store for a new password. This is slow, because it runs bcrypt.
  public static byte[] hash(String password) {
    byte[] costAndSalt = new byte[PUBLIC_KEY_OFFSET];
    RANDOM.nextBytes(costAndSalt);
    costAndSalt[0] = COST;
    return new PasswordKey(password, costAndSalt).hash;
  }

  /// Returns the key if the password matches the stored hash. An empty hash matches no password,
  /// but still costs one bcrypt, so that timing does not reveal that the hash is empty.
  public static Optional<PasswordKey> open(byte[] hash, String password) {
    PasswordKey key =
        new PasswordKey(password, hash.length == HASH_BYTES ? hash : dummyCostAndSalt());
    return MessageDigest.isEqual(key.hash, hash) ? Optional.of(key) : Optional.empty();
  }

  private static byte[] dummyCostAndSalt() {
    return Arrays.copyOf(new byte[] {COST}, PUBLIC_KEY_OFFSET);
  }

  public byte[] sign(byte[] message) {
    byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
    Ed25519.sign(seed, 0, message, 0, message.length, signature, 0);
    return signature;
  }

  /// Returns whether the signature of the message is valid for the public key in the stored hash.
  public static boolean verifies(byte[] hash, byte[] message, byte[] signature) {
    return hash.length == HASH_BYTES
        && signature.length == Ed25519.SIGNATURE_SIZE
        && Ed25519.verify(signature, 0, hash, PUBLIC_KEY_OFFSET, message, 0, message.length);
  }

  private static byte[] sha256(byte[] bytes) {
    SHA256Digest digest = new SHA256Digest();
    digest.update(bytes, 0, bytes.length);
    byte[] result = new byte[digest.getDigestSize()];
    int _ = digest.doFinal(result, 0);
    return result;
  }
}
