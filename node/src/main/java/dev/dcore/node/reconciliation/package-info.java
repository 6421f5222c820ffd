/// Finds where members contradict each other, and merges the keys that each keeps by itself.
///
/// Invariant: this package never overwrites a key that changed after it was read.
@NullMarked
package dev.dcore.node.reconciliation;

import org.jspecify.annotations.NullMarked;
