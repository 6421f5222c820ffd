package dev.dcore.node.api;

/// A request without parameters, or an answer without fields.
public record None() {
  public static final None NONE = new None();
}
