package dev.dcore.io.internal.disk;

import dev.dcore.io.internal.disk.DiskWorkers.Kind;
import dev.dcore.io.internal.retry.LocalWait;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskFile;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A [Disk] backed by the files of one data directory. Operations run on a few dedicated threads
/// ([DiskWorkers]), which exit after a period of idleness. The caller gives each operation an id,
/// its `ticket`, which comes back in the completion event.
public final class FileDisk implements Disk {
  /// The maximum number of queued operations; further ones fail. Each protocol has only a few in
  /// flight, so reaching the limit means that the disk has stalled.
  public static final int OPERATIONS_MAX = 1_024;

  /// Files are preallocated by writing zeros in chunks of this size. The chunks are small because
  /// Linux caches each one as a unit, and processes the whole unit whenever a part of it is later
  /// written or synced.
  private static final int ZEROS_BYTES = 64 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(ZEROS_BYTES);

  /// The free space, in bytes, below which a failed write is attributed to a full disk. It is above
  /// zero because file systems reserve some blocks for themselves.
  private static final long FULL_BYTES = 1 << 20;

  /// The system's messages for `ENOSPC`, `EDQUOT` and Windows's `ERROR_DISK_FULL`.
  private static final Pattern NO_SPACE =
      Pattern.compile(
          "No space left on device|Dis[ck] quota exceeded|not enough space on the disk");

  private final Path directory;
  private final Consumer<DiskEvent> sink;
  private final DiskWorkers workers;
  private final OpenFiles openFiles;
  private @Nullable OrderedBytes stateBackend;

  private interface Operation {
    DiskEvent run() throws IOException;
  }

  private interface Action {
    void run() throws IOException;
  }

  /// Creates a disk for the directory.
  ///
  /// @param sink the callback that passes each completion event to the event loop. The disk's
  ///   threads may call it concurrently.
  public FileDisk(String name, Path directory, Consumer<DiskEvent> sink) {
    this.directory = directory;
    this.sink = sink;
    this.workers = new DiskWorkers(name, OPERATIONS_MAX);
    this.openFiles = new OpenFiles(directory);
  }

  /// Attaches a storage backend that keeps its files in the subdirectory [OrderedBytes#DIRECTORY].
  /// Syncing that subdirectory then flushes the backend, and closing the disk closes it. Call this
  /// method before any operation.
  public void keep(OrderedBytes backend) {
    stateBackend = backend;
  }

