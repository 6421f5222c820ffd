package dev.dcore.io.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Prevents a second node, in this process or another, from using a data directory.
///
/// The directory contains a file named `lock` with the owner's process id. The operating system
/// releases the lock no matter how the process ends, so an id in the file does not prove that the
/// directory is in use. The file is never deleted, because two nodes could then lock two different
/// files with the same name.
public final class DirectoryLock {
  private static final String FILE = "lock";

  /// Maximum number of bytes read from the lock file, which is enough for any process id.
  private static final int OWNER_BYTES_MAX = 32;

  /// The offset of the single byte that is locked. It lies beyond the process id, because on
  /// Windows other processes cannot read a locked byte. A lock on the whole file still conflicts
  /// with this one.
  private static final long LOCKED_OFFSET = OWNER_BYTES_MAX;

  /// The directories that this process has locked. A POSIX lock belongs to the whole process, and
  /// closing any channel of the file releases it. So a second node in this process must not even
  /// open the file.
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final FileChannel channel;
  private final FileLock lock;

  private DirectoryLock(Path directory, FileChannel channel, FileLock lock) {
    this.directory = directory;
    this.channel = channel;
    this.lock = lock;
  }

  /// Locks the directory, creating it if necessary.
  ///
  /// @throws DirectoryInUse if the directory is in use
  /// @throws IOException if it cannot be locked
  public static DirectoryLock acquire(Path path) throws IOException {
    Path directory = create(path);
    if (!hold(directory)) {
      throw inUse(path, ownPid());
    }
    try {
      return lock(path, directory);
    } catch (Throwable e) {
      HELD.remove(directory);
      throw e;
    }
  }

  /// Checks that the directory is not in use, without creating anything or keeping a lock. Intended
  /// for tools that only read the directory.
  ///
  /// @throws IOException if the directory is in use
  public static void requireFree(Path path) throws IOException {
    if (Files.notExists(path.resolve(FILE))) {
      return;
    }
    Path directory = path.toRealPath();
    if (!hold(directory)) {
      throw inUse(path, ownPid());
    }
    try (FileChannel channel = open(path, directory, StandardOpenOption.READ)) {
      // A shared lock, so that concurrent readers do not mistake each other for a node.
      if (channel.tryLock(LOCKED_OFFSET, 1, true) == null) {
        throw inUse(path, owner(channel));
      }
    } finally {
      HELD.remove(directory);
    }
  }

  /// Releases the lock. Call it only after all writes to the directory have finished.
  public void release() {
    try {
      channel.truncate(0);
      lock.release();
      channel.close();
    } catch (IOException e) {
      // The lock is released at the latest when the process exits.
    } finally {
      HELD.remove(directory);
    }
  }

  /// Registers the directory in [#HELD], and returns false if it is already there. Simulated file
  /// systems are exempt, because they track locks per simulated process.
  private static boolean hold(Path directory) {
    return !directory.getFileSystem().equals(FileSystems.getDefault()) || HELD.add(directory);
  }

  private static Path create(Path path) throws IOException {
    try {
      Path absolute = path.toAbsolutePath().normalize();
      boolean isNew = !Files.exists(absolute);
      PrivateFiles.createDirectories(absolute);
      Path directory = absolute.toRealPath();
      if (!isNew) {
        PrivateFiles.tighten(directory);
      }
      return directory;
    } catch (FileAlreadyExistsException e) {
      throw new IOException("data directory " + path + " is a file: choose a directory", e);
    } catch (IOException e) {
      throw new IOException(
          "data directory "
              + path
              + " cannot be created ("
              + FileDisk.reason(e)
              + "): choose another",
          e);
    }
  }

  private static DirectoryLock lock(Path path, Path directory) throws IOException {
    FileChannel channel =
        open(
            path,
            directory,
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    boolean acquired = false;
    try {
      FileLock lock = channel.tryLock(LOCKED_OFFSET, 1, false);
      if (lock == null) {
        throw inUse(path, owner(channel));
      }
      writeOwner(path, channel);
      acquired = true;
      return new DirectoryLock(directory, channel, lock);
    } catch (OverlappingFileLockException e) {
      // Another copy of this class in this process holds the lock, as in an application server.
      throw inUse(path, ownPid());
    } finally {
      if (!acquired) {
        channel.close();
      }
    }
  }

  private static FileChannel open(Path path, Path directory, OpenOption... options)
      throws IOException {
    try {
      return PrivateFiles.open(directory.resolve(FILE), options);
    } catch (AccessDeniedException e) {
      throw new IOException(
          "data directory "
              + path
              + " is not accessible to this user: change its owner or choose another",
          e);
    } catch (IOException e) {
      throw new IOException(
          "data directory " + path + " cannot be locked (" + FileDisk.reason(e) + ")", e);
    }
  }

  private static void writeOwner(Path path, FileChannel channel) throws IOException {
    try {
      channel.truncate(0);
      channel.write(ByteBuffer.wrap(ownPid().getBytes(StandardCharsets.US_ASCII)), 0);
    } catch (IOException e) {
      throw new IOException(
          "data directory " + path + " cannot be written (" + FileDisk.reason(e) + ")", e);
    }
  }

  private static String ownPid() {
    return Long.toString(ProcessHandle.current().pid());
  }

  private static String owner(FileChannel channel) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(OWNER_BYTES_MAX);
    channel.read(buffer, 0);
    String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.US_ASCII);
    // Accept only digits. The file is empty until the lock's owner has written its id, and may
    // contain anything.
    return !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9') ? text : "unknown";
  }

  private static IOException inUse(Path path, String owner) {
    return new DirectoryInUse(
        "data directory "
            + path
            + " is in use by process "
            + owner
            + ": stop it or choose another directory");
  }
}
