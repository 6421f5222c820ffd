package dev.dcore.sim.files;

/// What the simulated file system needs to know about the calling process. Every `Home` (a
/// simulated process) also implements this interface.
public interface DiskUser {
  /// A moment at which a process depends on its disk.
  enum Step {
    BEFORE_WRITE,
    BEFORE_SYNC,
    AFTER_SYNC,
    AFTER_RENAME,
    /// Any other change, or a look at the free space.
    OTHER
  }

  /// Returns the file system in which the process resolves paths. This method is called during
  /// class loading, so it must not load a class itself.
  SimFiles files();

  /// Returns the file system for code that does not run on a simulated machine of its own: the
  /// test's `main` method and the nodes of a `LocalCluster`.
  SimFileSystem sharedFiles();

  boolean isAlive();

  long wallMillis();

  /// Returns whether the file system should add latency and disk faults to the calling thread's
  /// operations. This is false for dcore's own node code, because its simulated `Disk` already
  /// injects them.
  boolean diskFaultsApply();

  /// Called before the process changes or syncs a file, which is a good moment to inject a crash.
  void onOperation();

  /// Lets faults be aimed at this step. They may suspend the calling thread.
  void onStep(Step step, String file);

  /// Called when the process has created or truncated a file. Other threads may see it empty, even
  /// if one call of the JDK both opens and writes it.
  void onFileEmpty();

  /// Records a sync or a failure for the run's report.
  void note(String description, boolean failure);
}
