package dev.dcore.sim.persistence;

import dev.dcore.kernel.annotations.Internal;
import java.io.IOException;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Synchronous access to the files of a [SimDisk], for the simulated `java.io` and `java.nio.file`.
/// No operation takes virtual time. The `…OrFail` methods can throw injected I/O errors; all other
/// methods fail only if the disk is full. A simulated power loss can discard unsynced changes.
@Internal
public final class DirectFiles {
  private final SimDisk disk;

  public DirectFiles(SimDisk disk) {
    this.disk = disk;
  }

  /// Returns the file names with this prefix.
  public SortedSet<String> names(String prefix) {
    return new TreeSet<>(
        disk.names().visible().subMap(prefix, prefix + Character.MAX_VALUE).keySet());
  }

  public @Nullable Open find(String name) {
    SimFile file = disk.names().find(name);
    return file == null ? null : open(file);
  }

  public Open findOrCreate(String name) {
    return open(disk.names().findOrCreate(name));
  }

  private Open open(SimFile file) {
    Open handle = file.direct == null ? new Open(file) : file.direct;
    file.direct = handle;
    return handle;
  }

  /// Returns a random duration for a sync, or a negative value while the disk hangs.
  public long syncNanos() {
    return disk.drawSyncNanos();
  }

  /// Decides at random whether an operation fails.
  ///
  /// @param kind [DiskFault#READ_FAILED], [DiskFault#WRITE_FAILED] or [DiskFault#SYNC_FAILED]. Any
  ///   other value stands for the sync of a directory
  public boolean fails(DiskFault kind) {
    // The fault injector takes a file name. This class passes "", meaning no particular file.
    return switch (kind) {
      case READ_FAILED -> disk.injector().readFails("");
      case WRITE_FAILED -> disk.injector().writeFails("");
      case SYNC_FAILED -> disk.injector().syncFails("");
      default -> disk.injector().directorySyncFails("");
    };
  }

  /// Adds a file as if it had been synced long ago.
  public void load(String name, byte[] content) {
    disk.names().load(name, content);
  }

  /// Creates a directory, which is durable once the data directory is synced.
  public void createDirectory(String directory) {
    disk.names().makeDirectory(SimDirectory.directory(directory + "/"));
  }

  public void rename(String from, String to) {
    boolean _ = disk.names().rename(from, to);
  }

  public void delete(String name) {
    disk.names().delete(name);
  }

  /// Makes the creations, renames and deletions in a directory durable.
  ///
  /// @param directory the directory's path, or an empty string for the data directory itself
  public void syncDirectory(String directory) {
    disk.names().sync(SimDirectory.directory(directory + "/"), disk.names().serial());
  }

  /// Returns the free space.
  public long spaceBytes() {
    return disk.spaceBytes();
  }

  /// A handle to a file, which stays valid across renames.
  public final class Open {
    private final SimFile file;

    private Open(SimFile file) {
      this.file = file;
    }

    public long length() {
      return file.length();
    }

    public byte[] read(long offset, int count) {
      return file.read(offset, count);
    }

    /// Returns whether the range is known to be all zeros, without reading it.
    public boolean isBlank(long offset, int count) {
      return file.isBlank(offset, count);
    }

    public void write(long offset, byte[] bytes) throws IOException {
      requireSpaceFor(offset + bytes.length);
      file.write(disk.nextOrdinal(), offset, bytes);
    }

    private void requireSpaceFor(long length) throws IOException {
      if (length - file.length() > disk.spaceBytes()) {
        disk.counts().add(DiskFault.FULL);
        throw new IOException("No space left on device");
      }
    }

    /// Truncates the file, or extends it with zeros. The zeros use disk space, because simulated
    /// files are not sparse.
    public void resize(long length) throws IOException {
      requireSpaceFor(length);
      file.resize(disk.nextOrdinal(), length);
    }

    /// Sets a listener that receives a description of what a power loss changed, such as `has 3
    /// bytes instead of 8`.
    public void onLoss(Consumer<String> listener) {
      file.lossListener = listener;
    }

    public void sync() {
      file.sync(disk.nextOrdinal());
    }

    /// Writes, subject to fault injection. A failed write may be partly applied.
    public void writeOrFail(long offset, byte[] bytes) throws IOException {
      boolean fails = fails(DiskFault.WRITE_FAILED);
      write(
          offset,
          fails
              ? Arrays.copyOf(bytes, disk.injector().partialWriteBytes("", bytes.length))
              : bytes);
      if (fails) {
        throw new IOException("Input/output error");
      }
    }

    /// Syncs, subject to fault injection. After a failure, some changes are readable but will never
    /// be durable.
    public void syncOrFail() throws IOException {
      if (disk.injector().syncFails("")) {
        int dropped = file.failSync(disk.nextOrdinal(), disk.injector().survivesFailedSync());
        disk.counts().add(DiskFault.CHANGE_DROPPED, dropped);
        throw new IOException("Input/output error");
      }
      sync();
    }
  }
}
