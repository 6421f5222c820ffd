package dev.dcore.kernel.internal.recipes.reconciliation;

/// A key and its value as stored by one member. Reconciliation compares these copies across
/// members. The arrays must not be modified.
///
/// @param revision the revision of the key's last write, in that member's store
/// @param expires whether the key is attached to a lease
/// @param writtenMillis the time of the last write on the member's wall clock, or 0 if unknown
public record Copy(byte[] key, byte[] value, long revision, boolean expires, long writtenMillis) {}
