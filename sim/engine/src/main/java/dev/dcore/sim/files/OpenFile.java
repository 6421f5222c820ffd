package dev.dcore.sim.files;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.sim.persistence.DirectFiles;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.OpenDescriptors;
import dev.dcore.sim.threads.Order;
import dev.dcore.sim.threads.ThreadObserver;
import dev.dcore.sim.threads.ThreadObserver.FileOperation;
import java.io.IOException;
import java.nio.file.OpenOption;
import java.util.Collection;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state behind a simulated file descriptor: access mode, position and file. Its reads, writes
/// and syncs are subject to disk faults. A directory is opened only to be synced.
final class OpenFile {
  final boolean readable;
  final boolean writable;
  final boolean appends;
  final Metadata metadata;
  final DiskCalls calls;
  final MemoryMaps maps;
  private final FileTree tree;
  private final String key;
  private final DirectFiles disk;
  private final DirectFiles.@Nullable Open file;
  private final boolean syncEveryWrite;
  private final OpenDescriptors.Descriptor descriptor = OpenDescriptors.open();
  private boolean closed;
  private long position;
  private LongConsumer positionListener = _ -> {};

  OpenFile(
      FileTree tree,
      DiskCalls calls,
      MemoryMaps maps,
      String key,
      Metadata metadata,
      Collection<? extends OpenOption> options)
      throws IOException {
    this.tree = tree;
    this.calls = calls;
    this.maps = maps;
    this.key = key;
    this.metadata = metadata;
    this.disk = tree.disk(key);
    this.file = tree.find(key);
    this.appends = options.contains(APPEND);
    this.writable = appends || options.contains(WRITE);
    this.readable = options.contains(READ) || !writable;
    this.syncEveryWrite = options.contains(SYNC) || options.contains(DSYNC);
  }

  DirectFiles.Open file() throws IOException {
    if (closed) {
      throw new IOException("Stream Closed");
    } else if (file == null) {
      throw new IOException("Is a directory");
    }
    return file;
  }

  long position() {
    return position;
  }

  void position(long next) {
    position = metadata.device == null ? next : 0;
    positionListener.accept(position);
  }

  void onMoved(LongConsumer action) {
    positionListener = action;
  }

  long size() throws IOException {
    Order.acquire(Order.FILES);
    return file().length();
  }

  /// Reads up to `maxBytes` bytes at this offset. Returns an empty array at the end of the file.
  byte[] read(long offset, int maxBytes) throws IOException {
    int count = Math.clamp(size() - offset, 0, maxBytes);
    if (!readable) {
      throw new IOException("Bad file descriptor");
    } else if (metadata.device != null) {
      return metadata.device.apply(maxBytes);
    }
    beforeRead(offset, count);
    return count == 0 ? new byte[0] : file().read(offset, count);
  }

  /// Prepares a range for reading or mapping, and throws if a disk fault hits the read.
  void beforeRead(long offset, long count) throws IOException {
    if (count > 0 && calls.faultsApply() && disk.fails(DiskFault.READ_FAILED)) {
      calls.note("cannot read " + metadata.describe(key), true);
      throw new IOException("Input/output error");
    }
    flushMappedWrites(offset, offset + count);
  }

  /// Copies to the file whatever the program has written to mapped memory in this range.
  private void flushMappedWrites(long from, long to) {
    maps.flush(metadata, from, to);
  }

  byte[] read(int maxBytes) throws IOException {
    byte[] bytes = read(position, maxBytes);
    position(position + bytes.length);
    return bytes;
  }

