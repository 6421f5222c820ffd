/// The storage of a replicated state machine: an ordered, multi-version key-value store, changed by
/// atomic batches that carry their log position. Start with [StateStore], and use [StateView] for
/// reads. [OrderedBytes] is the interface of a storage backend, and [StateKeys] defines the layout
/// of the keys in it.
///
/// The *horizon* is the oldest position that can still be read. The [Journal] keeps a longer
/// history for one key prefix, and the [JournalSummary] records what the journal has discarded.
///
/// Invariant: this package never produces different content in two backends that receive the same
/// batches. [StateStore] decides every write, and a backend only stores ordered bytes.
@NullMarked
package dev.dcore.kernel.persistence.state;

import org.jspecify.annotations.NullMarked;
