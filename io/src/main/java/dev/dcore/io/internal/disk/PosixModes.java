package dev.dcore.io.internal.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Makes files private on Linux and macOS, with the modes 0700 and 0600, whatever the process's
/// umask.
final class PosixModes implements Privacy {
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

  private static final int GROUP_AND_OTHER_BITS = 077;
  private static final int ROOT_UID = 0;

  @Override
  public FileAttribute<?> creationAttribute(boolean directory) {
    return PosixFilePermissions.asFileAttribute(directory ? DIRECTORY : FILE);
  }

  /// Returns whether the file belongs to this user and other users can access it.
  @Override
  public boolean isExposed(Path path) throws IOException {
    return ((int) Files.getAttribute(path, "unix:mode") & GROUP_AND_OTHER_BITS) != 0
        && isOwnedByThisUser(path);
  }

  @Override
  public void restrict(Path path) throws IOException {
    Files.setPosixFilePermissions(path, Files.isDirectory(path) ? DIRECTORY : FILE);
  }

  @Override
  public boolean isTrusted(Path path, LinkOption... links) throws IOException {
    return ownerUid(path, links) == ROOT_UID || isOwnedByThisUser(path, links);
  }

  /// Returns whether the file belongs to the user of this process. If `/proc` is available, this
  /// compares numeric ids rather than names, because a container's user may have no name.
  private static boolean isOwnedByThisUser(Path path, LinkOption... links) throws IOException {
    Path process = Path.of("/proc/self");
    return Files.exists(process)
        ? ownerUid(path, links) == ownerUid(process)
        : Files.getOwner(path, links).getName().equals(System.getProperty("user.name"));
  }

  private static int ownerUid(Path path, LinkOption... links) throws IOException {
    return (int) Files.getAttribute(path, "unix:uid", links);
  }
}
