package dev.dcore.etcd;

import dev.dcore.io.platform.ClientMemory;

/// Counts the memory overhead of one connection and its open calls against the process-wide limit,
/// [ClientMemory]. The memory for messages is counted separately, by [Budget]. Only the event loop
/// of the [Port] may use this class.
final class ConnectionMemory implements AutoCloseable {
  /// The error that a client receives when the memory is exhausted.
  static final Status EXHAUSTED =
      new Status(
          Status.RESOURCE_EXHAUSTED,
          "dcore: there is no memory for another connection or call: " + ClientMemory.ADVICE);

  private static final int CONNECTION_BYTES = 8 << 10;
  private static final int TLS_BYTES = 16 << 10;

  /// Estimated memory per call: its HTTP stream, its handler and a small message.
  private static final int CALL_BYTES = 3 << 10;

  /// The number of calls whose memory is reserved along with the connection. A client can therefore
  /// renew leases and delete keys even if other clients have used up the memory.
  private static final int CALLS_INCLUDED = 4;

  private final ClientMemory.Claim claim;
  private final int bytes;
  private boolean open;
  private int calls;

  /// Creates the accounting for one connection. No memory is reserved until [#tryOpen].
  ///
  /// @param disconnect closes the connection; may be called on any thread
  ConnectionMemory(boolean tls, Runnable disconnect) {
    this.claim = ClientMemory.current().claim(ClientMemory.Use.SESSIONS, disconnect);
    this.bytes = CONNECTION_BYTES + (tls ? TLS_BYTES : 0) + CALLS_INCLUDED * CALL_BYTES;
  }

  /// Reserves the connection's base memory, unless it is already reserved. Returns false if there
  /// is not enough memory.
  boolean tryOpen() {
    open = open || claim.tryAdd(bytes);
    return open;
  }

  boolean isOpen() {
    return open;
  }

  boolean tryBeginCall() {
    boolean fits = tryOpen() && (calls < CALLS_INCLUDED || claim.tryAdd(CALL_BYTES));
    calls += fits ? 1 : 0;
    return fits;
  }

  void endCall() {
    if (--calls >= CALLS_INCLUDED) {
      claim.add(-CALL_BYTES);
    }
  }

  @Override
  public void close() {
    claim.close();
  }
}
