package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The inclusive range of protocol versions that a member supports.
///
/// A cluster uses the highest version that all its members support. This allows rolling upgrades: a
/// new version takes effect when the last old member is gone. A node that has no version in common
/// with the members cannot join.
///
/// @param lowest the oldest supported version, at least 1
/// @param highest the newest supported version, at least `lowest`
@Internal
public record ProtocolRange(int lowest, int highest) {
  /// The versions that this release supports.
  public static final ProtocolRange OURS = new ProtocolRange(2, 3);

  private static final int VERSION_MAX = 1 << 16;

  /// @throws IllegalArgumentException if the range is invalid
  public ProtocolRange {
    if (lowest < 1 || highest < lowest || highest > VERSION_MAX) {
      throw new IllegalArgumentException(
          "invalid range of protocol versions: " + lowest + " to " + highest);
    }
  }

  /// Returns the versions that both ranges contain.
  ///
  /// @return null if the ranges do not overlap
  public static @Nullable ProtocolRange common(ProtocolRange a, ProtocolRange b) {
    int lowest = Math.max(a.lowest, b.lowest);
    int highest = Math.min(a.highest, b.highest);
    return lowest <= highest ? new ProtocolRange(lowest, highest) : null;
  }

  /// Returns the version that a cluster of these members uses, or 0 if they have none in common.
  public static int spokenBy(List<ProtocolRange> members) {
    ProtocolRange common = new ProtocolRange(1, VERSION_MAX);
    for (ProtocolRange each : members) {
      common = common(common, each);
      if (common == null) {
        return 0;
      }
    }
    return common.highest;
  }

  /// Returns whether the member supports version 3. In that version, a majority for replicated data
  /// consists of the store's voters.
  public boolean hasVersion3() {
    return lowest <= 3 && highest >= 3;
  }

  /// Returns text such as `version 1` or `versions 1 to 3`.
  @Override
  public String toString() {
    return lowest == highest
        ? "version " + lowest
        : String.format(Locale.ROOT, "versions %d to %d", lowest, highest);
  }
}
