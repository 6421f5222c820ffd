package dev.dcore.io.internal.security;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.Crypto;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

/// Encrypts datagrams with AES-256-GCM. Each sender's key is derived with HKDF-SHA256 (RFC 5869).
public final class AesGcm implements Crypto {
  private static final byte[] PURPOSE = "dcore datagrams".getBytes(StandardCharsets.US_ASCII);
  private static final int BITS_PER_BYTE = 8;

  private final Cipher cipher;
  private final KDF derivation;

  public AesGcm() {
    try {
      this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
      this.derivation = KDF.getInstance("HKDF-SHA256");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support AES-GCM or HKDF", e);
    }
  }

  @Override
  public SenderKey derive(byte[] key, NodeId sender) {
    ByteBuffer info = ByteBuffer.allocate(PURPOSE.length + 2 * Long.BYTES);
    info.put(PURPOSE).putLong(sender.high()).putLong(sender.low());
    try {
      return new Key(
          derivation.deriveKey(
              "AES",
              HKDFParameterSpec.ofExtract().addIKM(key).thenExpand(info.array(), KEY_BYTES)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot derive a key of " + KEY_BYTES + " bytes", e);
    }
  }

  private final class Key implements SenderKey {
    private final SecretKey secret;

    Key(SecretKey secret) {
      this.secret = secret;
    }

    @Override
    public void seal(byte[] bytes, int nonceOffset, int headerBytes) {
      try {
        run(
            Cipher.ENCRYPT_MODE,
            bytes,
            nonceOffset,
            headerBytes,
            bytes.length - headerBytes - TAG_BYTES);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("cannot encrypt a datagram", e);
      }
    }

    @Override
    public boolean open(byte[] bytes, int nonceOffset, int headerBytes) {
      try {
        run(Cipher.DECRYPT_MODE, bytes, nonceOffset, headerBytes, bytes.length - headerBytes);
        return true;
      } catch (AEADBadTagException _) {
        return false;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("cannot decrypt a datagram", e);
      }
    }

    private void run(int mode, byte[] bytes, int nonceOffset, int headerBytes, int length)
        throws GeneralSecurityException {
      cipher.init(
          mode,
          secret,
          new GCMParameterSpec(TAG_BYTES * BITS_PER_BYTE, bytes, nonceOffset, NONCE_BYTES));
      cipher.updateAAD(bytes, 0, headerBytes);
      cipher.doFinal(bytes, headerBytes, length, bytes, headerBytes);
    }
  }
}
