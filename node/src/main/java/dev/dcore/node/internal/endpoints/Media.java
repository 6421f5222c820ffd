package dev.dcore.node.internal.endpoints;

/// The marker type for an endpoint whose response is raw content rather than a record. See
/// [Server#respond] and [Caller#copy].
public enum Media {}
