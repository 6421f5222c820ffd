package dev.dcore.kernel.persistence;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;

/// An entry of a directory listing.
///
/// @param name the file's name, without its directory
/// @param bytes the file's length
@Internal
public record DiskFile(String name, long bytes) {
  public DiskFile {
    Invariant.check(
        !name.isEmpty() && name.indexOf('/') < 0, "name must not be empty or contain a slash");
    Invariant.check(bytes >= 0, "bytes must not be negative");
  }
}
