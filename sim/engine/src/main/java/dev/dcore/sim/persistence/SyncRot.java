package dev.dcore.sim.persistence;

import dev.dcore.kernel.base.Choice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Simulates a file sync that may silently corrupt data ("rot"), by writing a sector to the wrong
/// place or by flipping a bit. Only the durable content changes, so the page cache hides the
/// corruption until a power loss. Each corruption is recorded for the test's checkers.
final class SyncRot {
  private final SimDisk disk;
  private final FaultInjector faults;

  SyncRot(SimDisk disk, FaultInjector faults) {
    this.disk = disk;
    this.faults = faults;
  }

  /// Syncs the changes of all operations whose sequence number is below `beforeOrdinal`.
  void sync(SimFile file, long beforeOrdinal) {
    if (faults.misdirects() && sectors(file) > 1) {
      misdirect(file, beforeOrdinal);
    } else {
      file.sync(beforeOrdinal);
    }
    if (faults.flips()) {
      flip();
    }
  }

  /// Writes one of the synced sectors over another sector of the file, instead of to its own place.
  private void misdirect(SimFile file, long beforeOrdinal) {
    List<Long> written = file.coveredSectors(beforeOrdinal, disk.sectorBytes());
    if (written.isEmpty()) {
      file.sync(beforeOrdinal);
      return;
    }
    Choice place = faults.place();
    long intendedOffset = written.get(place.below(written.size())) * disk.sectorBytes();
    long actualOffset = (long) place.below(sectors(file)) * disk.sectorBytes();
    byte[] oldContent = file.durable().read(intendedOffset, disk.sectorBytes());
    file.sync(beforeOrdinal);
    byte[] newContent = file.durable().read(intendedOffset, disk.sectorBytes());
    long length = file.durable().length();
    file.durable().write(intendedOffset, oldContent, 0, oldContent.length);
    file.durable().write(actualOffset, newContent, 0, newContent.length);
    file.durable().resize(length);
    faults.onRot(
        DiskFault.SECTOR_MISDIRECTED,
        rot(DiskFault.SECTOR_MISDIRECTED, file, intendedOffset, disk.sectorBytes()),
        rot(DiskFault.SECTOR_MISDIRECTED, file, actualOffset, disk.sectorBytes()));
  }

  private void flip() {
    List<SimFile> files = new ArrayList<>(disk.names().files());
    files.removeIf(file -> file.durable().length() == 0);
    if (!files.isEmpty()) {
      Choice place = faults.place();
      SimFile file = files.get(place.below(files.size()));
      int offset = place.below((int) file.durable().length());
      file.durable().flip(offset, 1 << place.below(Byte.SIZE));
      faults.onRot(DiskFault.BIT_FLIPPED, rot(DiskFault.BIT_FLIPPED, file, offset, 1));
    }
  }

  private DiskDamage.Done rot(DiskFault fault, SimFile file, long offset, int bytes) {
    String name = "";
    for (Map.Entry<String, SimFile> each : disk.names().visible().entrySet()) {
      name = each.getValue() == file ? each.getKey() : name;
    }
    return new DiskDamage.Done(fault, name, offset, bytes);
  }

  private int sectors(SimFile file) {
    return (int) ((file.length() + disk.sectorBytes() - 1) / disk.sectorBytes());
  }
}
