package dev.dcore.node.internal.endpoints;

/// The type of a request that has no parameters, or of a response that has no fields.
public record None() {
  public static final None NONE = new None();
}
