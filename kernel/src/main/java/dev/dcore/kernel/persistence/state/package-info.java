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

// Design decisions
//
// - One class implements versions and expiry, and a backend only keeps ordered bytes. All backends
//   hold identical bytes, and share one contract suite.
// - The default backend is a copy-on-write B+tree. A JDK sorted map would copy everything for a
//   snapshot, or block writers.
// - The history is an undo journal. Scans do not step over old versions.
// - The history is replicated state, and its limits travel in the log. A command may read an
//   earlier revision, so all replicas need the same horizon.
// - A slow watcher reads the history. A buffer would cost memory for each slow client, and overflow
//   in the end.
// - In RocksDB, large values are stored apart from their keys. A deletion would otherwise read
//   every value on the node's loop. Blob files do not help: the Java API cannot read only a value's
//   start.
