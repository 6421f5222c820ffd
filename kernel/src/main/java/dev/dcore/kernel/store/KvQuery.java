package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.KeyRange;

/// The queries of the replicated key-value store.
@Api
public sealed interface KvQuery {
  /// Reads one key.
  ///
  /// @param at the revision, or 0 for the latest
  record Get(byte[] key, long at) implements KvQuery {
    public Get {
      KvOp.checkKey(key);
      KvOp.checkRevision(at);
    }
  }

  /// Reads a range of keys.
  ///
  /// @param limit the maximum number of keys; the answer says whether there are more
  /// @param descending whether to read in reverse order, starting with the last key
  /// @param at the revision, or 0 for the latest
  record Scan(KeyRange range, int limit, boolean descending, long at) implements KvQuery {
    public Scan {
      KvOp.checkRange(range);
      KvOp.checkLimit(limit);
      KvOp.checkRevision(at);
    }
  }

  /// Lists leases in order of their ids.
  ///
  /// @param after the exclusive lower bound for the ids
  /// @param limit the maximum number of leases
  /// @hidden
  @Internal
  record Leases(long after, int limit) implements KvQuery {
    public Leases {
      KvOp.checkLease(after);
      KvOp.checkLimit(limit);
    }
  }

  /// Finds the most recently created key in a range, among the keys that were created before
  /// `revision`. The query scans the whole range.
  ///
  /// @hidden
  @Internal
  record Predecessor(KeyRange range, long revision) implements KvQuery {
    /// The maximum number of keys to scan. Locks use this query to find the next waiter ahead, so
    /// the limit is set above any expected queue length. A scan of this size takes a few
    /// milliseconds.
    public static final int KEYS_MAX = 20_000;

    public Predecessor {
      KvOp.checkRange(range);
      KvOp.checkRevision(revision);
    }
  }
}
