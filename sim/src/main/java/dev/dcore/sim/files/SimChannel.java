package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An open simulated file, or a directory that is opened to be synced.
final class SimChannel extends FileChannel {
  private static final int TRANSFER_BYTES_MAX = 1 << 20;

  private final SimFiles files;
  private final Mounts.Place place;
  private final DirectFiles.@Nullable Open file;
  private final boolean appends;
  private final boolean writes;
  private final boolean syncs;
  private final boolean deletes;
  private long position;

  SimChannel(
      SimFiles files,
      Mounts.Place place,
      DirectFiles.@Nullable Open file,
      Set<? extends OpenOption> options) {
    this.files = files;
    this.place = place;
    this.file = file;
    this.appends = options.contains(StandardOpenOption.APPEND);
    this.writes = appends || options.contains(StandardOpenOption.WRITE);
    this.deletes = options.contains(StandardOpenOption.DELETE_ON_CLOSE);
    this.syncs =
        options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC);
  }

  private DirectFiles.Open file() throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    if (file == null) {
      throw new IOException("Is a directory");
    }
    return file;
  }

  private DirectFiles.Open writable() throws IOException {
    if (!writes) {
      throw new NonWritableChannelException();
    }
    files.requireWritable();
    return file();
  }

  @Override
  public int read(ByteBuffer into, long offset) throws IOException {
    if (offset >= size()) {
      return into.hasRemaining() ? -1 : 0;
    }
    int count = (int) Math.min(into.remaining(), size() - offset);
    into.put(file().read(offset, count));
    return count;
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int count = read(into, position);
    position += Math.max(0, count);
    return count;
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
    byte[] bytes = new byte[from.remaining()];
    from.get(from.position(), bytes);
    writable().write(offset, bytes);
    from.position(from.limit());
    if (syncs) {
      force(false);
    }
    return bytes.length;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    position = appends ? size() : position;
    int count = write(from, position);
    position += count;
    return count;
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
  public long position() {
    return position;
  }

  @Override
  public FileChannel position(long next) {
    position = next;
    return this;
  }

  @Override
  public long size() throws IOException {
    return file().length();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    writable().truncate(size);
    position = Math.min(position, size);
    return this;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    files.requireWritable();
    if (file == null) {
      place.disk().syncDirectory(place.name());
    } else {
      file().sync();
    }
  }

  @Override
  public long transferTo(long offset, long count, WritableByteChannel target) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES_MAX));
    return read(bytes, offset) < 0 ? 0 : target.write(bytes.flip());
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long offset, long count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES_MAX));
    return source.read(bytes) < 0 ? 0 : write(bytes.flip(), offset);
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long offset, long size) {
    throw SimFiles.lacks("memory maps");
  }

  @Override
  public FileLock lock(long offset, long size, boolean shared) {
    FileLock lock = tryLock(offset, size, shared);
    if (lock == null) {
      throw SimFiles.lacks("waits for locks");
    }
    return lock;
  }

  @Override
  public @Nullable FileLock tryLock(long offset, long size, boolean shared) {
    FileLock lock =
        new FileLock(this, offset, size, shared) {
          private boolean released;

          @Override
          public boolean isValid() {
            return !released && isOpen();
          }

          @Override
          public void release() {
            released = true;
          }
        };
    return files.lock(place, lock) ? lock : null;
  }

  @Override
  protected void implCloseChannel() throws IOException {
    if (deletes) {
      files.requireWritable();
      place.disk().delete(place.name());
    }
  }
}
