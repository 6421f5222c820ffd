package dev.dcore.cli;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.io.persistence.PrivateFiles;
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

/// The two caches of loaded and linked classes (JEP 483), for commands and for agents. They only
/// save time, so a failure costs no more than that.
///
/// The launcher uses them while their key has exactly the modification time of the directory of the
/// jars, which an unpacked archive may set back. It cannot leave this to the JVM, which does not
/// always notice other jars. The key must also name the same runtime and directory, in these lines:
///
/// ```text
/// the runtime's home
/// the directory of the jars
/// the runtime's file `release`, to the end
/// ```
///
/// The key is written last, and also after a failed training, which is thus not repeated after
/// every command.
final class StartUpCaches {
  static final String OF_COMMANDS = "dcore.aot";
  static final String OF_AGENTS = "agent.aot";

  private static final String KEY = "dcore.aot.key";

  /// Leaves the caches that it could make in the directory `scratch`.
  interface Trainer {
    void train(String classPath, Path scratch, Path log) throws IOException, InterruptedException;
  }

  private final Path lib;
  private final Path directory;

  StartUpCaches(Path lib, Path directory) {
    this.lib = lib.toAbsolutePath();
    this.directory = directory.toAbsolutePath();
  }

  /// @param arguments the directory of the jars, that of the caches, and `--wait` to wait for
  ///   another process that trains them
  static void main(String[] arguments) throws InterruptedException {
    try {
      new StartUpCaches(Path.of(arguments[0]), Path.of(arguments[1]))
          .refresh(List.of(arguments).contains("--wait"), Training::run);
    } catch (IOException e) {
      System.err.println("dcore: commands will start without their caches: " + e);
    }
  }

  /// Trains the caches unless they are fresh, in one process at a time.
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
    // This includes what an interrupted training has left.
    try (DirectoryStream<Path> old = Files.newDirectoryStream(directory, "{*.aot,training*}")) {
      for (Path each : old) {
        PrivateFiles.deleteTree(each);
      }
    }
    FileTime built = Files.getLastModifiedTime(lib);
    Path scratch = Files.createTempDirectory(directory, "training");
    try {
      trainer.train(classPath(), scratch, directory.resolve("training.log"));
    } catch (IOException e) {
      Files.writeString(directory.resolve("training.log"), e + "\n", CREATE, APPEND);
    }
    // If a build came in between, the next command tries again.
    if (built.equals(Files.getLastModifiedTime(lib))) {
      for (String cache : List.of(OF_COMMANDS, OF_AGENTS)) {
        if (Files.exists(scratch.resolve(cache))) {
          Files.move(scratch.resolve(cache), directory.resolve(cache), ATOMIC_MOVE);
        }
      }
      Files.setLastModifiedTime(Files.writeString(directory.resolve(KEY), key()), built);
    }
    PrivateFiles.deleteTree(scratch);
  }

  /// Sorted as the launcher sorts it, since a cache fits only one order.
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
