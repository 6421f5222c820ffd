package dev.dcore.sim.persistence;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Injects corruption at rest into a [SimDisk]: flipped bits, misdirected or zeroed sectors, and
/// truncated files. It changes both the durable and the cached content, so reads see the corruption
/// at once. Each method returns the affected byte range, so that a checker can verify the location
/// that the storage reports.
@Internal
public final class DiskDamage {
  /// Describes a corruption that has been injected.
  ///
  /// @param offset the first byte that may differ
  /// @param bytes the number of bytes that may differ
  public record Done(DiskFault fault, String file, long offset, int bytes) {}

  private static final List<DiskFault> KINDS =
      List.of(
          DiskFault.BIT_FLIPPED,
          DiskFault.SECTOR_ZEROED,
          DiskFault.SECTOR_DUPLICATED,
          DiskFault.SECTORS_SWAPPED,
          DiskFault.SECTOR_MISDIRECTED);

  private final SimDirectory directory;
  private final int sectorBytes;
  private final DiskCounts counts;

  DiskDamage(SimDirectory directory, int sectorBytes, DiskCounts counts) {
    this.directory = directory;
    this.sectorBytes = sectorBytes;
    this.counts = counts;
  }

  /// The position of a byte in a file.
  public record Place(String file, int offset) {}

  /// Picks a random byte in a random non-empty file, ignoring the file's trailing zeros.
  ///
  /// @param below the source of randomness. Given `n`, it returns a number from 0 to `n - 1`
  public Place somewhere(IntUnaryOperator below) {
    List<String> files =
        directory.visible().keySet().stream().filter(name -> file(name).length() > 0).toList();
    String file = files.get(below.applyAsInt(files.size()));
    byte[] content = content(file);
    int end = content.length;
    while (end > 1 && content[end - 1] == 0) {
      end--;
    }
    return new Place(file, below.applyAsInt(end));
  }

  /// Flips the bits of `mask` in one byte.
  public Done flip(String name, long offset, int mask) {
    SimFile file = file(name);
    Invariant.check(offset >= 0 && offset < file.length(), "the offset is outside the file");
    file.corrupt(bytes -> bytes.flip(offset, mask));
    return recordDamage(DiskFault.BIT_FLIPPED, name, offset, 1);
  }

  /// Overwrites a sector with zeros.
  public Done zero(String name, long sector) {
    return put(DiskFault.SECTOR_ZEROED, name, sector, new byte[sectorBytes]);
  }

  /// Copies a sector over another sector of the same file.
  public Done duplicate(String name, long from, long to) {
    return put(DiskFault.SECTOR_DUPLICATED, name, to, sector(name, from));
  }

  /// Copies a sector over a sector of another file.
  public Done misdirect(String fromName, long from, String toName, long to) {
    return put(DiskFault.SECTOR_MISDIRECTED, toName, to, sector(fromName, from));
  }

  /// Swaps two sectors of a file.
  public Done swap(String name, long first, long second) {
    byte[] firstContent = sector(name, first);
    write(name, first, sector(name, second));
    write(name, second, firstContent);
    long low = Math.min(first, second) * sectorBytes;
    long high = (Math.max(first, second) + 1) * sectorBytes;
    return recordDamage(DiskFault.SECTORS_SWAPPED, name, low, (int) (high - low));
  }

  /// Truncates a file, as a file system repair or an interrupted copy might.
  ///
  /// @param length the remaining length
  public Done cut(String name, long length) {
    SimFile file = file(name);
    int lost = Math.toIntExact(file.length() - length);
    Invariant.check(
        length >= 0 && lost > 0, "the new length must be at least 0 and below the current length");
    file.corrupt(bytes -> bytes.resize(length));
    return recordDamage(DiskFault.LENGTH_LOST, name, length, lost);
  }

  /// Makes reads of a sector fail until it is overwritten.
  public void breakSector(String name, long sector) {
    file(name).breakSector(sector);
  }

  /// Injects a random corruption.
  ///
  /// @param files the candidates, none of which may be empty
  /// @return null if the corruption happened to change nothing
  public @Nullable Done byChance(Choices choices, List<String> files) {
    Choice kind = choices.choice("damage-kind");
    Choice place = choices.choice("damage-place");
    DiskFault fault = KINDS.get(kind.below(KINDS.size()));
    String name = files.get(place.below(files.size()));
    String otherFile = files.get(place.below(files.size()));
    long at = place.below((int) file(name).length());
    long sector = at / sectorBytes;
    long otherSector = place.below(sectors(name));
    byte[] originalContent = content(name);
    Done damage =
        switch (fault) {
          case SECTOR_ZEROED -> zero(name, sector);
          case SECTOR_DUPLICATED -> duplicate(name, otherSector, sector);
          case SECTORS_SWAPPED -> swap(name, otherSector, sector);
          case SECTOR_MISDIRECTED ->
              misdirect(otherFile, place.below(sectors(otherFile)), name, sector);
          default -> flip(name, at, 1 << place.below(Byte.SIZE));
        };
    return Arrays.equals(originalContent, content(name)) ? null : damage;
  }

  private Done put(DiskFault fault, String name, long sector, byte[] bytes) {
    return recordDamage(fault, name, sector * sectorBytes, write(name, sector, bytes));
  }

  /// Overwrites a sector without extending the file, and returns the number of bytes written.
  private int write(String name, long sector, byte[] bytes) {
    SimFile file = file(name);
    long offset = sector * sectorBytes;
    int count = (int) Math.min(sectorBytes, file.length() - offset);
    Invariant.check(count > 0, "the sector is beyond the end of the file");
    file.corrupt(content -> content.write(offset, bytes, 0, count));
    return count;
  }

  private byte[] sector(String name, long sector) {
    return file(name).read(sector * sectorBytes, sectorBytes);
  }

  private int sectors(String name) {
    return (int) ((file(name).length() + sectorBytes - 1) / sectorBytes);
  }

  private byte[] content(String name) {
    return file(name).read(0, (int) file(name).length());
  }

  private Done recordDamage(DiskFault fault, String name, long offset, int bytes) {
    counts.add(fault);
    return new Done(fault, name, offset, bytes);
  }

  private SimFile file(String name) {
    return Invariant.present(directory.find(name), "no such file: " + name);
  }
}
