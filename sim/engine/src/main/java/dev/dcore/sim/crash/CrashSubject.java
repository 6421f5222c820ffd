package dev.dcore.sim.crash;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.sim.persistence.DiskDamage;

/// A storage system under test, its workload, and the conditions that must hold after any crash.
///
/// [#work] and [#check] each represent one process, which starts with whatever the previous process
/// left on the disk. To be reproducible, both must use only the simulated machine's files and
/// clock. They keep a *history* of what the storage has promised its callers. The history is the
/// only Java object that survives a crash. Both methods may be called concurrently on several
/// threads, each with its own machine and history.
///
/// @param <H> the type of the history, which records what the storage acknowledged and what was
///   deleted
@ExtensionPoint
public interface CrashSubject<H> {
  /// Returns an empty history, for an empty disk.
  H begin();

  /// Runs the workload. Record each request in the history before making it, and each
  /// acknowledgement after receiving it. The method either returns or is interrupted at any point
  /// by [Crashed].
  void work(CrashMachine machine, H history) throws Exception;

  /// Opens the storage after a crash, reads all its data, and compares it with the history. This
  /// method may also be interrupted by [Crashed] and called again.
  ///
  /// @throws AssertionError if the data is inconsistent with the history
  void check(CrashMachine machine, H history) throws Exception;

  /// Called after the workload and before the files are corrupted. Record the storage's content in
  /// the history, to compare it with what is left afterwards.
  default void beforeDamage(CrashMachine machine, H history) throws Exception {}

  /// Opens the storage after its files were corrupted. The storage must either report the
  /// corruption or lose nothing. This method must not change the history.
  ///
  /// @return a label for the outcome, such as "reported". The results count the cases by label
  /// @throws AssertionError if the storage missed the corruption or reported something else
  default String checkDamaged(CrashMachine machine, H history, DiskDamage.Done damage)
      throws Exception {
    throw new UnsupportedOperationException("override checkDamaged to test file corruption");
  }
}
