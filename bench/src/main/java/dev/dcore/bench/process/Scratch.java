package dev.dcore.bench.process;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/// A temporary directory that is deleted on close.
public record Scratch(Path directory) implements AutoCloseable {
  public static Scratch make() throws CommandFailed {
    try {
      return new Scratch(Files.createTempDirectory("dcore-bench"));
    } catch (IOException e) {
      throw new CommandFailed(
          "cannot create a temporary directory ("
              + e.getMessage()
              + "): set TMPDIR to a writable directory",
          e);
    }
  }

  /// Creates a temporary directory on tmpfs, where an fsync costs nothing.
  public static Scratch inMemory() throws TestbedFailed {
    Path memory = Path.of("/dev/shm");
    try {
      if (!Files.getFileStore(memory).type().equals("tmpfs")) {
        throw new TestbedFailed(memory + " is not a tmpfs");
      }
      return new Scratch(Files.createTempDirectory(memory, "dcore-bench"));
    } catch (IOException e) {
      throw new TestbedFailed("cannot create a directory in " + memory + ": " + e, e);
    }
  }

  @Override
  public void close() {
    if (Files.notExists(directory)) {
      return;
    }
    try (var files = Files.walk(directory)) {
      List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
      for (Path file : deepestFirst) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      System.err.println("dcore: " + directory + " could not be deleted: " + e);
    }
  }
}
