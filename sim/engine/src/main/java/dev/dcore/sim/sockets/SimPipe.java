package dev.dcore.sim.sockets;

import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Order;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectableChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A simulated pipe that behaves as described in Linux's `pipe(7)`. No faults are injected into it.
/// It implements its own channels, because the JDK's pipe channels behave differently on each
/// operating system.
final class SimPipe extends Pipe {
  private static final int CAPACITY_BYTES = 65_536;

  /// A write of at most this size is never split.
  private static final int ATOMIC_BYTES = 4_096;

  private final Carrier carrier;
  private final Source source;
  private final Sink sink;

  /// The pipe's buffer. The unread bytes are those from 0 up to the buffer's position.
  private final ByteBuffer content = ByteBuffer.allocate(CAPACITY_BYTES);

  SimPipe(Carrier carrier, SelectorProvider provider) {
    this.carrier = carrier;
    this.source = new Source(provider);
    this.sink = new Sink(provider);
  }

  /// Returns the end of the pipe that a selector polls for this channel, or null if the channel
  /// does not belong to a simulated pipe.
  static @Nullable Pollable pollableOf(SelectableChannel channel) {
    return switch (channel) {
      case Source source -> source.end;
      case Sink sink -> sink.end;
      default -> null;
    };
  }

  @Override
  public SourceChannel source() {
    return source;
  }

  @Override
  public SinkChannel sink() {
    return sink;
  }

  /// Returns whether this end of the pipe is fully closed. After a channel is closed, its end of
  /// the pipe stays open until all selectors have deregistered the channel.
  private static boolean isFullyClosed(SelectableChannel channel) {
    return !channel.isOpen() && !channel.isRegistered();
  }

  private void wakeBoth() {
    Order.release(this);
    source.end.onChange();
    sink.end.onChange();
  }

  private static List<ByteBuffer> range(ByteBuffer[] buffers, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, buffers.length);
    return List.of(Arrays.copyOfRange(buffers, offset, offset + length));
  }

  private static long remaining(List<ByteBuffer> buffers) {
    return buffers.stream().mapToLong(ByteBuffer::remaining).sum();
  }

  private static int move(ByteBuffer from, ByteBuffer to) {
    int count = Math.min(from.remaining(), to.remaining());
    to.put(from.slice(from.position(), count));
    from.position(from.position() + count);
    return count;
  }

  private final class End extends Pollable {
    /// Held during a whole call, so that the bytes of concurrent writes do not mix.
    final ReentrantLock lock = new ReentrantLock();

    /// Returns the readiness for both reading and writing. The selection key filters out the
    /// operation that does not apply to this end.
    @Override
    int ready() {
      return (content.position() > 0 || isFullyClosed(sink) ? OP_READ : 0)
          | (content.remaining() >= ATOMIC_BYTES || isFullyClosed(source) ? OP_WRITE : 0);
    }

    @Override
    void release(SelectableChannel channel) {
      wakeBoth();
    }

    /// Acquires the lock. If the channel is closed, throws without holding the lock.
    void enter(SelectableChannel channel) throws ClosedChannelException {
      // Occasionally yield, so that a polling thread cannot starve other threads.
      carrier.onPoll();
      lock.lock();
      if (!channel.isOpen()) {
        lock.unlock();
        throw new ClosedChannelException();
      }
    }

    /// Waits until any read or write in progress has returned. A channel must do this before it
    /// changes its blocking mode.
    @SuppressWarnings("LockNotBeforeTry") // Nothing is done under the lock.
    void awaitCall() {
      lock.lock();
      lock.unlock();
    }
  }

  private final class Source extends SourceChannel {
    final End end = new End();

    Source(SelectorProvider provider) {
      super(provider);
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
      return (int) read(new ByteBuffer[] {into});
    }

    @Override
    public long read(ByteBuffer[] into) throws IOException {
      return read(into, 0, into.length);
    }

    @Override
    public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
      List<ByteBuffer> into = range(buffers, offset, length);
      end.enter(this);
      try {
        if (into.stream().anyMatch(ByteBuffer::isReadOnly)) {
          throw new IllegalArgumentException("Read-only buffer");
        } else if (remaining(into) == 0) {
          return 0;
        } else if (isBlocking()) {
          awaitBytes();
        }
        Order.acquire(SimPipe.this);
        return content.position() > 0 ? take(into) : isFullyClosed(sink) ? -1 : 0;
      } finally {
        end.lock.unlock();
      }
    }

    // Blocks until the pipe is readable or this channel is closed.
    private void awaitBytes() throws IOException {
      begin();
      while (isOpen() && (end.ready() & OP_READ) == 0) {
        end.blocked.await(Waiters.NO_TIMEOUT, /* interruptible= */ false);
      }
      end(isOpen());
    }

    private long take(List<ByteBuffer> into) {
      content.flip();
      long count = into.stream().mapToLong(each -> move(content, each)).sum();
      content.compact();
      sink.end.onChange();
      return count;
    }

    @Override
    protected void implConfigureBlocking(boolean block) {
      end.awaitCall();
    }

    @Override
    protected void implCloseSelectableChannel() {
      end.descriptor.close();
      wakeBoth();
    }
  }

  private final class Sink extends SinkChannel {
    final End end = new End();

    Sink(SelectorProvider provider) {
      super(provider);
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
      return (int) write(new ByteBuffer[] {from});
    }

    @Override
    public long write(ByteBuffer[] from) throws IOException {
      return write(from, 0, from.length);
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
      List<ByteBuffer> from = range(buffers, offset, length);
      end.enter(this);
      try {
        long count = isBlocking() ? putAll(from) : put(from);
        if (count == 0 && remaining(from) > 0 && isFullyClosed(source)) {
          throw new IOException("Broken pipe");
        }
        return count;
      } finally {
        end.lock.unlock();
      }
    }

    private long putAll(List<ByteBuffer> from) throws IOException {
      long count = 0;
      begin();
      while (isOpen() && !isFullyClosed(source) && remaining(from) > 0) {
        count += put(from);
        if (remaining(from) > 0) {
          end.blocked.await(Waiters.NO_TIMEOUT, /* interruptible= */ false);
        }
      }
      end(count > 0);
      return count;
    }

    private long put(List<ByteBuffer> from) {
      Order.release(SimPipe.this);
      long requested = remaining(from);
      if (isFullyClosed(source) || (requested <= ATOMIC_BYTES && requested > content.remaining())) {
        return 0;
      }
      long count = from.stream().mapToLong(each -> move(each, content)).sum();
      source.end.onChange();
      return count;
    }

    @Override
    protected void implConfigureBlocking(boolean block) {
      end.awaitCall();
    }

    @Override
    protected void implCloseSelectableChannel() {
      end.descriptor.close();
      wakeBoth();
    }
  }
}
