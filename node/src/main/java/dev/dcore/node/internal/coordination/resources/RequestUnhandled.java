package dev.dcore.node.internal.coordination.resources;

/// Thrown by the library's own resource handlers when a request could not be passed to user code.
/// The request has had no effect.
public final class RequestUnhandled extends Exception {
  private static final long serialVersionUID = 1;

  public RequestUnhandled(String reason) {
    super(reason);
  }
}
