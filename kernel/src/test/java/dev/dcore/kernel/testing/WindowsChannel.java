package dev.dcore.kernel.testing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/// An open file in [WindowsLike]. Each channel acts like a separate process: it cannot lock, read
/// or write bytes that another channel has locked.
final class WindowsChannel extends FileChannel {
  private final FileChannel inner;
  private final String name;
  private final Object key;
  private final List<WindowsChannel> all;
  private volatile FileLock held;

  /// @param key identifies the file across renames
  /// @param all the list of open channels, from which this channel removes itself on close
  WindowsChannel(FileChannel inner, String name, Object key, List<WindowsChannel> all) {
    this.inner = inner;
    this.name = name;
    this.key = key;
    this.all = all;
  }

  boolean isOf(Object file) {
    return key.equals(file);
  }

  private boolean isLocked(long offset, long bytes, boolean toRead) {
    return all.stream()
        .filter(other -> other != this && other.isOf(key))
        .map(other -> other.held)
        .filter(lock -> lock != null && lock.isValid() && lock.overlaps(offset, bytes))
        .anyMatch(lock -> !toRead || !lock.isShared());
  }

  private ByteBuffer unlocked(long offset, ByteBuffer bytes, boolean toRead) throws IOException {
    if (isLocked(offset, bytes.remaining(), toRead)) {
      throw new IOException("another process has locked a portion of the file");
    }
    return bytes;
  }

  @Override
  public FileLock tryLock(long offset, long bytes, boolean shared) throws IOException {
    synchronized (all) {
      if (isLocked(offset, bytes, shared)) {
        return null;
      }
      held = inner.tryLock(offset, bytes, shared);
      return held;
    }
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    return inner.read(unlocked(position(), into, true));
  }

  @Override
  public int read(ByteBuffer into, long offset) throws IOException {
    return inner.read(unlocked(offset, into, true), offset);
  }

  @Override
  public long read(ByteBuffer[] into, int first, int count) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    return inner.write(unlocked(position(), bytes, false));
  }

  @Override
  public int write(ByteBuffer bytes, long offset) throws IOException {
    return inner.write(unlocked(offset, bytes, false), offset);
  }

  @Override
  public long write(ByteBuffer[] bytes, int first, int count) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long position() throws IOException {
    return inner.position();
  }

  @Override
  public FileChannel position(long offset) throws IOException {
    inner.position(offset);
    return this;
  }

  @Override
  public long size() throws IOException {
    return inner.size();
  }

  @Override
  public FileChannel truncate(long bytes) throws IOException {
    inner.truncate(bytes);
    return this;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    // Windows silently skips the sync of a read-only channel. This empty write throws instead.
    inner.write(ByteBuffer.allocate(0));
  }

  @Override
  public long transferTo(long offset, long bytes, WritableByteChannel to) throws IOException {
    return inner.transferTo(offset, bytes, to);
  }

  @Override
  public long transferFrom(ReadableByteChannel from, long offset, long bytes) throws IOException {
    return inner.transferFrom(from, offset, bytes);
  }

  @Override
  public FileLock lock(long offset, long bytes, boolean shared) {
    throw new UnsupportedOperationException();
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long offset, long bytes) {
    throw new UnsupportedOperationException("Windows cannot delete or truncate a mapped file");
  }

  @Override
  protected void implCloseChannel() throws IOException {
    inner.close();
    all.remove(this);
  }

  @Override
  public String toString() {
    return name;
  }
}
