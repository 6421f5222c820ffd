package dev.dcore.sim.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.sim.persistence.DirectFiles;
import dev.dcore.sim.threads.Order;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;

/// Resolves paths in a simulated [FileTree], with the errors of path_resolution(7). A resolved path
/// is called a *key*: it is absolute and normalized, without the leading slash.
final class Names {
  static final String NOT_A_DIRECTORY = "Not a directory";
  static final String LOOP = "Too many levels of symbolic links";

  /// The next three limits are the same as on Linux.
  private static final int NAME_BYTES_MAX = 255;

  private static final int PATH_BYTES_MAX = 4_095;
  private static final int LINKS_MAX = 40;

  private final FileTree tree;
  private final DiskCalls calls;
  private long lastInodeNumber;

  /// Counts creations and deletions, so that an open directory stream can detect that it is stale.
  private long entryChanges;

  Names(FileTree tree, DiskCalls calls) {
    this.tree = tree;
    this.calls = calls;
  }

  static FileSystemException failure(Path path, String reason) {
    return new FileSystemException(path.toString(), null, reason);
  }

  /// Resolves a path to its key. The file need not exist.
  ///
  /// @param followLastLink whether a symbolic link at the end of the path is resolved too
  String key(Path path, boolean followLastLink) throws IOException {
    String text = path.toString();
    checkLength(path, text);
    Order.acquire(Order.FILES);
    if (!tree.needsWalk(text)) {
      return tree.key(text);
    }
    Deque<String> rest = new ArrayDeque<>();
    String key = pushComponents("", Path.of(text).toAbsolutePath(), rest);
    for (int links = 0; !rest.isEmpty(); ) {
      String name = rest.pop();
      if (name.equals(".") || name.equals("..")) {
        if (!tree.isDirectory(key)) {
          throw notFoundError(path, FileTree.prefix(key).concat(name));
        }
        key = name.equals(".") ? key : FileTree.parent(key);
        continue;
      }
      String next = FileTree.prefix(key).concat(name);
      String target = followLastLink || !rest.isEmpty() ? tree.target(next) : null;
      if (target != null && ++links > LINKS_MAX) {
        throw failure(path, LOOP);
      }
      key = target == null ? next : pushComponents(key, Path.of(target), rest);
    }
    return key;
  }

  /// Pushes the path's components onto `rest`, and returns the directory to resolve them against.
  private String pushComponents(String directory, Path path, Deque<String> rest) {
    for (int i = path.getNameCount() - 1; i >= 0; i--) {
      rest.push(path.getName(i).toString());
    }
    Path root = path.getRoot();
    return root == null ? directory : tree.key(root.toString());
  }

  private static void checkLength(Path path, String text) throws IOException {
    int bytes = text.getBytes(UTF_8).length;
    for (int i = 0; bytes > NAME_BYTES_MAX && i < path.getNameCount(); i++) {
      if (bytes > PATH_BYTES_MAX
          || path.getName(i).toString().getBytes(UTF_8).length > NAME_BYTES_MAX) {
        throw failure(path, "File name too long");
      }
    }
  }

  /// Resolves a path to its key, and throws if the file does not exist.
  String existing(Path path, boolean followLastLink) throws IOException {
    String key = key(path, followLastLink);
    if (!tree.exists(key)) {
      throw notFoundError(path, key);
    }
    return key;
  }

  /// Like [#existing], but reports "Not a directory" as a missing file, because some JDK methods do
  /// so.
  String existingOrNoSuchFile(Path path, boolean followLastLink) throws IOException {
    try {
      return existing(path, followLastLink);
    } catch (FileSystemException e) {
      throw NOT_A_DIRECTORY.equals(e.getReason()) ? new NoSuchFileException(path.toString()) : e;
    }
  }

  String directory(Path path) throws IOException {
    String key = existing(path, true);
    if (tree.isFile(key)) {
      throw new NotDirectoryException(path.toString());
    }
    return key;
  }

  /// Resolves the path of a file that is about to be created or replaced. Throws if the parent
  /// directory does not exist.
  String creatable(Path path, boolean followLastLink) throws IOException {
    String key = key(path, followLastLink);
    if (!tree.isDirectory(FileTree.parent(key))) {
      throw notFoundError(path, key);
    }
    return key;
  }

  /// Like [#creatable], but the name must be unused.
  String requireUnused(Path path) throws IOException {
    String key = creatable(path, false);
    if (tree.exists(key)) {
      throw new FileAlreadyExistsException(path.toString());
    }
    return key;
  }

  private IOException notFoundError(Path path, String key) {
    for (String ancestor = FileTree.parent(key);
        !ancestor.isEmpty();
        ancestor = FileTree.parent(ancestor)) {
      if (tree.isFile(ancestor)) {
        return failure(path, NOT_A_DIRECTORY);
      }
    }
    return new NoSuchFileException(path.toString());
  }

  // -------------------------------------------------------------------------------------- metadata

  FileTime now() {
    return calls.now();
  }

  Stat stat(String key) throws IOException {
    DirectFiles.Open file = tree.find(key);
    String target = tree.target(key);
    long size = target != null ? target.getBytes(UTF_8).length : file == null ? 0 : file.length();
    return new Stat(tree.metadata(key), size);
  }

  /// Returns a file's metadata. Also records this key as the file's location, so that directory
  /// watchers report later changes of the file under this name.
  Metadata locate(String key) throws IOException {
    Metadata fileMetadata = tree.metadata(key);
    if (!key.isEmpty()) {
      fileMetadata.locate(tree.metadata(FileTree.parent(key)), FileTree.name(key));
    }
    return fileMetadata;
  }

  /// Notifies the parent directory that this key was created or deleted.
  void onEntry(WatchEvent.Kind<Path> kind, String key) throws IOException {
    entryChanges++;
    tree.metadata(FileTree.parent(key)).onEntry(kind, FileTree.name(key), now());
  }

  long entryChanges() {
    return entryChanges;
  }

  int linkCount(Metadata file) {
    return tree.linkCount(file);
  }

  long inodeNumber(Metadata file) {
    if (file.inodeNumber == 0) {
      file.inodeNumber = ++lastInodeNumber;
    }
    return file.inodeNumber;
  }
}
