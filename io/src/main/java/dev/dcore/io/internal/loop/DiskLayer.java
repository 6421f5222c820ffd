package dev.dcore.io.internal.loop;

import dev.dcore.kernel.persistence.Disk;
import java.nio.ByteBuffer;

/// A base class for decorators of a [Disk]. It forwards every operation to the wrapped disk. A
/// `ticket` is the id of an asynchronous disk request.
class DiskLayer implements Disk {
  private final Disk delegate;

  DiskLayer(Disk delegate) {
    this.delegate = delegate;
  }

  @Override
  public ByteBuffer buffer(int bytes) {
    return delegate.buffer(bytes);
  }

  @Override
  public void read(long ticket, String file, int bytesMax) {
    delegate.read(ticket, file, bytesMax);
  }

  @Override
  public void read(long ticket, String file, long offset, ByteBuffer into) {
    delegate.read(ticket, file, offset, into);
  }

  @Override
  public void write(long ticket, String file, long offset, ByteBuffer bytes) {
    delegate.write(ticket, file, offset, bytes);
  }

  @Override
  public void reserve(long ticket, String file, long bytes) {
    delegate.reserve(ticket, file, bytes);
  }

  @Override
  public void allocate(long ticket, String file, long bytes) {
    delegate.allocate(ticket, file, bytes);
  }

  @Override
  public void truncate(long ticket, String file, long bytes) {
    delegate.truncate(ticket, file, bytes);
  }

  @Override
  public void rename(long ticket, String from, String to) {
    delegate.rename(ticket, from, to);
  }

  @Override
  public void delete(long ticket, String file) {
    delegate.delete(ticket, file);
  }

  @Override
  public void list(long ticket, String directory) {
    delegate.list(ticket, directory);
  }

  @Override
  public void sync(long ticket, String file) {
    delegate.sync(ticket, file);
  }

  @Override
  public void syncDirectory(long ticket, String directory) {
    delegate.syncDirectory(ticket, directory);
  }
}
