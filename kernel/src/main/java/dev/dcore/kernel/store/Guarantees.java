package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;

/// The guarantees that a key-value store gives. A test suite shared by all stores checks each of
/// them.
///
/// @param reads the consistency of a read at the default level
/// @param transactionStepsMax the maximum number of comparisons in a transaction, and also of
///   operations in each of its branches
/// @param readsInWrites whether one branch of a transaction may both write and read
/// @param watches which changes a watcher receives
/// @param leases which programs can keep a lease alive
/// @param durability which failures an acknowledged write survives
@Api
public record Guarantees(
    Reads reads,
    int transactionStepsMax,
    boolean readsInWrites,
    Watches watches,
    Leases leases,
    Durability durability) {
  /// The consistency of reads.
  public enum Reads {
    /// A read reflects every write that was acknowledged before it began.
    LINEARIZABLE,
    /// Reads are linearizable, but the server must catch up with its leader before each read.
    LINEARIZABLE_AFTER_SYNC,

    /// A read reflects all writes made through the same server. Writes made through other servers
    /// appear once they have been replicated. Such a store has no transactions.
    EVENTUAL
  }

  /// Which changes a watch delivers. A *resync* reports that changes were missed, so the watcher
  /// must read its range again.
  public enum Watches {
    /// The watcher receives every change exactly once and in order, unless it receives a resync.
    EVERY_CHANGE,
    /// The watcher receives changes in order, unless it receives a resync. Of several successive
    /// changes to one key, it may receive only the last.
    LATEST_CHANGE
  }

  /// Who can renew a lease.
  public enum Leases {
    /// Any program that knows the lease's id.
    SHARED,
    /// Only the connection that was granted the lease.
    OWN
  }

  /// What an acknowledged write survives.
  public enum Durability {
    /// The write survives the loss of a minority of the servers, and a power failure of all
    /// servers.
    MAJORITY,
    /// The data is kept only in memory, and is lost when the program exits.
    MEMORY,

    /// The write survives a power failure. It survives the loss of its server only after it has
    /// been replicated.
    ONE_SERVER
  }
}
