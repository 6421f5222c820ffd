package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.jspecify.annotations.Nullable;

/// Tells how much space a simulated disk has.
final class SimStore extends FileStore {
  private static final long TOTAL_BYTES = 1L << 40;

  private final DirectFiles disk;

  SimStore(DirectFiles disk) {
    this.disk = disk;
  }

  @Override
  public long getTotalSpace() {
    return TOTAL_BYTES;
  }

  @Override
  public long getUsableSpace() {
    return Math.min(TOTAL_BYTES, disk.spaceBytes());
  }

  @Override
  public long getUnallocatedSpace() {
    return getUsableSpace();
  }

  @Override
  public String name() {
    return SimFiles.SCHEME;
  }

  @Override
  public String type() {
    return SimFiles.SCHEME;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return false;
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String name) {
    throw SimFiles.lacks("attributes by name");
  }
}
