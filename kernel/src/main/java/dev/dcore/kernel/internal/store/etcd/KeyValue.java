package dev.dcore.kernel.internal.store.etcd;

/// A key and its value at some revision. The arrays must not be modified.
///
/// @param createRevision the revision at which the key was last created
/// @param modRevision the revision at which this value was written
/// @param version the number of writes since the key was last created, starting at 1
/// @param lease the lease whose end deletes the key, or 0 for none
public record KeyValue(
    byte[] key, byte[] value, long createRevision, long modRevision, long version, long lease) {}
