package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// The result of a command or query. Revisions are log positions.
@Api
public sealed interface KvAnswer {
  /// Returns the store's revision when the command or query was answered.
  long revision();

  /// The answer to a single read, write or deletion, whether it ran alone or inside a transaction.
  sealed interface OfOp extends KvAnswer {}

  /// A key was written.
  ///
  /// @param revision the revision of this write
  /// @param version the number of writes to the key since it was last created
  record Stored(long revision, int version) implements OfOp {}

  /// The result of a deletion.
  ///
  /// @param keys the number of deleted keys
  record Deleted(long revision, int keys) implements OfOp {}

  /// The result of a read.
  ///
  /// @param revision the revision of the state that was read. Pass it in the next query to read the
  ///   next page from the same state
  /// @param more whether the range has more keys
  record Found(long revision, List<KvItem> items, boolean more) implements OfOp {
    public Found {
      items = List.copyOf(items);
    }
  }

  /// The result of a transaction.
  ///
  /// @param succeeded whether all comparisons held
  /// @param answers the answer of each step in the branch that ran
  record Decided(long revision, boolean succeeded, List<OfOp> answers) implements KvAnswer {
    public Decided {
      answers = List.copyOf(answers);
    }
  }

  /// A lease was granted or renewed.
  ///
  /// @param lease the lease's id
  /// @param ttlNanos how long the lease lasts unless it is renewed
  record Granted(long revision, long lease, long ttlNanos) implements KvAnswer {}

  /// A lease was revoked.
  ///
  /// @param keys the number of keys that were deleted with it
  record Revoked(long revision, int keys) implements KvAnswer {}

  /// Old history was discarded, as [KvMutation.Compact] requested.
  record Compacted(long revision) implements KvAnswer {}

  /// One page of leases, in answer to [KvQuery.Leases].
  ///
  /// @hidden
  @Internal
  record Leases(long revision, List<Lease> leases) implements KvAnswer {
    public Leases {
      leases = List.copyOf(leases);
    }
  }

  /// The request failed and changed nothing.
  ///
  /// @param detail a number whose meaning depends on `failure`: the lease id, the oldest or latest
  ///   available revision, or the limit that was exceeded
  record Failed(long revision, KvFailure failure, long detail) implements KvAnswer {
    /// Returns the reason in one sentence.
    public String message() {
      return failure.message(detail);
    }
  }
}