  @Override
  public ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocateDirect(bytes);
  }

  @Override
  public void read(long ticket, String file, int bytesMax) {
    submit(Kind.TRANSFER, ticket, file, () -> new DiskEvent.Read(ticket, readFile(file, bytesMax)));
  }

  @Override
  public void read(long ticket, String file, long offset, ByteBuffer into) {
    submit(
        Kind.TRANSFER,
        ticket,
        file,
        () -> new DiskEvent.Filled(ticket, fill(file, offset, into.duplicate())));
  }

  @Override
  public void write(long ticket, String file, long offset, ByteBuffer bytes) {
    submitMutation(
        Kind.TRANSFER,
        ticket,
        file,
        () -> openFiles.use(file, c -> writeAll(c, offset, bytes.duplicate())));
  }

  @Override
  public void reserve(long ticket, String file, long bytes) {
    submitMutation(
        Kind.TRANSFER, ticket, file, () -> openFiles.use(file, channel -> extend(channel, bytes)));
  }

  /// Tries `fallocate` first, and writes zeros to any part that is still unallocated. Those writes
  /// also detect a full disk.
  @Override
  public void allocate(long ticket, String file, long bytes) {
    OpenFiles.FileAction allocation =
        channel -> {
          Fallocate.attempt(path(file), channel.size(), bytes);
          extend(channel, bytes);
        };
    submitMutation(Kind.TRANSFER, ticket, file, () -> openFiles.use(file, allocation));
  }

  @Override
  public void truncate(long ticket, String file, long bytes) {
    submitMutation(
        Kind.BARRIER,
        ticket,
        file,
        () -> {
          try {
            openFiles.useExisting(file, channel -> channel.truncate(bytes));
          } catch (NoSuchFileException e) {
            // A missing file needs no truncation.
          }
        });
  }

  @Override
  public void rename(long ticket, String from, String to) {
    submitMutation(
        Kind.BARRIER,
        ticket,
        List.of(from, to),
        () -> {
          openFiles.drop(from);
          openFiles.drop(to);
          PrivateFiles.move(path(from), path(to));
        });
  }

  @Override
  public void delete(long ticket, String file) {
    submitMutation(
        Kind.BARRIER,
        ticket,
        file,
        () -> {
          openFiles.drop(file);
          PrivateFiles.delete(path(file));
        });
  }

  @Override
  public void list(long ticket, String subdirectory) {
    submit(
        Kind.BARRIER,
        ticket,
        subdirectory,
        () -> new DiskEvent.Listed(ticket, files(path(subdirectory))));
  }

  @Override
  public void sync(long ticket, String file) {
    submitMutation(
        Kind.SYNC,
        ticket,
        file,
        () -> openFiles.useExisting(file, channel -> channel.force(false)));
  }

  @Override
  public void syncDirectory(long ticket, String subdirectory) {
    OrderedBytes attachedBackend =
        subdirectory.equals(OrderedBytes.DIRECTORY) ? stateBackend : null;
    submitMutation(
        Kind.SYNC,
        ticket,
        subdirectory,
        () -> {
          if (attachedBackend == null) {
            syncDirectory(path(subdirectory));
          } else {
            flush(attachedBackend);
          }
        });
  }

  private static void flush(OrderedBytes attachedBackend) throws IOException {
    try {
      attachedBackend.flush();
    } catch (StateFailed e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Returns whether a sync of the same file is queued behind the operation that has just
  /// completed. Call it only from the sink, while handling that completion.
  public boolean syncFollows() {
    return workers.syncFollows();
  }

  /// Rejects new operations, drops queued ones, and closes the files after the operations in flight
  /// finish. Returns immediately; use [#awaitClosed] to wait.
  ///
  /// @param onClosed a callback that runs on one of the disk's threads when closing is complete
  public void close(Runnable onClosed) {
    workers.close(
        () -> {
          openFiles.close();
          OrderedBytes attachedBackend = stateBackend;
          if (attachedBackend != null) {
            attachedBackend.close();
          }
          onClosed.run();
        });
  }

  /// Waits until the disk has closed.
  ///
  /// @return false if the wait timed out, as it does when the disk has stalled
  public boolean awaitClosed(Duration timeout) throws InterruptedException {
    return LocalWait.await(workers::awaitClosed, timeout);
  }

  /// Syncs a directory, so that its entries survive a power loss. This does nothing on Windows,
  /// where Java cannot open a directory. NTFS records directory entries in its journal, and syncing
  /// a file flushes that journal.
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (AccessDeniedException e) {
      if (!WindowsFiles.isWindows(directory) || !Files.isDirectory(directory)) {
        throw e;
      }
    }
  }

  /// Returns the operating system's message, without the path that Java prepends.
  static String reason(IOException e) {
    if (e instanceof AccessDeniedException) {
      return "access denied";
    }
    if (e instanceof NoSuchFileException) {
      return "no such file";
    }
    if (e instanceof NotDirectoryException) {
      return "not a directory";
    }
    String reason = e instanceof FileSystemException f ? f.getReason() : e.getMessage();
    return reason == null ? e.getClass().getSimpleName() : reason;
  }

  /// Returns whether the file system has no space for a write; false if the free space is unknown.
  public static boolean isFull(Path directory) {
    try {
      return Files.getFileStore(directory).getUsableSpace() < FULL_BYTES;
    } catch (IOException e) {
      return false;
    }
  }

  private void submitMutation(Kind kind, long ticket, String file, Action action) {
    submitMutation(kind, ticket, List.of(file), action);
  }

  /// Submits an operation that modifies the disk, and reports whether a failure was due to a lack
  /// of space. Even a sync or a rename can need space.
  ///
  /// A full disk is detected in two ways, because neither is reliable alone. The error message may
  /// be localized. The free space does not reflect quotas, and another operation may have freed
  /// space since the failure.
  private void submitMutation(Kind kind, long ticket, List<String> files, Action action) {
    submit(
        kind,
        ticket,
        files,
        () -> {
          try {
            action.run();
            return new DiskEvent.Done(ticket);
          } catch (IOException e) {
            String reason = reason(e);
            boolean full = NO_SPACE.matcher(reason).find() || isFull(directory);
            return new DiskEvent.Failed(ticket, shown(files) + ": " + reason, full);
          }
        });
  }

  private void submit(Kind kind, long ticket, String file, Operation operation) {
    submit(kind, ticket, List.of(file), operation);
  }

  /// Queues an operation for the worker threads.
  ///
  /// @param files the affected files. Error messages name the first one.
  private void submit(Kind kind, long ticket, List<String> files, Operation operation) {
    files.forEach(FileDisk::checkName);
    String file = shown(files);
    if (!workers.submit(kind, files, () -> sink.accept(run(ticket, file, operation)))) {
      // The queue is full or closed. The failure is delivered within this call.
      sink.accept(
          new DiskEvent.Failed(ticket, file + ": too many operations are waiting for the disk"));
    }
  }

  /// Returns the first file as a message names it. The data directory itself has an empty name.
  private static String shown(List<String> files) {
    return files.getFirst().isEmpty() ? "." : files.getFirst();
  }

  /// Runs the operation, and converts any exception into a failure event. Without an event, the
  /// caller would wait forever.
  private static DiskEvent run(long ticket, String file, Operation operation) {
    try {
      return operation.run();
    } catch (IOException e) {
      return new DiskEvent.Failed(ticket, file + ": " + reason(e));
    } catch (Throwable e) {
      if (e instanceof OutOfMemoryError) {
        // Running out of memory is not a disk failure. Notify the uncaught exception handler too,
        // so that the process can exit.
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
      return new DiskEvent.Failed(ticket, file + ": " + e);
    }
  }

  private Path path(String file) {
    return directory.resolve(file);
  }

  private static void checkName(String file) {
    Invariant.check(
        file.indexOf('/') == file.lastIndexOf('/')
            && file.indexOf('/') != 0
            && file.indexOf('\\') < 0
            && !file.contains(".."),
        "a file must be in the data directory or a direct subdirectory: " + file);
  }

  private byte[] readFile(String file, int bytesMax) throws IOException {
    try (FileChannel channel = FileChannel.open(path(file), StandardOpenOption.READ)) {
      long size = channel.size();
      if (size > bytesMax) {
        throw new IOException("it has " + size + " bytes, more than " + bytesMax);
      }
      ByteBuffer buffer = ByteBuffer.allocate((int) size);
      while (buffer.hasRemaining() && channel.read(buffer) >= 0) {}
      if (buffer.hasRemaining()) {
        throw new IOException("the file shrank while it was being read");
      }
      return buffer.array();
    } catch (NoSuchFileException e) {
      return new byte[0];
    }
  }

  private int fill(String file, long offset, ByteBuffer into) throws IOException {
    int startPosition = into.position();
    try (FileChannel channel = FileChannel.open(path(file), StandardOpenOption.READ)) {
      while (into.hasRemaining()
          && channel.read(into, offset + into.position() - startPosition) >= 0) {}
    } catch (NoSuchFileException e) {
      return 0;
    }
    return into.position() - startPosition;
  }

  private static void writeAll(FileChannel channel, long offset, ByteBuffer bytes)
      throws IOException {
    int startPosition = bytes.position();
    while (bytes.hasRemaining()) {
      channel.write(bytes, offset + bytes.position() - startPosition);
    }
  }

  /// Extends a file by writing zeros. Blocks that are only allocated would need a metadata update
  /// on their first write.
  private static void extend(FileChannel channel, long bytes) throws IOException {
    for (long end = channel.size(); end < bytes; ) {
      int piece = (int) Math.min(ZEROS_BYTES, bytes - end);
      writeAll(channel, end, ZEROS.slice(0, piece));
      end += piece;
    }
  }

  /// Lists a directory's files. A missing directory counts as empty, but any other problem is an
  /// error: a write-ahead log that found no files would create a new log over the existing one.
  private static List<DiskFile> files(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      return List.of();
    }
    List<DiskFile> files = new ArrayList<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory)) {
      for (Path path : paths) {
        // Windows denies access to a file while it is being deleted.
        WindowsFiles.retryWhileInUse(path, () -> size(path))
            .ifPresent(bytes -> files.add(new DiskFile(path.getFileName().toString(), bytes)));
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    files.sort(Comparator.comparing(DiskFile::name));
    return files;
  }

  /// Returns the size of a file.
  ///
  /// @return empty if the path is not a regular file, or was deleted after the listing
  private static OptionalLong size(Path path) throws IOException {
    try {
      BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
      return found.isRegularFile() ? OptionalLong.of(found.size()) : OptionalLong.empty();
    } catch (NoSuchFileException e) {
      if (Files.isSymbolicLink(path)) {
        throw e; // The target may reappear, for example when its disk is mounted.
      }
      return OptionalLong.empty();
    }
  }
}
