package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports the total and free space of a simulated disk.
final class SimStore extends FileStore {
  private static final long TOTAL_BYTES = 1L << 40;
  private static final long BLOCK_BYTES = 4_096;

  private final DirectFiles disk;
  private final Set<String> views;

  SimStore(DirectFiles disk, Set<String> views) {
    this.views = views;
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
    return SimAttributeView.TYPES.contains(type)
        && views.contains(SimAttributeView.NAMES.get(SimAttributeView.TYPES.indexOf(type)));
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return views.contains(name);
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String name) {
    return switch (name) {
      case "totalSpace" -> getTotalSpace();
      case "usableSpace", "unallocatedSpace" -> getUsableSpace();
      default -> throw new UnsupportedOperationException("'" + name + "' not recognized");
    };
  }

  @Override
  public long getBlockSize() {
    return BLOCK_BYTES;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SimStore store && store.disk.equals(disk);
  }

  @Override
  public int hashCode() {
    return name().hashCode();
  }
}
