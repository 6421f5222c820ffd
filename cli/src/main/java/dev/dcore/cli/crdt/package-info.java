/// The commands for replicated data types. Start with [CrdtCommand].
///
/// Invariant: this package never guesses an object's type when its name has several.
@NullMarked
package dev.dcore.cli.crdt;

import org.jspecify.annotations.NullMarked;
