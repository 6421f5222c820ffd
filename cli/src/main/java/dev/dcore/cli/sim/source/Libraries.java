package dev.dcore.cli.sim.source;

import dev.dcore.cli.applications.SourceCompiler;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.runtime.Preemption;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Provides the libraries that a user's source file and its simulated processes can load. These are
/// the entries of `--class-path`, or dcore's own class path if that option is absent. Thread-safe.
final class Libraries {
  private static final ClassLoader DCORE_LOADER = Libraries.class.getClassLoader();

  /// The parent of every [#temporaryDirectory], so that one shutdown hook can delete them all.
  private static @Nullable Path temporaryRoot;

  private final List<Path> entries;
  private final @Nullable ClassPath userClassPath;
  private final Map<String, byte[]> classes;
  private @Nullable ClassPath processClassPath;

  /// @param entries the entries of `--class-path`; may be empty
  /// @param classes the file's compiled classes, by name
  Libraries(List<Path> entries, Map<String, byte[]> classes) {
    this.entries = entries;
    this.userClassPath = entries.isEmpty() ? null : ClassPath.of(entries);
    this.classes = classes;
  }

  /// Returns a class loader that loads a new copy of the user's libraries, and shares dcore's
  /// classes with the caller. It is meant for code that does not use simulated threads.
  ClassLoader newLoader() {
    return userClassPath == null ? DCORE_LOADER : userClassPath.forUnthreadedCode();
  }

  /// Returns a loader for the current run's `main`, isolated from the static state of other runs.
  ClassLoader forMain(Preemption preemption) {
    return userClassPath == null ? DCORE_LOADER : userClassPath.forMain(this, preemption);
  }

  /// Returns the class path of simulated processes. The file's classes are written to a directory,
  /// because frameworks scan directories for classes.
  synchronized ClassPath processClassPath() {
    if (processClassPath == null) {
      List<Path> paths = new ArrayList<>(List.of(write()));
      paths.addAll(
          entries.isEmpty()
              ? Stream.of(SourceCompiler.classPath().split(File.pathSeparator))
                  .map(Path::of)
                  .toList()
              : entries);
      processClassPath = ClassPath.of(paths);
    }
    return processClassPath;
  }

  private Path write() {
    try {
      Path directory = temporaryDirectory();
      for (Map.Entry<String, byte[]> each : classes.entrySet()) {
        Path file = directory.resolve(each.getKey().replace('.', '/') + ".class");
        Files.createDirectories(file.resolveSibling(""));
        Files.write(file, each.getValue());
      }
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Creates a directory for classes, which is deleted when the JVM exits, even on Ctrl-C.
  static synchronized Path temporaryDirectory() throws IOException {
    // Recreate the root if it is gone: the system may clean up temporary files during a long
    // `--watch`.
    if (temporaryRoot == null || !Files.isDirectory(temporaryRoot)) {
      Path root = Files.createTempDirectory("dcore-sim");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(root)));
      temporaryRoot = root;
    }
    return Files.createTempDirectory(temporaryRoot, "classes");
  }

  private static void delete(Path directory) {
    try {
      PrivateFiles.deleteTree(directory);
    } catch (IOException _) {
      // Leave the directory for the system's own cleanup of temporary files.
    }
  }
}
