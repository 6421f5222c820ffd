package dev.dcore.io.http;

import dev.dcore.io.platform.ClientMemory;
import dev.dcore.io.platform.ClientMemory.Use;

/// Accounts for the memory of one HTTP connection in [ClientMemory], the process-wide budget for
/// serving clients. That budget has separate accounts for connections, watches and sessions. When a
/// connection starts a long-lived stream, its memory is moved to the watch or session account, so
/// streams cannot use up the memory that ordinary requests need. Thread-safe.
final class ConnectionMemory implements AutoCloseable {
  /// Estimated memory per connection: the socket, its decoder, a request's thread and small
  /// buffers.
  private static final long CONNECTION_BYTES = 16 << 10;

  private static final int TLS_BYTES = 16 << 10;

  /// Estimated additional memory for a stream, which holds a watch and a deeper thread stack.
  private static final int STREAM_BYTES = 16 << 10;

  /// URLs up to this length are not charged separately, because [#CONNECTION_BYTES] covers them.
  private static final int SHORT_URL_CHARS = 1 << 10;

  /// Bytes charged per character of a longer URL. The URL is held several times: in the decoder's
  /// buffer, as a string, and as parsed parameters.
  private static final int URL_COPIES = 4;

  private final ClientMemory memory;
  private final Runnable disconnect;

  // This connection's reservation in the budget. Guarded by `this`.
  private ClientMemory.Claim claim;
  private long bytes;
  private int urlChars = SHORT_URL_CHARS;
  private boolean open;
  private boolean closed;

  ConnectionMemory(ClientMemory memory, boolean tls, Runnable disconnect) {
    this.memory = memory;
    this.disconnect = disconnect;
    this.claim = memory.claim(Use.CONNECTIONS, disconnect);
    this.bytes = CONNECTION_BYTES + (tls ? TLS_BYTES : 0);
  }

  /// Reserves the connection's base memory, unless it is already reserved.
  synchronized boolean tryOpen() {
    open = open || claim.tryAdd(bytes);
    return open;
  }

  synchronized boolean tryAdd(long extraBytes) {
    boolean fits = claim.tryAdd(extraBytes);
    bytes += fits ? extraBytes : 0;
    return fits;
  }

  /// Reserves memory for a URL, if it is the longest so far on this connection.
  synchronized boolean tryHoldUrl(int chars) {
    boolean fits = chars <= urlChars || tryAdd((long) URL_COPIES * (chars - urlChars));
    urlChars = fits ? Math.max(urlChars, chars) : urlChars;
    return fits;
  }

  /// Reserves memory for a stream.
  ///
  /// @param use the account that the connection is charged to from now on
  synchronized boolean tryStream(Use use) {
    ClientMemory.Claim next = memory.claim(use, disconnect);
    if (closed || !next.tryAdd(bytes + STREAM_BYTES)) {
      return false;
    }
    claim.close();
    claim = next;
    bytes += STREAM_BYTES;
    return true;
  }

  @Override
  public synchronized void close() {
    closed = true;
    claim.close();
  }
}
