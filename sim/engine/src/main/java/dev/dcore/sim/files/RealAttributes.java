package dev.dcore.sim.files;

import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.DosFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A real file's attributes, normalized so that a simulated run is the same on every host. Times,
/// owner and inode number are replaced, and the effect of the user's umask is removed.
sealed class RealAttributes<A extends BasicFileAttributes> implements BasicFileAttributes {
  /// The timestamp reported for all real files: 2000-01-01, earlier than any simulated clock.
  static final FileTime TIME = FileTime.fromMillis(946_684_800_000L);

  final A real;
  private final RealInodes inodes;

  private RealAttributes(A real, RealInodes inodes) {
    this.real = real;
    this.inodes = inodes;
  }

  static BasicFileAttributes of(BasicFileAttributes real, RealInodes inodes) {
    if (real instanceof PosixFileAttributes posix) {
      return new Posix(posix, inodes);
    }
    return real instanceof DosFileAttributes dos
        ? new Dos(dos, inodes)
        : new RealAttributes<>(real, inodes);
  }

  /// Normalizes a map of attributes, as `Files.readAttributes` returns it.
  ///
  /// @param basic the normalized basic attributes of the same file
  static Map<String, Object> of(Map<String, Object> real, BasicFileAttributes basic) {
    Map<String, Object> normalized = new TreeMap<>(real);
    normalized.replaceAll(
        (name, value) ->
            switch (value) {
              case FileTime _ -> TIME;
              case UserPrincipal _ -> Metadata.OWNER;
              case Set<?> granted -> masked(granted);
              case Integer mode when name.equals("mode") -> mode(mode);
              case Integer _ when name.equals("uid") || name.equals("gid") -> 0;
              case Long _ when name.equals("dev") -> RealInodes.DEVICE;
              case Long _ when name.equals("ino") -> ((RealInodes.Key) basic.fileKey()).number();
              case null, default -> value;
            });
    normalized.computeIfPresent("fileKey", (_, _) -> basic.fileKey());
    return normalized;
  }

  /// Normalizes a mode by clearing the group's write bit, the only bit in which the common umasks
  /// 002 and 022 differ. A world-writable file keeps its mode. The other bits are preserved,
  /// because programs check them.
  static int mode(int real) {
    return (real & 02) == 0 ? real & ~Metadata.UMASK : real;
  }

  private static Set<PosixFilePermission> masked(Set<?> real) {
    return Stat.permissionsOf(mode(Stat.modeOf(real)));
  }

  @Override
  public FileTime lastModifiedTime() {
    return TIME;
  }

  @Override
  public FileTime lastAccessTime() {
    return TIME;
  }

  @Override
  public FileTime creationTime() {
    return TIME;
  }

  @Override
  public boolean isRegularFile() {
    return real.isRegularFile();
  }

  @Override
  public boolean isDirectory() {
    return real.isDirectory();
  }

  @Override
  public boolean isSymbolicLink() {
    return real.isSymbolicLink();
  }

  @Override
  public boolean isOther() {
    return real.isOther();
  }

  @Override
  public long size() {
    return real.size();
  }

  @Override
  public @Nullable Object fileKey() {
    Object key = real.fileKey();
    return key == null ? null : inodes.of(key);
  }

  private static final class Posix extends RealAttributes<PosixFileAttributes>
      implements PosixFileAttributes {
    Posix(PosixFileAttributes real, RealInodes inodes) {
      super(real, inodes);
    }

    @Override
    public UserPrincipal owner() {
      return Metadata.OWNER;
    }

    @Override
    public GroupPrincipal group() {
      return Metadata.OWNER;
    }

    @Override
    public Set<PosixFilePermission> permissions() {
      return masked(real.permissions());
    }
  }

  private static final class Dos extends RealAttributes<DosFileAttributes>
      implements DosFileAttributes {
    Dos(DosFileAttributes real, RealInodes inodes) {
      super(real, inodes);
    }

    @Override
    public boolean isReadOnly() {
      return real.isReadOnly();
    }

    @Override
    public boolean isHidden() {
      return real.isHidden();
    }

    @Override
    public boolean isArchive() {
      return real.isArchive();
    }

    @Override
    public boolean isSystem() {
      return real.isSystem();
    }
  }
}
