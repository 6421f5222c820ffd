package dev.dcore.io.http;

import dev.dcore.kernel.annotations.Internal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Streams a request body from the server's event loop to a handler. The handler reads the body in
/// chunks ("parts") as they arrive. Thread-safe.
///
/// The handler may also consume parts and reply to them directly on the event loop, which saves
/// waking one of the handler's threads.
@Internal
public final class BodyParts {
  /// Reading from the socket pauses while more than this is buffered.
  private static final int BUFFERED_BYTES_MAX = 32 << 10;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Connection connection;
  private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private boolean complete;
  private volatile boolean aborted;
  private volatile boolean full;

  /// Consumes incoming bytes directly on the event loop. Non-null only while a thread waits in
  /// [#take(ToIntFunction)].
  private @Nullable ToIntFunction<byte[]> inlineConsumer;

  BodyParts(Connection connection) {
    this.connection = connection;
  }

  void add(byte[] bytes, boolean last) {
    lock.lock();
    try {
      int consumed =
          inlineConsumer == null || buffer.size() > 0 ? 0 : inlineConsumer.applyAsInt(bytes);
      buffer.write(bytes, consumed, bytes.length - consumed);
      full = buffer.size() > BUFFERED_BYTES_MAX;
      complete |= last;
      if (complete || buffer.size() > 0) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Reports that nothing more will arrive. Unless the body is complete, it was cut short.
  void abort() {
    lock.lock();
    try {
      aborted = !complete;
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Whether the body was cut short, because the client has disconnected or stalled.
  public boolean isAborted() {
    return aborted;
  }

  boolean isFull() {
    return full;
  }

  /// Waits for data, and returns everything that is buffered. Only one thread may call it at a
  /// time.
  ///
  /// @return an empty array at the end of the body
  /// @throws IOException if the client has disconnected, or has sent nothing for too long
  public byte[] take() throws IOException, InterruptedException {
    return take(_ -> 0);
  }

  /// Like [#take()], but while the caller waits, the event loop first offers each part to `onLoop`.
  /// Once `onLoop` leaves some bytes unconsumed, those bytes and all later parts are buffered for
  /// the caller instead. This ensures that the bytes are processed in order.
  ///
  /// @param onLoop a function that consumes bytes from the start of a part and returns their
  ///   number. It must not block
  public byte[] take(ToIntFunction<byte[]> onLoop) throws IOException, InterruptedException {
    lock.lock();
    try {
      inlineConsumer = onLoop;
      while (buffer.size() == 0 && !complete) {
        if (aborted) {
          throw new IOException("the rest of the body did not arrive");
        }
        changed.await();
      }
      byte[] part = buffer.toByteArray();
      buffer = new ByteArrayOutputStream();
      if (full) {
        full = false;
        boolean _ = later(connection::advance);
      }
      return part;
    } finally {
      inlineConsumer = null;
      lock.unlock();
    }
  }

  /// Queues a task for the loop. The task must not block.
  ///
  /// @return false if the loop has ended
  public boolean later(Runnable task) {
    return connection.later(task);
  }

  /// Sends a part of the response directly from the event loop. The handler must have flushed its
  /// regular response writer, and must not use that writer again until `onDone` has run. A failed
  /// write closes the connection and interrupts the handler's writer.
  ///
  /// @param onDone a callback that runs on the loop when the OS has accepted the bytes or the write
  ///   has failed
  public void reply(byte[] bytes, Runnable onDone) {
    connection.writeOrClose(bytes, onDone);
  }
}
