package dev.dcore.sim.files;

import dev.dcore.sim.threads.Order;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A `FileChannel` for a simulated [OpenFile].
final class SimChannel extends FileChannel {
  private static final int TRANSFER_BYTES_MAX = 1 << 20;

  final OpenFile file;
  private final boolean interruptible;

  /// A stream to close when this channel is closed, or null if there is none.
  @Nullable Closeable stream;

  /// Creates a channel for an open file.
  ///
  /// @param interruptible whether an interrupt closes the channel. Pass false for channels that
  ///   `Files` opens, because the JDK makes those uninterruptible
  SimChannel(OpenFile file, boolean interruptible) {
    this.file = file;
    this.interruptible = interruptible;
  }

  private OpenFile file() throws IOException {
    if (!isOpen() || file.isClosed()) {
      throw new ClosedChannelException();
    }
    // `faultsApply` is false for dcore's own node code, whose channels ignore interrupts.
    if (interruptible && Thread.currentThread().isInterrupted() && file.calls.faultsApply()) {
      close();
      throw new ClosedByInterruptException();
    }
    return file;
  }

  private OpenFile requireReadable() throws IOException {
    if (!file().readable) {
      throw new NonReadableChannelException();
    }
    return file;
  }

  private OpenFile requireWritable() throws IOException {
    if (!file().writable) {
      throw new NonWritableChannelException();
    }
    return file;
  }

  private static long nonNegative(long number) {
    if (number < 0) {
      throw new IllegalArgumentException("Negative position or size");
    }
    return number;
  }

  @Override
  public int read(ByteBuffer into, long offset) throws IOException {
    return put(requireReadable().read(nonNegative(offset), room(into)), into);
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    return put(requireReadable().read(room(into)), into);
  }

  private static int room(ByteBuffer into) {
    if (into.isReadOnly()) {
      throw new IllegalArgumentException("Read-only buffer");
    }
    return into.remaining();
  }

  private static int put(byte[] bytes, ByteBuffer into) {
    boolean endOfFile = bytes.length == 0 && into.hasRemaining();
    into.put(bytes);
    return endOfFile ? -1 : bytes.length;
  }

  @Override
  public long read(ByteBuffer[] into, int offset, int length) throws IOException {
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      int count = read(into[i]);
      if (count < 0) {
        return total == 0 ? -1 : total;
      }
      total += count;
    }
    return total;
  }

  @Override
  public int write(ByteBuffer from, long offset) throws IOException {
    return writeAt(nonNegative(offset), from);
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    // A negative offset means the file's current position.
    return writeAt(-1, from);
  }

  private int writeAt(long offset, ByteBuffer from) throws IOException {
    byte[] bytes = new byte[from.remaining()];
    from.get(from.position(), bytes);
    requireWritable().write(offset, bytes);
    from.position(from.limit());
    return bytes.length;
  }

  @Override
  public long write(ByteBuffer[] from, int offset, int length) throws IOException {
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      total += write(from[i]);
    }
    return total;
  }

  @Override
  public long position() throws IOException {
    return file().appends ? size() : file.position();
  }

  @Override
  public FileChannel position(long next) throws IOException {
    file().position(nonNegative(next));
    return this;
  }

  @Override
  public long size() throws IOException {
    return file().size();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    long oldPosition = requireWritable().position();
    file.resize(Math.min(nonNegative(size), size()));
    file.position(Math.min(oldPosition, size));
    return this;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    file().sync();
  }

  @Override
  public long transferTo(long offset, long count, WritableByteChannel target) throws IOException {
    byte[] bytes =
        requireReadable()
            .read(nonNegative(offset), Math.clamp(nonNegative(count), 0, TRANSFER_BYTES_MAX));
    return bytes.length == 0 ? 0 : target.write(ByteBuffer.wrap(bytes));
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long offset, long count) throws IOException {
    OpenFile _ = requireWritable();
    long done = 0;
    while (done < nonNegative(count)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(count - done, 0, TRANSFER_BYTES_MAX));
      if (source.read(bytes) <= 0) {
        break;
      }
      done += write(bytes.flip(), offset + done);
    }
    return done;
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long offset, long size) throws IOException {
    if (size > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("Size exceeds Integer.MAX_VALUE");
    }
    prepareMap(mode, offset, size);
    return file.maps.buffer(file, mode, offset, size);
  }

  @Override
  public MemorySegment map(MapMode mode, long offset, long size, Arena arena) throws IOException {
    if (!arena.scope().isAlive()) {
      throw new IllegalStateException("Already closed");
    }
    prepareMap(mode, offset, size);
    return file.maps.segment(file, mode, offset, size, arena);
  }

  /// Checks the arguments, and extends the file to the end of the map.
  private void prepareMap(MapMode mode, long offset, long size) throws IOException {
    if (nonNegative(offset) + nonNegative(size) < 0) {
      throw new IllegalArgumentException("Position + size overflow");
    } else if (!mode.equals(MapMode.READ_ONLY) && !file().writable) {
      throw new NonWritableChannelException();
    } else if (!List.of(MapMode.READ_ONLY, MapMode.READ_WRITE, MapMode.PRIVATE).contains(mode)) {
      throw new IOException("map with mode MAP_SYNC unsupported");
    } else if (offset + size > requireReadable().size()) {
      if (!file.writable) {
        throw new IOException("Channel not open for writing - cannot extend file to required size");
      }
      long position = file.position();
      file.resize(offset + size);
      file.position(position);
    }
  }

  @Override
  public FileLock lock(long offset, long size, boolean shared) throws IOException {
    FileLock lock = tryLock(offset, size, shared);
    if (lock == null) {
      throw SimFiles.unsupported("waiting for a lock");
    }
    return lock;
  }

  /// Tries to lock a region of the file. Locks of dead processes are released before the check for
  /// conflicts.
  @Override
  public @Nullable FileLock tryLock(long offset, long size, boolean shared) throws IOException {
    Map<FileLock, @Nullable DiskUser> locks =
        (shared ? requireReadable() : requireWritable()).metadata.locks;
    Order.acquire(locks);
    locks.values().removeIf(owner -> owner != null && !owner.isAlive());
    locks.keySet().removeIf(each -> !each.isValid());
    for (Map.Entry<FileLock, @Nullable DiskUser> each : locks.entrySet()) {
      if (!each.getKey().overlaps(offset, size)) {
        continue;
      }
      // As in the JDK, an overlap within one process throws. For dcore's own node code
      // (`faultsApply` is false), it is treated like a conflict with another process.
      if (file.calls.faultsApply() && Objects.equals(each.getValue(), file.calls.caller())) {
        throw new OverlappingFileLockException();
      } else if (!shared || !each.getKey().isShared()) {
        return null;
      }
    }
    FileLock lock = new Lock(offset, size == 0 ? Long.MAX_VALUE - offset : size, shared);
    locks.put(lock, file.calls.caller());
    return lock;
  }

  @Override
  protected void implCloseChannel() throws IOException {
    file.close();
    if (stream != null) {
      stream.close();
    }
  }

  private final class Lock extends FileLock {
    private boolean released;

    Lock(long offset, long size, boolean shared) {
      super(SimChannel.this, offset, size, shared);
    }

    @Override
    public boolean isValid() {
      return !released && !file.isClosed();
    }

    @Override
    public void release() {
      Order.release(file.metadata.locks);
      released = true;
    }
  }
}
