package dev.dcore.kernel.internal.storage.log;

import java.util.function.IntUnaryOperator;

/// Finds the changes to a message that would explain a CRC32C mismatch, so that recovery can
/// distinguish a torn write from a flipped bit.
///
/// A CRC is linear, so at each position of the message exactly one change of four bytes would cause
/// a given mismatch. Running the CRC backwards from the mismatch yields that change for each
/// position in turn.
///
/// @param difference the computed checksum XOR the stored one
/// @param bytes the message's length
record ChecksumError(int difference, int bytes) {
  /// Castagnoli's polynomial, with the lowest bit first.
  private static final int POLYNOMIAL = 0x82f63b78;

  /// Returns whether one flipped bit, in the message or the stored checksum, explains the mismatch.
  boolean isSingleBitFlip() {
    int change = difference;
    for (int at = bytes; at > 0 && Integer.bitCount(change) != 1; at--) {
      change = oneByteEarlier(change);
    }
    return Integer.bitCount(change) == 1;
  }

  /// Returns whether the mismatch can be explained by changing only unknown bits within four
  /// consecutive bytes.
  ///
  /// @param unknownBits a function that takes a byte offset, and returns a mask of the bits that
  ///   may have changed in the big-endian `int` at that offset
  boolean isWithin(IntUnaryOperator unknownBits) {
    int change = difference;
    for (int at = bytes - 1; at >= 0 && change != 0; at--) {
      change = oneByteEarlier(change);
      if ((Integer.reverseBytes(change) & ~unknownBits.applyAsInt(at)) == 0) {
        return true;
      }
    }
    return false;
  }

  /// Runs the CRC backwards by one byte.
  private static int oneByteEarlier(int change) {
    int earlier = change;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      earlier = earlier < 0 ? ((earlier ^ POLYNOMIAL) << 1) | 1 : earlier << 1;
    }
    return earlier;
  }
}
