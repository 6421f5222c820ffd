package dev.dcore.sim.files;

import java.nio.file.attribute.DosFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A snapshot of a simulated file's attributes, like the result of stat(2).
///
/// @param fileKey the file's live metadata, which also serves as its unique key
record Stat(
    Metadata fileKey,
    long size,
    int mode,
    FileTime creationTime,
    FileTime lastModifiedTime,
    FileTime lastAccessTime,
    UserPrincipal owner,
    GroupPrincipal group,
    List<String> dosFlags)
    implements PosixFileAttributes, DosFileAttributes {
  /// The permissions, ordered from mode bit 0400 down to 0001.
  private static final List<PosixFilePermission> BITS = List.of(PosixFilePermission.values());

  Stat(Metadata file, long size) {
    this(
        file,
        size,
        file.mode,
        file.created,
        file.modified,
        file.accessed,
        file.owner,
        file.group,
        List.copyOf(file.dosFlags));
  }

  static int modeOf(Set<?> permissions) {
    int mode = 0;
    for (Object each : permissions) {
      mode |= 0400 >> BITS.indexOf((PosixFilePermission) each);
    }
    return mode;
  }

  @Override
  public Set<PosixFilePermission> permissions() {
    return permissionsOf(mode);
  }

  static Set<PosixFilePermission> permissionsOf(int mode) {
    Set<PosixFilePermission> granted = EnumSet.allOf(PosixFilePermission.class);
    granted.removeIf(each -> (mode & (0400 >> BITS.indexOf(each))) == 0);
    return granted;
  }

  @Override
  public boolean isRegularFile() {
    return fileKey.type == Metadata.FILE;
  }

  @Override
  public boolean isDirectory() {
    return fileKey.type == Metadata.DIRECTORY;
  }

  @Override
  public boolean isSymbolicLink() {
    return fileKey.type == Metadata.LINK;
  }

  @Override
  public boolean isOther() {
    return fileKey.type == Metadata.DEVICE;
  }

  @Override
  public boolean isReadOnly() {
    return dosFlags.contains("readonly");
  }

  @Override
  public boolean isHidden() {
    return dosFlags.contains("hidden");
  }

  @Override
  public boolean isArchive() {
    return dosFlags.contains("archive");
  }

  @Override
  public boolean isSystem() {
    return dosFlags.contains("system");
  }
}
