package dev.dcore.sim.persistence;

import dev.dcore.sim.persistence.SimFile.Change;
import java.util.SortedSet;
import java.util.TreeSet;

/// Applies the decisions of a [PowerLoss] to the files of one disk, and counts the faults. Synced
/// data survives unless a later change replaces it. If one write to a sector is lost, all later
/// writes to that sector are lost too.
final class CrashOutcome {
  private final PowerLoss powerLoss;
  private final int sectorBytes;
  private final long lastWrite;
  private final DiskCounts counts;

  /// Whether an earlier write was lost. If so, each later write that survives is counted as a
  /// reordering.
  private boolean earlierWriteLost;

  /// @param lastWrite the sequence number of the disk's last unsynced write
  CrashOutcome(PowerLoss powerLoss, int sectorBytes, long lastWrite, DiskCounts counts) {
    this.powerLoss = powerLoss;
    this.sectorBytes = sectorBytes;
    this.lastWrite = lastWrite;
    this.counts = counts;
  }

  /// Replaces the file's content with what survives.
  void losePower(String name, SimFile file) {
    SortedSet<Long> lostSectors = new TreeSet<>();
    SimBytes durable = file.durable();
    long length = durable.length();
    boolean lengthsLost = false;
    for (Change change : file.changes()) {
      switch (change) {
        case Change.Written written -> write(name, durable, written, lostSectors);
        case Change.Resized(long _, long bytes) -> {
          if (!lengthsLost && powerLoss.lengthKept(name, bytes)) {
            length = bytes;
            durable.resize(bytes);
          } else {
            lengthsLost = true;
            counts.add(DiskFault.LENGTH_LOST);
          }
        }
      }
    }
    durable.resize(length);
    file.revertToDurable();
  }

  /// Applies the surviving parts of one write, sector by sector.
  ///
  /// @param lostSectors the sectors that have lost an earlier write. Later writes to them are lost
  ///   too
  private void write(
      String name, SimBytes durable, Change.Written written, SortedSet<Long> lostSectors) {
    byte[] bytes = written.bytes();
    int from = 0;
    while (from < bytes.length) {
      long offset = written.offset() + from;
      long sector = offset / sectorBytes;
      int count = (int) Math.min(bytes.length - from, (sector + 1) * sectorBytes - offset);
      if (!lostSectors.contains(sector)) {
        int kept =
            powerLoss.kept(
                new PowerLoss.Piece(name, sector, from, count, written.ordinal() == lastWrite));
        durable.write(offset, bytes, from, kept);
        if (kept < count) {
          lostSectors.add(sector);
        }
        countFault(kept, count);
      }
      from += count;
    }
  }

  private void countFault(int kept, int totalBytes) {
    if (kept == totalBytes) {
      counts.add(DiskFault.REORDERED, earlierWriteLost ? 1 : 0);
      return;
    }
    counts.add(kept == 0 ? DiskFault.SECTOR_LOST : DiskFault.SECTOR_TORN);
    earlierWriteLost = true;
  }
}
