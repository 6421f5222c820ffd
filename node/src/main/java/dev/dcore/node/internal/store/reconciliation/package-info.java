/// Finds and merges the keys that differ between the members' standalone stores.
///
/// Invariant: this package never overwrites a key that changed after it was read.
@NullMarked
package dev.dcore.node.internal.store.reconciliation;

import org.jspecify.annotations.NullMarked;
