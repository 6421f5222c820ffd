package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.internal.base.Slice;

/// Builds test frames with arbitrary bodies.
public final class Frames {
  private Frames() {}

  /// Copies the frame, leaving room around its body for a datagram's header and tag.
  public static Frame datagram(Frame frame) {
    return withRoom(frame, Frame.DATAGRAM_HEADER_BYTES, Frame.TAG_BYTES);
  }

  /// Copies the frame, leaving room before its body for a stream frame's header.
  public static Frame onStream(Frame frame) {
    return withRoom(frame, Frame.HEADER_BYTES, 0);
  }

  private static Frame withRoom(Frame frame, int headerBytes, int tagBytes) {
    byte[] body = frame.body().copy();
    byte[] bytes = new byte[headerBytes + body.length + tagBytes];
    System.arraycopy(body, 0, bytes, headerBytes, body.length);
    return new Frame(
        frame.type(),
        frame.label(),
        frame.cluster(),
        frame.sender(),
        frame.boot(),
        frame.counter(),
        new Slice(bytes, headerBytes, body.length));
  }
}
