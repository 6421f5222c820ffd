package dev.dcore.sim.measure;

import dev.dcore.kernel.identity.NodeId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Recognises one particular *claim* in raw frames, so that [UpdateSpread] can count how often it
/// is transmitted. A claim is a member's gossiped description of itself.
///
/// The claim contains a unique marker value. When a frame first contains that marker, this class
/// remembers the bytes from the member's id to the end of the marker. Later frames match only if
/// they contain the same bytes.
///
/// ```text
/// … | id 16, little endian | incarnation, name, address … | marker | …
/// ```
final class CarriedClaim {
  private final byte[] id;
  private final byte[] marker;
  private byte @Nullable [] claimBytes;

  /// @param marker a marker that no earlier claim contains
  CarriedClaim(NodeId owner, String marker) {
    this.id =
        ByteBuffer.allocate(Long.BYTES * 2)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(owner.high())
            .putLong(owner.low())
            .array();
    this.marker = marker.getBytes(StandardCharsets.UTF_8);
  }

  boolean isIn(byte[] frame) {
    byte[] claim = claimBytes;
    if (claim != null) {
      return lastIndexBefore(frame, claim, frame.length) >= 0;
    }
    int offset = lastIndexBefore(frame, marker, frame.length);
    if (offset < 0) {
      return false;
    }
    int idOffset = lastIndexBefore(frame, id, offset);
    claimBytes = Arrays.copyOfRange(frame, Math.max(0, idOffset), offset + marker.length);
    return true;
  }

  private static int lastIndexBefore(byte[] frame, byte[] part, int end) {
    for (int offset = end - part.length; offset >= 0; offset--) {
      if (Arrays.equals(frame, offset, offset + part.length, part, 0, part.length)) {
        return offset;
      }
    }
    return -1; // Not found.
  }
}
