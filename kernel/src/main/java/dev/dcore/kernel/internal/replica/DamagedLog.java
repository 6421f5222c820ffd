package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskFile;
import dev.dcore.kernel.persistence.DiskOperation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Manages the files of a damaged log. They are *set aside* by renaming them, so that a new log can
/// be created in the same directory, and are deleted later.
///
/// Invariant: the files of the first damaged log stay until the replica has recovered its lost
/// entries from its peers. If the peers are lost too, an operator can still read those files.
final class DamagedLog {
  /// Appended to the name of each file that is set aside.
  static final String SUFFIX = ".damaged";

  private static final String LOG = ".log";

  private enum Task {
    FIND,
    SET_ASIDE,
    DELETE
  }

  /// Called when a task has finished.
  @FunctionalInterface
  interface Done {
    /// Receives the task's outcome. `failure` is null if the task succeeded.
    void accept(long nowNanos, DiskEvent.@Nullable Failed failure);
  }

  private final Disk disk;
  private final String directory;
  private final Deque<DiskOperation> operations = new ArrayDeque<>();
  private Task task = Task.FIND;
  private Done onDone = (_, _) -> {};
  private boolean exists;

  DamagedLog(SharedDisk disk, String directory) {
    this.disk = disk.of(this::onDisk);
    this.directory = directory;
  }

  /// Returns whether the directory held any set-aside files at the end of the last task.
  boolean exists() {
    return exists;
  }

  /// Looks for files that were set aside before the last restart.
  void find(Done done) {
    begin(Task.FIND, done);
  }

  /// Renames the files of the log, which must be closed.
  void setAside(Done done) {
    begin(Task.SET_ASIDE, done);
  }

  /// Deletes the files that were set aside.
  void delete(Done done) {
    begin(Task.DELETE, done);
  }

  private void begin(Task next, Done done) {
    task = next;
    onDone = done;
    disk.list(0, directory);
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    if (event instanceof DiskEvent.Listed(long _, List<DiskFile> files)) {
      plan(files.stream().map(DiskFile::name).toList());
    }
    DiskEvent.Failed failure = event instanceof DiskEvent.Failed failed ? failed : null;
    DiskOperation next = failure == null ? operations.poll() : null;
    if (next != null) {
      next.carryOut(disk, 0);
    } else {
      onDone.accept(nowNanos, failure);
    }
  }

  /// Queues the file operations of the current task.
  ///
  /// A log that replaced a damaged log can become damaged itself. A set-aside file with the same
  /// name may then already exist. In that case the existing file is kept and the newer file is
  /// deleted, because only the existing file has the original entries. The check is made for each
  /// file, since a crash may have interrupted the earlier renaming.
  private void plan(List<String> names) {
    for (String name : names) {
      String path = directory + "/" + name;
      if (task == Task.DELETE && name.endsWith(SUFFIX)) {
        operations.add(new DiskOperation.Delete(path));
      } else if (task == Task.SET_ASIDE && name.endsWith(LOG)) {
        operations.add(
            names.contains(name + SUFFIX)
                ? new DiskOperation.Delete(path)
                : new DiskOperation.Rename(path, path + SUFFIX));
      }
    }
    if (!operations.isEmpty()) {
      operations.add(new DiskOperation.SyncDirectory(directory));
    }
    exists =
        task == Task.SET_ASIDE
            || (task == Task.FIND && names.stream().anyMatch(name -> name.endsWith(SUFFIX)));
  }
}
