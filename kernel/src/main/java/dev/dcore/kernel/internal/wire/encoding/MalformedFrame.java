package dev.dcore.kernel.internal.wire.encoding;

/// The only exception that decoders of untrusted bytes throw. A malformed frame is dropped and
/// counted, and has no other effect.
public final class MalformedFrame extends Exception {
  private static final long serialVersionUID = 1L;

  public MalformedFrame(String reason) {
    // No stack trace, so that rejecting garbage stays cheap.
    super(reason, null, false, false);
  }

  /// Returns a description of what is wrong with the frame, for use in trace events.
  public String reason() {
    return String.valueOf(getMessage());
  }
}