  /// Writes the bytes at `offset`, or at the current position if `offset` is negative. In append
  /// mode, they always go to the end of the file.
  void write(long offset, byte[] bytes) throws IOException {
    DirectFiles.Open target = file();
    if (!writable) {
      throw new IOException("Bad file descriptor");
    } else if (bytes.length == 0 || metadata.device != null) {
      return;
    }
    calls.onStep(DiskUser.Step.BEFORE_WRITE, Keys.name(key));
    boolean mayFail = calls.beforeChange();
    // Report the bytes as output of the calling process.
    Home.onEmitted("writes", bytes, 0, bytes.length);
    long start = appends ? target.length() : offset < 0 ? position : offset;
    long from = Math.min(start, target.length());
    onChange(target, from, start + bytes.length);
    try {
      if (mayFail) {
        target.writeOrFail(start, bytes);
      } else {
        target.write(start, bytes);
      }
    } catch (IOException e) {
      calls.note("cannot write " + metadata.describe(key) + ": " + e.getMessage(), true);
      throw e;
    } finally {
      maps.refresh(metadata, from, start + bytes.length);
    }
    trace(() -> "writes to " + currentName(), bytes);
    position(offset < 0 ? start + bytes.length : position);
    if (syncEveryWrite) {
      sync();
    }
  }

  void resize(long length) throws IOException {
    DirectFiles.Open target = file();
    if (!writable) {
      throw new IOException("Invalid argument");
    } else if (length != target.length() && metadata.device == null) {
      calls.change(disk, Keys.name(key));
      long from = Math.min(length, target.length());
      long to = Math.max(length, target.length());
      onChange(target, from, to);
      target.resize(length);
      trace(
          () ->
              (length == from ? "truncates " : "extends ")
                  + currentName()
                  + " to "
                  + length
                  + " bytes");
      maps.refresh(metadata, from, to);
    }
    position(Math.min(position, length));
  }

  private String currentName() {
    return Keys.name(Objects.requireNonNullElse(metadata.renamedTo, key));
  }

  private void trace(Supplier<String> change, byte... data) {
    FileOperation operation = ThreadObserver.current().onFile(change, data);
    if (operation != null) {
      metadata.unsynced.add(operation);
    }
  }

  private void onChange(DirectFiles.Open target, long from, long to) {
    flushMappedWrites(from, to);
    metadata.onWritten(calls.now());
    tree.onChanged(target);
  }

  void sync() throws IOException {
    if (file == null) {
      sync(this::syncDirectory);
    } else {
      sync(mayFail -> syncFile(file(), 0, Long.MAX_VALUE, mayFail));
    }
  }

  /// Syncs a range of a memory mapping. This works even after the descriptor is closed.
  void force(long from, long to) throws IOException {
    sync(mayFail -> syncFile(Objects.requireNonNull(file), from, to, mayFail));
  }

  private interface Sync {
    void run(boolean mayFail) throws IOException;
  }

  private void sync(Sync sync) throws IOException {
    String name = file == null ? "a directory" : Keys.name(key);
    calls.onStep(DiskUser.Step.BEFORE_SYNC, name);
    boolean mayFail = calls.beforeSync(disk);
    try {
      sync.run(mayFail);
      metadata.unsynced.clear();
      var _ = ThreadObserver.current().onFile(() -> "syncs " + currentName());
      calls.note("syncs " + metadata.describe(key), false);
      calls.onStep(DiskUser.Step.AFTER_SYNC, name);
    } catch (IOException e) {
      var _ =
          ThreadObserver.current()
              .onFile(
                  () ->
                      "fails to sync "
                          + currentName()
                          + ", so even a later sync may not save these writes");
      calls.note("cannot sync " + metadata.describe(key), true);
      throw e;
    }
  }

  private void syncDirectory(boolean mayFail) throws IOException {
    if (mayFail && disk.fails(DiskFault.DIRECTORY_SYNC_FAILED)) {
      throw new IOException("Input/output error");
    }
    tree.syncDirectory(key);
  }

  private void syncFile(DirectFiles.Open target, long from, long to, boolean mayFail)
      throws IOException {
    flushMappedWrites(from, to);
    if (mayFail && !maps.isWritable(metadata)) {
      target.syncOrFail();
    } else if (mayFail && disk.fails(DiskFault.SYNC_FAILED)) {
      // For a mapped file, fail the sync but keep the unsynced changes. The simulator detects a
      // write to mapped memory only if the memory differs from the cached file. It would therefore
      // miss a retry that stores the same bytes, and dropped changes could never be made durable.
      throw new IOException("Input/output error");
    } else {
      target.sync();
    }
    tree.onSynced();
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    Order.release(metadata.locks);
    closed = true;
    descriptor.close();
  }
}
