package dev.dcore.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.node.internal.etcd.EtcdService;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;

/// Streams a backup to a client. A dedicated thread writes the backup, and blocks while the client
/// is slow to read it.
final class SnapshotCall implements Method.Handler {
  /// The chunk size, as in etcd.
  private static final int CHUNK_BYTES = 32 << 10;

  /// Maximum number of chunks queued for the socket.
  private static final int UNSENT_MAX = 8;

  /// The server checks its open calls periodically; each check is a *sweep*. This call fails if its
  /// client reads nothing for this many sweeps, which take about a minute. Otherwise a stalled
  /// client would keep others from taking backups.
  private static final int IDLE_SWEEPS_MAX = 60;

  private final Call call;
  private final EtcdService service;
  private final Semaphore sendPermits = new Semaphore(UNSENT_MAX);
  private volatile boolean closed;
  private int idleSweeps;

  SnapshotCall(Call call, EtcdService service) {
    this.call = call;
    this.service = service;
  }

  @Override
  public void onRequest(Message request) {
    Thread.ofVirtual().name("etcd-snapshot").start(this::write);
  }

  private void write() {
    try {
      service.writeSnapshot(new ChunkStream());
      // Wait until every queued chunk has been sent.
      sendPermits.acquireUninterruptibly(UNSENT_MAX);
      finish(Status.OK);
    } catch (IOException e) {
      finish(new Status(Code.UNAVAILABLE, "dcore: " + e.getMessage()));
    } catch (RuntimeException e) {
      finish(Status.of(e));
    }
  }

  private void finish(Status status) {
    call.later(() -> call.finish(status));
  }

  private void send(ByteString chunk) {
    Message response = Wire.SnapshotResponse.newBuilder().setBlob(chunk).build();
    call.whenMemoryAvailable(chunk.size(), () -> call.send(response, this::onSent));
  }

  private void onSent() {
    idleSweeps = 0;
    sendPermits.release();
  }

  @Override
  public void onSweep() {
    if (sendPermits.hasQueuedThreads() && ++idleSweeps > IDLE_SWEEPS_MAX) {
      call.finish(new Status(Code.UNAVAILABLE, "dcore: the client has stopped reading"));
    }
  }

  /// Lets the backup continue during a shutdown, and ends it only when the grace period is over.
  @Override
  public boolean onStopping(boolean gracePeriodOver) {
    return gracePeriodOver;
  }

  @Override
  public void onClose() {
    closed = true;
    sendPermits.release(UNSENT_MAX);
  }

  /// Splits the backup into chunks, and sends each chunk as one response.
  private final class ChunkStream extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      for (int done = 0; done < count; done += CHUNK_BYTES) {
        sendPermits.acquireUninterruptibly();
        if (closed) {
          throw new IOException("the call has ended");
        }
        ByteString chunk =
            ByteString.copyFrom(bytes, offset + done, Math.min(CHUNK_BYTES, count - done));
        call.later(() -> send(chunk));
      }
    }
  }
}
