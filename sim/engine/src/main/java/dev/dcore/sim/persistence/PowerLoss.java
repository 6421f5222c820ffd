package dev.dcore.sim.persistence;

import dev.dcore.kernel.annotations.Internal;

/// Decides which unsynced changes survive a power loss. [SimDisk] consults it for each change to a
/// file, in the order in which the changes were made.
///
/// If one write to a sector is lost, all later writes to that sector are lost too, because the disk
/// can only hold a version of the sector that once existed. Apart from that, the decisions for
/// sectors, file lengths and file names are independent.
@Internal
public interface PowerLoss {
  /// The part of one write that falls into one sector.
  ///
  /// @param sector the sector's number in the file
  /// @param offsetInWrite where the piece begins in the write
  /// @param bytes the piece's length
  /// @param ofLastWrite whether it belongs to the last write before the power loss
  record Piece(String file, long sector, int offsetInWrite, int bytes, boolean ofLastWrite) {}

  /// Returns how many leading bytes of the piece survive.
  int kept(Piece piece);

  /// Returns whether a change of a file's length survives.
  ///
  /// @param bytes the file's length after the change
  boolean lengthKept(String file, long bytes);

  /// Whether the creation, renaming or deletion of this name survives.
  boolean nameKept(String file);

  /// Decides how much of an operation takes effect if it is still in flight when the power fails.
  ///
  /// @param bytes the length of a write. Any other operation is atomic, and counts as 1 byte
  /// @return the number of leading bytes that take effect
  int underWay(int bytes);

  /// Returns a power loss that drops all unsynced changes.
  static PowerLoss ofAllUnsynced() {
    return new Whole(false);
  }

  /// Returns a power loss that keeps all changes.
  static PowerLoss ofNothing() {
    return new Whole(true);
  }

  /// Returns a power loss that tears the last write and loses nothing else.
  ///
  /// @param bytes the number of leading bytes of that write that survive
  static PowerLoss inLastWrite(int bytes) {
    return new LastWriteTorn(bytes);
  }

  /// Keeps either all unsynced changes or none.
  record Whole(boolean kept) implements PowerLoss {
    @Override
    public int kept(Piece piece) {
      return kept ? piece.bytes() : 0;
    }

    @Override
    public boolean lengthKept(String file, long bytes) {
      return kept;
    }

    @Override
    public boolean nameKept(String file) {
      return kept;
    }

    @Override
    public int underWay(int bytes) {
      return kept ? bytes : 0;
    }
  }

  /// Keeps only the first `at` bytes of the last write, and all other completed changes.
  record LastWriteTorn(int at) implements PowerLoss {
    @Override
    public int kept(Piece piece) {
      return piece.ofLastWrite()
          ? Math.clamp(at - piece.offsetInWrite(), 0, piece.bytes())
          : piece.bytes();
    }

    @Override
    public boolean lengthKept(String file, long bytes) {
      return true;
    }

    @Override
    public boolean nameKept(String file) {
      return true;
    }

    @Override
    public int underWay(int bytes) {
      return 0; // No part of an operation in flight takes effect.
    }
  }
}
