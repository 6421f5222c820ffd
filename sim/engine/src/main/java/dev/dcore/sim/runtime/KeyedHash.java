package dev.dcore.sim.runtime;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.identity.Crypto;

/// A fast stand-in for [Crypto] in simulations. Like real authenticated encryption, it detects
/// wrong keys and modified data, but it offers no security.
final class KeyedHash implements Crypto {
  @Override
  public SenderKey derive(byte[] key, NodeId sender) {
    return new Key(
        hash(hash(sender.high(), key, 0, key.length), key, 0, key.length) + sender.low());
  }

  private static long hash(long seed, byte[] bytes, int from, int to) {
    long hash = seed;
    int offset = from;
    for (; offset + Long.BYTES <= to; offset += Long.BYTES) {
      hash = Mix.combine(hash, Bytes.getLong(bytes, offset));
    }
    for (; offset < to; offset++) {
      hash = Mix.combine(hash, bytes[offset]);
    }
    return hash;
  }

  private record Key(long secret) implements SenderKey {
    @Override
    public void seal(byte[] bytes, int nonceOffset, int headerBytes) {
      int end = bytes.length - TAG_BYTES;
      xorMask(bytes, nonceOffset, headerBytes, end);
      long hash = hash(secret, bytes, 0, end);
      Bytes.putLong(bytes, end, hash);
      Bytes.putLong(bytes, end + Long.BYTES, ~hash);
    }

    @Override
    public boolean open(byte[] bytes, int nonceOffset, int headerBytes) {
      int end = bytes.length - TAG_BYTES;
      long hash = hash(secret, bytes, 0, end);
      boolean unchanged =
          Bytes.getLong(bytes, end) == hash && Bytes.getLong(bytes, end + Long.BYTES) == ~hash;
      xorMask(bytes, nonceOffset, headerBytes, end);
      return unchanged;
    }

    private void xorMask(byte[] bytes, int nonceOffset, int from, int to) {
      byte mask = (byte) hash(secret, bytes, nonceOffset, nonceOffset + NONCE_BYTES);
      for (int offset = from; offset < to; offset++) {
        bytes[offset] ^= mask;
      }
    }
  }
}
