package dev.dcore.sim.check;

/// Thrown when a protocol does something that the search cannot follow. The message names it in one
/// sentence.
public final class NotCheckable extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NotCheckable(String why) {
    super(why);
  }
}
