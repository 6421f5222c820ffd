package dev.dcore.bench.wal;

import dev.dcore.bench.figures.Latencies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.SynchronousQueue;

/// Measures the bare disk, as a baseline for the write-ahead log. One thread writes to a
/// preallocated file, and syncs after each write.
final class RawDisk implements AutoCloseable {
  private static final int FILE_BYTES = 64 << 20;
  private static final int CHUNK_BYTES = 1 << 20;

  /// The operation that is timed repeatedly.
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final FileChannel channel;
  private long offset;

  RawDisk(Path file) throws IOException {
    channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    ByteBuffer zeros = ByteBuffer.allocateDirect(CHUNK_BYTES);
    for (int at = 0; at < FILE_BYTES; at += CHUNK_BYTES) {
      channel.write(zeros.clear(), at);
    }
    channel.force(true);
  }

  /// Writes and syncs repeatedly for `nanos`. Each returned latency covers one write and its sync.
  Latencies run(int bytesPerSync, long nanos) throws IOException, InterruptedException {
    ByteBuffer bytes = ByteBuffer.allocateDirect(bytesPerSync);
    return measure(nanos, () -> write(bytes));
  }

  /// Like [#run], but hands each write to another thread and waits for it, as a log's caller does.
  Latencies runHandedOff(int bytesPerSync, long nanos) throws IOException, InterruptedException {
    ByteBuffer bytes = ByteBuffer.allocateDirect(bytesPerSync);
    SynchronousQueue<ByteBuffer> requests = new SynchronousQueue<>();
    SynchronousQueue<Optional<IOException>> replies = new SynchronousQueue<>();
    Thread writer = Thread.ofPlatform().daemon().start(() -> serveWriteRequests(requests, replies));
    try {
      return measure(
          nanos,
          () -> {
            requests.put(bytes);
            Optional<IOException> failure = replies.take();
            if (failure.isPresent()) {
              throw failure.get();
            }
          });
    } finally {
      // Interrupting a write would close the channel. That is safe here: the writer is idle, unless
      // this thread was interrupted and the run is abandoned anyway.
      writer.interrupt();
      writer.join();
    }
  }

  /// Writes until interrupted, and replies to each write with its failure, if any.
  private void serveWriteRequests(
      SynchronousQueue<ByteBuffer> requests, SynchronousQueue<Optional<IOException>> replies) {
    try {
      while (true) {
        ByteBuffer bytes = requests.take();
        Optional<IOException> failure = Optional.empty();
        try {
          write(bytes);
        } catch (IOException e) {
          failure = Optional.of(e);
        }
        replies.put(failure);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Latencies measure(long nanos, Step step) throws IOException, InterruptedException {
    Latencies latencies = new Latencies();
    long start = System.nanoTime();
    long now = start;
    while (now - start < nanos) {
      step.run();
      long after = System.nanoTime();
      latencies.add(after - now);
      now = after;
    }
    latencies.took(now - start);
    return latencies;
  }

  private void write(ByteBuffer bytes) throws IOException {
    bytes.clear();
    if (offset + bytes.remaining() > FILE_BYTES) {
      offset = 0;
    }
    offset += channel.write(bytes, offset);
    channel.force(false);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
