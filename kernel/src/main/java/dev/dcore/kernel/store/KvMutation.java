package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.List;

/// The commands that change the replicated key-value store.
@Api
public sealed interface KvMutation
    permits KvOp.Put,
        KvOp.Delete,
        KvMutation.Txn,
        KvMutation.PutForTime,
        KvMutation.GrantLease,
        KvMutation.RevokeLease,
        KvMutation.ExpireLease,
        KvMutation.DeletePart,
        KvMutation.EndLeasePart,
        KvMutation.Compact {
  /// The number of keys per command when a large deletion is split into parts. A part takes a few
  /// milliseconds on each replica.
  ///
  /// @hidden
  @Internal int PART_KEYS = 500;

  /// An atomic transaction: runs the steps of `then` if all comparisons hold, and those of
  /// `otherwise` if not. If a step fails, none takes effect. Each step sees the effects of the
  /// preceding steps.
  record Txn(List<KvCompare> compares, List<KvOp> then, List<KvOp> otherwise)
      implements KvMutation {
    public Txn {
      compares = List.copyOf(compares);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
    }

    /// Returns a transaction that puts the key if it has the expected value, and otherwise reads
    /// it.
    public static Txn compareAndSet(byte[] key, byte[] expected, byte[] value) {
      return putIf(KvCompare.valueIs(key, expected), key, value);
    }

    /// Returns a transaction that puts the key if it does not exist, and otherwise reads it.
    public static Txn create(byte[] key, byte[] value) {
      return putIf(KvCompare.absent(key), key, value);
    }

    private static Txn putIf(KvCompare condition, byte[] key, byte[] value) {
      return new Txn(
          List.of(condition), List.of(new KvOp.Put(key, value)), List.of(new KvOp.Get(key)));
    }
  }

  /// Puts a key with a new lease of its own, whose id is the revision of this command.
  ///
  /// @param ttlNanos the lease's time to live after each renewal
  record PutForTime(byte[] key, byte[] value, long ttlNanos) implements KvMutation {
    public PutForTime {
      KvOp.checkKey(key);
      checkTtl(ttlNanos);
    }
  }

  /// Grants a lease. Keys that are attached to the lease are deleted when it ends.
  ///
  /// @param lease the lease id, or 0 to let the store choose. The replicated store uses the
  ///   revision of this command
  /// @param ttlNanos the time to live after each renewal
  record GrantLease(long lease, long ttlNanos) implements KvMutation {
    public GrantLease {
      KvOp.checkLease(lease);
      checkTtl(ttlNanos);
    }
  }

  private static void checkTtl(long nanos) {
    if (nanos < 1) {
      throw new IllegalArgumentException("the lease's time to live must be positive");
    }
  }

  /// Revokes a lease and deletes its keys.
  record RevokeLease(long lease) implements KvMutation {
    public RevokeLease {
      KvOp.checkLease(lease);
    }
  }

  /// Revokes a lease that was not renewed in time. The leader proposes this command. It does
  /// nothing if the lease no longer exists.
  ///
  /// @param granted the revision at which the lease was granted. It distinguishes this lease from a
  ///   later one that reuses the id
  /// @hidden
  @Internal
  record ExpireLease(long lease, long granted) implements KvMutation {
    public ExpireLease {
      KvOp.checkLease(lease);
    }
  }

  /// Deletes up to `keysMax` keys from the start of a range. If fewer are deleted, the range is now
  /// empty.
  ///
  /// @hidden
  @Internal
  record DeletePart(KeyRange range, int keysMax) implements KvMutation {
    public DeletePart {
      KvOp.checkRange(range);
      KvOp.checkLimit(keysMax);
    }
  }

  /// Deletes up to `keysMax` keys of a lease. If fewer are deleted, no keys remain and the lease
  /// has ended. The store now revokes a lease in one command, but must still replay this command
  /// from logs of command version 2.
  ///
  /// @param granted the revision at which the lease was granted, which distinguishes it from a
  ///   later lease that reuses the id. 0 matches any lease with this id
  /// @hidden
  @Internal
  record EndLeasePart(long lease, long granted, int keysMax) implements KvMutation {
    public EndLeasePart {
      KvOp.checkLease(lease);
      KvOp.checkLimit(keysMax);
    }
  }

  /// Allows the store to discard versions that were replaced up to this revision.
  record Compact(long revision) implements KvMutation {
    public Compact {
      KvOp.checkRevision(revision);
    }
  }
}
