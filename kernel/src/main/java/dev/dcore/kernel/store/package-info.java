/// The replicated store's API. Users implement a [StateMachine], which reads through a
/// [StateReader] and writes through a [StateWriter]. The records named `Kv…` are the commands,
/// queries and answers of the key-value store.
///
/// Invariant: this package never lets a state machine see a clock, or the keys of another machine.
@NullMarked
package dev.dcore.kernel.store;

import org.jspecify.annotations.NullMarked;
