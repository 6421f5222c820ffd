package dev.dcore.node.internal.base.evolution;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A round trip through this program's version of a class: decodes stored bytes, and encodes the
/// result again. Fields that the class lacks are missing from the output.
@FunctionalInterface
public interface Reencoding {
  byte[] of(byte[] bytes) throws IOException;

  /// Returns true if a round trip is known to preserve every field in `bytes`, so that the caller
  /// need not perform one. A result of false means that this is not known.
  default boolean keepsAllOf(byte[] bytes) {
    return false;
  }

  /// As [#of], but returns null if decoding or encoding fails.
  default byte @Nullable [] attempt(byte[] bytes) {
    try {
      return of(bytes);
    } catch (IOException | RuntimeException _) {
      return null;
    }
  }
}
