package dev.dcore.cli.queue;

import dev.dcore.cli.messages.MessageText;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a [JobInput] ahead on another thread. A batch consists of the jobs that have arrived since
/// the previous one, so a job never waits for more input.
final class JobBatches implements AutoCloseable {
  /// Bounds the jobs whose outcome a lost connection leaves unknown.
  private static final int JOBS_MAX = 256;

  // All fields are guarded by `this`.
  private List<byte[]> batch = new ArrayList<>();
  private long batchBytes;
  private boolean ended;
  private @Nullable Throwable failure;

  JobBatches(JobInput input) {
    Thread _ = Scheduler.SYSTEM.start("dcore-input", () -> read(input));
  }

  /// Waits for a job, and returns the bodies of all that have arrived. At the end of the input, the
  /// list is empty.
  ///
  /// @throws IOException if the input is invalid, once all earlier jobs have been returned
  synchronized List<byte[]> next() throws IOException, InterruptedException {
    while (batch.isEmpty() && !ended) {
      wait();
    }
    if (batch.isEmpty() && failure != null) {
      throw failure instanceof IOException invalid ? invalid : new IOException(failure);
    }
    List<byte[]> jobs = batch;
    batch = new ArrayList<>();
    batchBytes = 0;
    notifyAll();
    return jobs;
  }

  private void read(JobInput input) {
    try {
      for (String job = input.next(); job != null; job = input.next()) {
        byte[] body = MessageText.bytes(job);
        if (body.length > JobInput.BYTES_MAX) {
          throw input.tooLarge();
        }
        if (!add(body)) {
          return;
        }
      }
    } catch (Throwable e) {
      synchronized (this) {
        failure = e;
      }
    } finally {
      close();
    }
  }

  /// Waits until the batch has room for the job.
  ///
  /// @return false if no more jobs are wanted
  private synchronized boolean add(byte[] body) throws InterruptedException {
    while (!ended && !hasRoomFor(body)) {
      wait();
    }
    batch.add(body);
    batchBytes += body.length;
    notifyAll();
    return !ended;
  }

  private boolean hasRoomFor(byte[] body) {
    return batch.size() < JOBS_MAX && batchBytes + body.length <= JobInput.BYTES_MAX;
  }

  @Override
  public synchronized void close() {
    ended = true;
    notifyAll();
  }
}
