package dev.dcore.kernel.contracts;

import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import java.util.List;
import java.util.function.Consumer;

/// The environment for [DiskContract]: an empty data directory on a disk that fails only when the
/// suite asks it to.
public interface DiskHarness extends World {
  /// Runs the action on the node's event loop, waits for it, and rethrows anything that it throws.
  void onLoop(Consumer<Disk> action);

  /// Returns the completion events so far, in order.
  List<DiskEvent> events();

  /// Makes all further operations on the file fail, by creating a directory in its place or by
  /// injecting a fault.
  void breakFile(String file);
}
