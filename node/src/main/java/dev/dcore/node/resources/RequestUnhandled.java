package dev.dcore.node.resources;

/// Thrown by a handler of this library that could not pass a request on to the user's code, so the
/// request had no effect.
public final class RequestUnhandled extends Exception {
  private static final long serialVersionUID = 1;

  public RequestUnhandled(String why) {
    super(why);
  }
}
