package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Order;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adds latency and injected failures to simulated file operations, so that a crash can occur
/// between any two operations.
///
/// Only a sync waits for the disk. Other changes go to the page cache and take only a short time,
/// during which all threads of the process are paused.
///
/// The pause prevents the following problem. A thread may hold a lock while it writes, as loggers
/// do. If another thread ran during the write, it could block on that lock inside a static
/// initializer, where the simulator cannot suspend a thread.
final class DiskCalls {
  private static final long CHANGE_NANOS = 20_000;

  /// How often a sync polls a hung disk.
  private static final long HANG_NANOS = Duration.ofMillis(50).toNanos();

  private final Supplier<@Nullable DiskUser> caller;

  DiskCalls(Supplier<@Nullable DiskUser> caller) {
    this.caller = caller;
  }

  @Nullable DiskUser caller() {
    return caller.get();
  }

  /// Returns whether to inject latency and faults for the calling thread. This is false for dcore's
  /// own node code, whose simulated disk already injects them.
  boolean faultsApply() {
    DiskUser user = caller();
    return user != null && user.diskFaultsApply();
  }

  FileTime now() {
    DiskUser user = caller();
    return FileTime.fromMillis(user != null ? user.wallMillis() : 0);
  }

  /// Records a sync or a failure for the run's report.
  void note(String message, boolean failure) {
    DiskUser user = caller();
    if (user != null && user.diskFaultsApply()) {
      user.note(message, failure);
    }
  }

  void onStep(DiskUser.Step step, String file) {
    DiskUser user = caller();
    if (user != null) {
      user.onStep(step, file);
    }
  }

  /// Delays the caller before a write.
  ///
  /// @return whether the write is subject to disk faults
  boolean beforeChange() throws IOException {
    boolean faultsApply = begin();
    if (faultsApply) {
      boolean _ = delay(CHANGE_NANOS, true);
      requireAlive();
    }
    return faultsApply;
  }

  /// Delays the caller before a change other than a write, such as a rename. Throws if a disk fault
  /// hits the change.
  void change(DirectFiles disk, String name) throws IOException {
    onStep(DiskUser.Step.OTHER, name);
    if (beforeChange() && disk.fails(DiskFault.WRITE_FAILED)) {
      note("cannot change " + name, true);
      throw new FileSystemException(name, null, "Input/output error");
    }
  }

  /// Delays the caller before a sync.
  ///
  /// @return whether the sync is subject to disk faults
  boolean beforeSync(DirectFiles disk) throws IOException {
    boolean faultsApply = begin();
    if (faultsApply) {
      // The duration is negative while the disk hangs. Poll until it recovers.
      long nanos = disk.syncNanos();
      while (delay(nanos < 0 ? HANG_NANOS : nanos, false) && nanos < 0) {
        nanos = disk.syncNanos();
      }
      requireAlive();
    }
    return faultsApply;
  }

  private boolean begin() throws IOException {
    Order.release(Order.FILES);
    requireAlive();
    DiskUser user = caller();
    if (user != null && user.diskFaultsApply()) {
      user.onOperation();
      return true;
    }
    return false;
  }

  private void requireAlive() throws IOException {
    DiskUser user = caller();
    if (user != null && !user.isAlive()) {
      throw new IOException("the process has crashed");
    }
  }

  /// Delays the calling thread in virtual time. Returns false if the thread cannot be delayed.
  private static boolean delay(long nanos, boolean pauseOtherThreads) {
    Carrier carrier = Carrier.current();
    return carrier != null && carrier.delay(nanos, pauseOtherThreads);
  }
}
