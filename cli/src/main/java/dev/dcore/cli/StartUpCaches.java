package dev.dcore.cli;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.io.internal.disk.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Maintains two ahead-of-time (AOT) caches of loaded and linked classes (JEP 483), one for
/// commands and one for agents. The JVM builds a cache from a *training* run. The caches only speed
/// up JVM startup, so failing to build them is harmless.
///
/// The JVM does not always notice changed jars, so a separate *key file* records what the caches
/// were built from. The launcher script uses the caches only if the key file has exactly the
/// modification time of the jar directory. It is not enough for the key file to be newer, because
/// unpacking an archive can give new jars an old time. The key file's contents must also match:
///
/// ```text
/// line 1:    the home directory of the Java runtime
/// line 2:    the directory of the jars
/// the rest:  the contents of the runtime's `release` file
/// ```
///
/// The key file is written last. It is written even if training fails, so that training is not
/// retried after every command.
final class StartUpCaches {
  static final String COMMAND_CACHE = "dcore.aot";
  static final String AGENT_CACHE = "agent.aot";

  private static final String KEY = "dcore.aot.key";

  /// Builds as many of the caches as it can, in the directory `scratch`.
  interface Trainer {
    void train(String classPath, Path scratch, Path log) throws IOException, InterruptedException;
  }

  private final Path lib;
  private final Path directory;

  StartUpCaches(Path lib, Path directory) {
    this.lib = lib.toAbsolutePath();
    this.directory = directory.toAbsolutePath();
  }

  /// Rebuilds the caches if they are out of date.
  ///
  /// @param arguments the jar directory, the cache directory, and optionally `--wait`, which waits
  ///   if another process is already building the caches
  static void main(String[] arguments) throws InterruptedException {
    try {
      new StartUpCaches(Path.of(arguments[0]), Path.of(arguments[1]))
          .refresh(List.of(arguments).contains("--wait"), Training::run);
    } catch (IOException e) {
      System.err.println("dcore: commands will start without their caches: " + e);
    }
  }

  /// Rebuilds the caches if they are out of date. A file lock ensures that only one process does so
  /// at a time. If another process holds the lock and `wait` is false, this method does nothing.
  void refresh(boolean wait, Trainer trainer) throws IOException, InterruptedException {
    Files.createDirectories(directory);
    try (FileChannel file = FileChannel.open(directory.resolve("lock"), CREATE, WRITE)) {
      if ((wait ? file.lock() : file.tryLock()) != null && !areFresh()) {
        replace(trainer);
      }
    }
  }

  private boolean areFresh() throws IOException {
    Path key = directory.resolve(KEY);
    return Files.exists(key)
        && Files.getLastModifiedTime(lib).equals(Files.getLastModifiedTime(key))
        && Files.readString(key).equals(key());
  }

  private String key() throws IOException {
    Path home = Path.of(System.getProperty("java.home"));
    return home + "\n" + lib.toRealPath() + "\n" + Files.readString(home.resolve("release"));
  }

  private void replace(Trainer trainer) throws IOException, InterruptedException {
    Files.deleteIfExists(directory.resolve(KEY));
    // Also deletes the leftovers of an interrupted training run.
    try (DirectoryStream<Path> old = Files.newDirectoryStream(directory, "{*.aot,training*}")) {
      for (Path each : old) {
        PrivateFiles.deleteTree(each);
      }
    }
    FileTime jarsModifiedAt = Files.getLastModifiedTime(lib);
    Path scratch = Files.createTempDirectory(directory, "training");
    try {
      trainer.train(classPath(), scratch, directory.resolve("training.log"));
    } catch (IOException e) {
      Files.writeString(directory.resolve("training.log"), e + "\n", CREATE, APPEND);
    }
    // Keep the new caches only if the jars did not change during training. Otherwise the next
    // command trains again.
    if (jarsModifiedAt.equals(Files.getLastModifiedTime(lib))) {
      for (String cache : List.of(COMMAND_CACHE, AGENT_CACHE)) {
        if (Files.exists(scratch.resolve(cache))) {
          Files.move(scratch.resolve(cache), directory.resolve(cache), ATOMIC_MOVE);
        }
      }
      Files.setLastModifiedTime(Files.writeString(directory.resolve(KEY), key()), jarsModifiedAt);
    }
    PrivateFiles.deleteTree(scratch);
  }

  /// Returns the jars in the same order as the launcher, because a cache is valid only for the
  /// class path order that it was built with.
  private String classPath() throws IOException {
    try (Stream<Path> files = Files.list(lib)) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".jar"))
          .sorted()
          .collect(Collectors.joining(File.pathSeparator));
    }
  }
}
