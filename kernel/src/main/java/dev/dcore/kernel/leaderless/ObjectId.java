package dev.dcore.kernel.leaderless;

/// Names a replicated object. The kind is part of the name, because two members that are cut off
/// from each other cannot agree on one. An object exists while it has an entry.
public record ObjectId(String name, Kind kind) {}
