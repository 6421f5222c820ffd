package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.SettingChange;

/// A program's request to change a configuration key. The changes of each key are numbered from 1.
///
/// @param after the number of the latest change that the program saw when it read the key. If there
///   has been another change since, the proposal has no effect.
/// @param id the proposal's unique id
/// @param by the name of the proposing member
/// @param atMillis that member's wall-clock time
/// @param deletes whether to remove the key's value
/// @param restores the number of the change to roll back to, or 0 if this is not a rollback
/// @param value the new value; must not be modified
/// @param fence the grants that the store must still have when the change takes effect
public record Proposal(
    String key,
    long after,
    long id,
    String by,
    long atMillis,
    boolean deletes,
    long restores,
    byte[] value,
    Fence fence) {
  /// Returns the change that this proposal would make. The two empty strings (who rejected it, and
  /// why) mean that it has not been rejected.
  SettingChange change() {
    return new SettingChange(after + 1, id, by, atMillis, deletes, restores, "", "");
  }
}
