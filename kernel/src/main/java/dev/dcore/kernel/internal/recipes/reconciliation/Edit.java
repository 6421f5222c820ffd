package dev.dcore.kernel.internal.recipes.reconciliation;

import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.List;

/// A write that reconciles one member's copy of a key with the other members' copies. It either
/// sets a new value or deletes the key. Its arrays must not be modified.
///
/// @param revision the key's revision at that member when it was read, or 0 if it was missing
/// @param writtenMillis the wall-clock time at which the value was originally written, which is
///   preserved when the value is copied. A negative number means that this edit deletes the key;
///   its absolute value is then the time of the deletion
public record Edit(byte[] key, byte[] value, long revision, long writtenMillis) {
  public boolean deletes() {
    return writtenMillis < 0;
  }

  /// Returns a transaction that applies this edit only if the key has not changed since it was
  /// read.
  public KvMutation.Txn mutation() {
    KvOp step = deletes() ? KvOp.Delete.of(key) : new KvOp.Put(key, value);
    return new KvMutation.Txn(
        List.of(KvCompare.revisionIs(key, revision)), List.of(step), List.of());
  }
}
