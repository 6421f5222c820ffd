package dev.dcore.node.remote;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.api.None;
import dev.dcore.node.remote.CallFrames.Reply;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// The client's end of [RemoteApi#CALLS]: HTTP chunks in both directions. One thread sends, one
/// receives, and any may close.
final class CallSocket implements AutoCloseable {
  private static final byte[] LINE_END = {'\r', '\n'};
  private static final int BUFFER_BYTES = 32 << 10;

  private final Socket socket;
  private final InputStream chunks;
  private final DataInputStream replies = CallFrames.joined(this::chunk);

  /// Returns when the agent has accepted the stream, so a failure leaves no call in doubt.
  CallSocket(AdminClient agent) throws IOException {
    this.socket = agent.openChunked(RemoteApi.CALLS.target(None.NONE));
    // Or a TLS socket's close would wait for a sender that a frozen agent blocks.
    socket.setSoLinger(true, 0);
    this.chunks = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
  }

  void send(byte[] frames) throws IOException {
    byte[] size = Integer.toHexString(frames.length).getBytes(StandardCharsets.US_ASCII);
    socket.getOutputStream().write(Bytes.joined(size, LINE_END, frames, LINE_END));
  }

  Reply receive() throws IOException {
    return CallFrames.reply(replies);
  }

  private byte[] chunk() throws IOException {
    int next = read();
    while (next == '\r' || next == '\n') {
      next = read(); // The end of the previous chunk.
    }
    int size = 0;
    for (; HexFormat.isHexDigit(next) && size <= CallFrames.REPLY_BYTES_MAX; next = read()) {
      size = 16 * size + HexFormat.fromHexDigit(next);
    }
    if (next != '\r' || read() != '\n' || size > CallFrames.REPLY_BYTES_MAX) {
      throw new IOException("it does not speak HTTP");
    }
    return chunks.readNBytes(size);
  }

  private int read() throws IOException {
    int next = chunks.read();
    if (next < 0) {
      throw new EOFException();
    }
    return next;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException _) {
      // It is not used any more.
    }
  }
}
