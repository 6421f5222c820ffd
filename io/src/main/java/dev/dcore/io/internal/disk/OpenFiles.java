package dev.dcore.io.internal.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An LRU cache of channels that are open for writing, one per file. A channel is never closed
/// while an operation uses it. Thread-safe.
///
/// Files stay open between a write and its sync, because Linux reports a write-back error only
/// once, and reliably only to descriptors that were open when it occurred.
final class OpenFiles {
  /// Maximum number of cached channels, which is more than a node normally uses at once. Beyond
  /// this limit, the least recently used idle channels are closed.
  private static final int FILES_MAX = 16;

  private static final class Entry {
    final FileChannel channel;
    int users;

    /// Whether the entry has left the cache, so that its last user must close the channel.
    boolean dropped;

    Entry(FileChannel channel) {
      this.channel = channel;
    }
  }

  /// An operation on an open file.
  interface FileAction {
    void apply(FileChannel channel) throws IOException;
  }

  private final Path directory;
  private final Map<String, Entry> files = new LinkedHashMap<>(16, 0.75f, true);

  OpenFiles(Path directory) {
    this.directory = directory;
  }

  /// Runs an operation on a file, creating the file and its directory if necessary.
  void use(String file, FileAction action) throws IOException {
    use(file, action, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  void useExisting(String file, FileAction action) throws IOException {
    use(file, action, StandardOpenOption.WRITE);
  }

  private void use(String file, FileAction action, OpenOption... options) throws IOException {
    Entry entry = acquire(file, options);
    boolean done = false;
    try {
      action.apply(entry.channel);
      done = true;
    } finally {
      release(file, entry, !done);
    }
  }

  /// Evicts a file. Call it before the file is deleted or renamed.
  synchronized void drop(String file) {
    Entry entry = files.remove(file);
    if (entry != null) {
      drop(entry);
    }
  }

  synchronized void close() {
    files.values().forEach(OpenFiles::drop);
    files.clear();
  }

  private synchronized Entry acquire(String file, OpenOption... options) throws IOException {
    Entry entry = files.get(file);
    if (entry == null) {
      entry = new Entry(open(file, options));
      files.put(file, entry);
      closeEldest(entry);
    }
    entry.users++;
    return entry;
  }

  private synchronized void release(String file, Entry entry, boolean broken) {
    entry.users--;
    if (broken && files.remove(file, entry)) {
      entry.dropped = true;
    }
    if (entry.dropped && entry.users == 0) {
      closeQuietly(entry.channel);
    }
  }

  private FileChannel open(String file, OpenOption... options) throws IOException {
    Path path = directory.resolve(file);
    Path parent = path.getParent();
    if (parent != null
        && !parent.equals(directory)
        && List.of(options).contains(StandardOpenOption.CREATE)) {
      PrivateFiles.createDirectories(parent);
    }
    return PrivateFiles.open(path, options);
  }

  private void closeEldest(@Nullable Entry except) {
    Iterator<Entry> eldest = files.values().iterator();
    while (files.size() > FILES_MAX && eldest.hasNext()) {
      Entry entry = eldest.next();
      if (entry != except && entry.users == 0) {
        eldest.remove();
        drop(entry);
      }
    }
  }

  private static void drop(Entry entry) {
    entry.dropped = true;
    if (entry.users == 0) {
      closeQuietly(entry.channel);
    }
  }

  private static void closeQuietly(FileChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // Any failure that matters has already been reported by a sync.
    }
  }
}
