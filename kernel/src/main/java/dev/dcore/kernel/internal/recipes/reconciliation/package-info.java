/// Reconciles keys that each node stores separately and that have diverged: a rule merges the
/// members' values, and every member gets the result. Start with [Reconciliation].
///
/// Invariant: this package's decisions never depend on the order of the members.
@NullMarked
package dev.dcore.kernel.internal.recipes.reconciliation;

import org.jspecify.annotations.NullMarked;
