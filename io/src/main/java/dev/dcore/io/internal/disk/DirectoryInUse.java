package dev.dcore.io.internal.disk;

import java.io.IOException;

/// Thrown when a directory is already locked by another node or log, whether in this process or in
/// a different one.
public final class DirectoryInUse extends IOException {
  private static final long serialVersionUID = 1;

  DirectoryInUse(String message) {
    super(message);
  }
}
