package dev.dcore.kernel.identity;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Mix;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A node's random 128-bit id, generated when its data directory is created. A node whose directory
/// is wiped gets a new id and counts as a different node.
@Api
public record NodeId(long high, long low) implements Comparable<NodeId> {
  private static final int DIGITS = 16;

  /// The id that means "no node". It stands in where a node, such as a frame's sender, is not known
  /// yet.
  public static final NodeId NONE = new NodeId(0, 0);

  /// Parses the format that [#toString] produces.
  ///
  /// @return null if the text is not 32 lower-case hexadecimal digits
  public static @Nullable NodeId parse(String text) {
    if (text.length() != 2 * DIGITS || !text.chars().allMatch(NodeId::isDigit)) {
      return null;
    }
    return new NodeId(
        HexFormat.fromHexDigitsToLong(text, 0, DIGITS),
        HexFormat.fromHexDigitsToLong(text, DIGITS, 2 * DIGITS));
  }

  private static boolean isDigit(int c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  }

  @Override
  public int compareTo(NodeId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  /// Mixes the bits, so that hash tables spread ids evenly however they were generated.
  @Override
  public int hashCode() {
    return hash(high, low);
  }

  /// @hidden
  @Internal
  public static int hash(long high, long low) {
    return (int) Mix.combine(high, low);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NodeId(long otherHigh, long otherLow)
        && otherHigh == high
        && otherLow == low;
  }

  /// Returns the id as 32 hexadecimal digits.
  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(high) + hex.toHexDigits(low);
  }
}
