package dev.dcore.sim.crash;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskFile;
import java.io.IOException;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Blocking access to the files of a [CrashMachine]. [Disk] describes what each operation
/// guarantees.
///
/// Every call throws [IOException] if the disk fails, and [Crashed] if the process crashes.
@Api
public final class CrashFiles {
  private final CrashMachine machine;
  private final Disk disk;
  private @Nullable DiskEvent completed;
  private long lastOperationId;

  CrashFiles(CrashMachine machine) {
    this.machine = machine;
    this.disk = machine.open(event -> completed = event);
  }

  /// Returns the file's content, or an empty array if the file does not exist.
  public byte[] read(String file) throws IOException {
    DiskEvent event = run((port, id) -> port.read(id, file, Integer.MAX_VALUE));
    if (event instanceof DiskEvent.Read(long _, byte[] bytes)) {
      return bytes;
    }
    throw new IllegalStateException("a read completed with an unexpected event");
  }

  /// Writes at an offset, and creates the file if it is missing. The bytes are durable only after
  /// [#sync].
  public void write(String file, long offset, byte[] bytes) throws IOException {
    run((port, id) -> port.write(id, file, offset, bytes.clone()));
  }

  /// Shortens a file to at most this length.
  public void truncate(String file, long bytes) throws IOException {
    run((port, id) -> port.truncate(id, file, bytes));
  }

  /// Extends a file with zeros to at least this length, so that writes within it cannot fail for
  /// lack of space.
  public void reserve(String file, long bytes) throws IOException {
    run((port, id) -> port.reserve(id, file, bytes));
  }

  /// Makes a file's contents and length survive a power loss. A new file also needs
  /// [#syncDirectory].
  public void sync(String file) throws IOException {
    run((port, id) -> port.sync(id, file));
  }

  /// Makes the creations, renames and deletions in a directory survive a power loss.
  ///
  /// @param directory the directory's path, or an empty string for the root
  public void syncDirectory(String directory) throws IOException {
    run((port, id) -> port.syncDirectory(id, directory));
  }

  /// Renames a file, replacing any file of the new name. The rename is durable only after
  /// [#syncDirectory].
  public void rename(String from, String to) throws IOException {
    run((port, id) -> port.rename(id, from, to));
  }

  /// Deletes a file if it exists. The deletion is durable only after [#syncDirectory].
  public void delete(String file) throws IOException {
    run((port, id) -> port.delete(id, file));
  }

  /// Returns the files of a directory, or an empty list if it does not exist.
  public List<DiskFile> list(String directory) throws IOException {
    DiskEvent event = run((port, id) -> port.list(id, directory));
    if (event instanceof DiskEvent.Listed(long _, List<DiskFile> files)) {
      return files;
    }
    throw new IllegalStateException("a listing completed with an unexpected event");
  }

  private DiskEvent run(ObjLongConsumer<Disk> operation) throws IOException {
    completed = null;
    operation.accept(disk, ++lastOperationId);
    machine.await(() -> completed != null);
    DiskEvent event = completed;
    if (event == null) {
      throw new IllegalStateException("the operation has not completed");
    }
    if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {
      throw new IOException(reason);
    }
    return event;
  }
}
