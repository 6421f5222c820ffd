package dev.dcore.sim.threads;

import java.net.SocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Learns in detail what the running thread does. Only the replay of a failure has an observer,
/// which must not change the run.
public interface ThreadObserver {
  ThreadObserver NONE = new ThreadObserver() {};

  /// One end of a TCP connection.
  interface Socket {
    /// The client's address, which identifies the connection.
    SocketAddress client();

    /// Such as `db:5432`.
    String server();

    boolean isServerEnd();
  }

  /// A recorded operation on a file.
  ///
  /// @param onUndone to be run right after the loss of its unsynced data has been reported
  record FileOperation(long nanos, Runnable onUndone) {}

  /// Returns the observer of the caller's run.
  static ThreadObserver current() {
    Carrier carrier = Carrier.current();
    return carrier == null ? NONE : carrier.observer;
  }

  /// Called when a machine's threads begin to relay to a real server.
  default void onRealServer(String machine) {}

  /// Called when the thread has passed the preemption point with this id.
  default void onPoint(int site) {}

  default void onSpuriousWakeUp(SimThread thread, String description) {}

  default void onSubmit(Object task) {}

  default void onTaskStart(Object task) {}

  /// @param task the task or thread that the exception ends, or null if it is unknown
  default void onDeath(@Nullable Object task, Throwable thrown) {}

  /// Called when a future hands out its result or exception.
  default void onResultRead(Object task) {}

  /// @param exception it is still being constructed
  default void onException(Throwable exception) {}

  /// Called with the `MultiExchange` of a request to the JDK's `HttpClient`, which another thread
  /// will write.
  default void onHttpRequest(Object exchange) {}

  /// Called with that client's `Http1Request`, once it has a connection and before it writes.
  default void onHttpWriter(Object writer) {}

  default void onWrite(
      Socket socket, boolean beginsRequest, byte[] bytes, int offset, int length) {}

  /// Called when the thread has got past the faults that can interrupt its write.
  default void onWritten() {}

  /// Called before the thread gets the exception.
  default void onConnectFailed(Socket socket) {}

  /// Called when the fault that was just reported resets or blocks this connection.
  default void onBroken(Socket socket) {}

  /// @param count 0 if no data has arrived, and -1 at the end of the stream
  default void onRead(Socket socket, int count) {}

  default void onClose(Socket socket) {}

  /// @return null unless the call is recorded
  default HandleCall.@Nullable Outcome onHandleCall(HandleCall call) {
    return null;
  }

  /// @param action such as `syncs /data/log`
  /// @param data what is written, if anything
  /// @return null unless the operation is recorded
  default @Nullable FileOperation onFile(Supplier<String> action, byte... data) {
    return null;
  }
}
