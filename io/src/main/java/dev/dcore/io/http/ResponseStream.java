package dev.dcore.io.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;

/// The body of a streaming response. It buffers small writes into chunks, and the first flush also
/// sends the response's head. Confined to the thread of its [Exchange].
final class ResponseStream extends OutputStream {
  /// Initial size of a stream's buffer. It is small, because thousands of streams may be open and
  /// idle.
  private static final int BUFFER_BYTES_INITIAL = 512;

  /// A stream's buffer may grow to this size freely. Any further growth must fit in the memory
  /// budget.
  private static final int BUFFER_BYTES_UNCHARGED = 2 << 10;

  private final Exchange exchange;
  private final ByteSemaphore.Share requestMemory;
  private final ResponseBudget.Holder responseMemory;
  private final HttpResponse response;
  private final boolean endless;
  private byte[] buffer = new byte[BUFFER_BYTES_INITIAL];
  private int count;
  private boolean headSent;

  /// The size of a large event that the next write or flush sends, or 0. By then, the writer can
  /// have dropped its own copy, which no budget would cover while the client stalls.
  private int eventBytes;

  private long eventChecksum;

  /// How much of the event has been sent. Between two writes it is 0, unless the event was dropped
  /// and the writer must repeat it.
  private int sentBytes;

  ResponseStream(Exchange exchange, HttpResponse response, boolean endless) {
    this.exchange = exchange;
    this.requestMemory = exchange.requestMemory;
    this.responseMemory = exchange.responseMemory;
    this.endless = endless;
    this.response = response;
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    collectEvent();
    boolean isLarge = requestMemory.isHeld() && length > ByteSemaphore.SMALL_BYTES;
    long checksum = isLarge ? checksum(from, offset, length) : -1;
    if (sentBytes > 0 && checksum != eventChecksum) {
      throw new IOException("an event that was partly sent is no longer available");
    }
    if (!isLarge) {
      requestMemory.close();
      collect(from, offset, length);
      return;
    }
    // Charge these bytes to the response budget instead of the request's reservation. That budget
    // takes them from a stalled client when other clients need the memory.
    try (requestMemory) {
      if (!responseMemory.takeEvent(from, offset, offset + length, exchange.rewind != null)) {
        throw new IOException("there is no memory for the next event");
      }
    } catch (InterruptedException e) {
      throw clientGoneError(e);
    }
    eventBytes = length;
    eventChecksum = checksum;
  }

  private static long checksum(byte[] bytes, int offset, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, offset, length);
    return checksum.getValue();
  }

  private void collectEvent() throws IOException {
    int length = eventBytes;
    if (length == 0) {
      return;
    }
    eventBytes = 0;
    try (responseMemory) {
      while (sentBytes < length) {
        int taken = Math.min(length - sentBytes, buffer.length - count);
        if (!responseMemory.copyEvent(sentBytes, buffer, count, taken)) {
          Objects.requireNonNull(exchange.rewind).run();
          return;
        }
        sentBytes += taken;
        count += taken;
        makeRoom();
      }
      sentBytes = 0;
    }
  }

  private void collect(byte[] from, int offset, int length) throws IOException {
    for (int at = 0; at < length; ) {
      int taken = Math.min(length - at, buffer.length - count);
      System.arraycopy(from, offset + at, buffer, count, taken);
      at += taken;
      count += taken;
      makeRoom();
    }
  }

  private void makeRoom() throws IOException {
    if (count < buffer.length) {
      return;
    }
    if (count < Exchange.CHUNK_BYTES && mayDouble()) {
      buffer = Arrays.copyOf(buffer, 2 * count);
    } else {
      flush();
    }
  }

  /// Returns whether the buffer may double in size. An endless stream keeps its buffer
  /// indefinitely, so it must reserve the added bytes first. It reserves them twice, because the
  /// socket also holds a copy while the client is slow.
  private boolean mayDouble() {
    return !endless
        || count < BUFFER_BYTES_UNCHARGED
        || exchange.connection.memory().tryAdd(2L * count);
  }

  private static IOException clientGoneError(InterruptedException e) {
    Thread.currentThread().interrupt();
    return (IOException) new InterruptedIOException("the client disconnected").initCause(e);
  }

  @Override
  public void flush() throws IOException {
    collectEvent();
    try {
      if (!headSent) {
        headSent = true;
        exchange.write(response);
      }
      if (count > 0) {
        // The OS has the bytes when this returns, so the array can be reused.
        exchange.write(new DefaultHttpContent(Unpooled.wrappedBuffer(buffer, 0, count)));
        count = 0;
      }
    } catch (InterruptedException e) {
      throw clientGoneError(e);
    }
  }

  void finish() throws IOException, InterruptedException {
    flush();
    if (sentBytes > 0) {
      throw new IOException("the stream ended inside an event");
    }
    exchange.write(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  /// The output of a rejected stream. Every write fails.
  static final class Rejected extends OutputStream {
    @Override
    public void write(int oneByte) throws IOException {
      flush();
    }

    @Override
    public void flush() throws IOException {
      throw new IOException("the stream was rejected");
    }
  }
}
