package dev.dcore.kernel.contracts;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.identity.Crypto.SenderKey;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// The tests that every [Crypto] must pass: a key opens only unmodified data sealed with that key.
public abstract class CryptoContract {
  private static final int NONCE = 4;
  private static final int HEADER = 20;
  private static final NodeId SENDER = new NodeId(7, 8);

  /// Creates a new instance. Each node has its own.
  protected abstract Crypto crypto();

  @Test
  void whatIsOpenedIsWhatWasSealed() {
    SenderKey sealing = key(1, SENDER);
    SenderKey opening = key(1, SENDER);
    for (int body = 0; body < 70; body++) {
      byte[] plain = plain(body, body);
      byte[] bytes = plain.clone();
      sealing.seal(bytes, NONCE, HEADER);

      assertTrue(opening.open(bytes, NONCE, HEADER), "a body of " + body + " bytes");
      assertArrayEquals(withoutTag(plain), withoutTag(bytes));
    }
  }

  @Test
  void theHeaderStaysReadableAndTheBodyDoesNot() {
    byte[] plain = plain(40, 1);
    byte[] bytes = sealed(40, 1);

    assertArrayEquals(Arrays.copyOf(plain, HEADER), Arrays.copyOf(bytes, HEADER));
    assertFalse(Arrays.equals(plain, HEADER, HEADER + 40, bytes, HEADER, HEADER + 40));
  }

  @Test
  void eachChangedBitIsNoticed() {
    SenderKey opening = key(1, SENDER);
    byte[] bytes = sealed(9, 1);
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      byte[] changed = bytes.clone();
      changed[bit / 8] ^= (byte) (1 << bit % 8);

      assertFalse(opening.open(changed, NONCE, HEADER), "bit " + bit);
    }
    assertTrue(opening.open(bytes, NONCE, HEADER), "it opens after what it refused");
  }

  @Test
  void whatIsCutOrLongerIsNoticed() {
    byte[] bytes = sealed(9, 1);
    for (int length = HEADER + Crypto.TAG_BYTES; length < bytes.length + 9; length++) {
      if (length != bytes.length) {
        byte[] other = Arrays.copyOf(bytes, length);
        assertFalse(key(1, SENDER).open(other, NONCE, HEADER), length + " bytes");
      }
    }
  }

  @Test
  void anotherSenderAndAnotherKeyAreNoticed() {
    assertFalse(key(1, new NodeId(7, 9)).open(sealed(9, 1), NONCE, HEADER));
    assertFalse(key(1, new NodeId(8, 8)).open(sealed(9, 1), NONCE, HEADER));
    assertFalse(key(2, SENDER).open(sealed(9, 1), NONCE, HEADER));
    assertTrue(key(1, SENDER).open(sealed(9, 1), NONCE, HEADER));
  }

  /// Otherwise an observer could tell which datagrams have the same contents.
  @Test
  void theSameBodyLooksDifferentUnderAnotherNonce() {
    byte[] one = sealed(40, 1);
    byte[] other = sealed(40, 2);

    assertFalse(Arrays.equals(one, HEADER, HEADER + 40, other, HEADER, HEADER + 40));
  }

  private SenderKey key(int number, NodeId sender) {
    byte[] key = new byte[Crypto.KEY_BYTES];
    key[Crypto.KEY_BYTES - 1] = (byte) number;
    return crypto().derive(key, sender);
  }

  private byte[] sealed(int body, int nonce) {
    byte[] bytes = plain(body, nonce);
    key(1, SENDER).seal(bytes, NONCE, HEADER);
    return bytes;
  }

  /// Returns a plaintext message with room for the tag.
  ///
  /// @param nonce the last byte of the nonce
  private static byte[] plain(int body, int nonce) {
    byte[] bytes = new byte[HEADER + body + Crypto.TAG_BYTES];
    for (int i = 0; i < HEADER + body; i++) {
      bytes[i] = (byte) (i * 3);
    }
    bytes[NONCE + Crypto.NONCE_BYTES - 1] = (byte) nonce;
    return bytes;
  }

  private static byte[] withoutTag(byte[] bytes) {
    return Arrays.copyOf(bytes, bytes.length - Crypto.TAG_BYTES);
  }
}
