package dev.dcore.node.internal.base;

import dev.dcore.io.http.RequestRefused;

/// Thrown when an HTTP handler fails and it is unknown whether the request took effect.
///
/// The exception carries status 500, so that clients do not retry a write on another agent. A
/// read-only request is safe to retry, so the server answers it with status 503 and [#why] instead.
public final class Unfinished extends RequestRefused {
  private static final long serialVersionUID = 1;
  private final String why;

  public Unfinished(Throwable cause) {
    super(500, "it is not known whether it was done: " + Failures.lineOf(cause));
    why = Failures.lineOf(cause);
  }

  /// Returns the cause's message, without the warning that the outcome is unknown.
  public String why() {
    return why;
  }
}
