/// The commands for conflict-free replicated data types (CRDTs). Start with [CrdtCommand].
///
/// Invariant: this package never guesses which object is meant when objects of different types have
/// the same name.
@NullMarked
package dev.dcore.cli.crdt;

import org.jspecify.annotations.NullMarked;
