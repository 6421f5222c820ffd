package dev.dcore.kernel.internal.protocols.crdt;

/// Identifies a replicated object by its name and its kind, such as map or counter. The kind is
/// part of the id because, during a partition, members may create different kinds of object under
/// the same name. An object exists as long as it has at least one entry.
public record ObjectId(String name, Kind kind) {}
