package dev.dcore.node.api;

/// Stands for an answer that is not JSON. See [Server#respond] and [Caller#copy].
public enum Media {}
