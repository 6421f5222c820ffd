package dev.dcore.io.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/// Checks that only one node can lock a directory, both within a process and across processes.
@Tag("real-time")
final class DirectoryLockTest {
  @TempDir private Path directory;

  @Test
  void secondHolderInThisProcessIsRefusedAndHarmsNothing() throws Exception {
    Path path = directory.resolve("data");
    DirectoryLock lock = DirectoryLock.acquire(path);

    String pid = Long.toString(ProcessHandle.current().pid());
    assertTaken(path, "process " + pid);
    // The failed attempt must not open and close the file, which would release the OS lock.
    String elsewhere = holderElsewhere(path);
    assertTrue(elsewhere.contains("in use by process " + pid), elsewhere);
    lock.release();
  }

  @Test
  void holderOfAnotherProcessIsNamed() throws Exception {
    Path path = directory.resolve("data");
    Process other = start(path);
    try (var said = other.inputReader(StandardCharsets.UTF_8)) {
      assertEquals("held", said.readLine());

      assertTaken(path, "process " + other.pid());
    } finally {
      other.destroyForcibly().waitFor();
    }
    // The killed process could not clean up, but the OS has released its lock.
    DirectoryLock.requireFree(path);
    DirectoryLock.acquire(path).release();
  }

  @Test
  void theLockFileOutlivesItsHolder() throws IOException {
    DirectoryLock.acquire(directory).release();

    assertTrue(Files.exists(directory.resolve("lock")));
  }

  @Test
  void releasedDirectoryIsFree() throws IOException {
    Path path = directory.resolve("data");
    DirectoryLock.acquire(path).release();

    DirectoryLock.acquire(path).release();
  }

  @Test
  @Needs("posix")
  void anotherPathToALockedDirectoryIsRefused() throws IOException {
    Path path = directory.resolve("data");
    DirectoryLock lock = DirectoryLock.acquire(path);
    Path link = Files.createSymbolicLink(directory.resolve("link"), path);

    assertTaken(link, "in use");
    lock.release();
  }

  @Test
  void fileInPlaceOfADirectoryIsRefused() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    assertRefused(file, "is a file");
    assertRefused(file.resolve("below"), "cannot be created");
  }

  @Test
  void requireFreeCreatesNothing() throws IOException {
    DirectoryLock.requireFree(directory);
    DirectoryLock.requireFree(directory.resolve("nowhere"));
    try (var files = Files.list(directory)) {
      assertEquals(0, files.count());
    }
  }

  private static void assertTaken(Path path, String words) {
    assertRefused(path, words);
    assertRefused(path, words, DirectoryLock::requireFree);
  }

  private static void assertRefused(Path path, String words) {
    assertRefused(path, words, DirectoryLock::acquire);
  }

  private static void assertRefused(Path path, String words, ThrowingConsumer<Path> asked) {
    IOException refused = assertThrows(IOException.class, () -> asked.accept(path));
    String sentence = refused.getMessage();
    assertTrue(sentence.contains(path.toString()), sentence);
    assertTrue(sentence.contains(words), sentence);
  }

  private static String holderElsewhere(Path path) throws IOException, InterruptedException {
    Process other = start(path);
    try (var said = other.inputReader(StandardCharsets.UTF_8)) {
      String line = said.readLine();
      return String.valueOf(line);
    } finally {
      other.destroyForcibly().waitFor();
    }
  }

  private static Process start(Path path) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Holder.class.getName(),
            path.toString())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /// A child process that locks the directory and holds the lock until it is killed.
  static final class Holder {
    private Holder() {}

    static void main(String[] args) throws IOException, InterruptedException {
      try {
        DirectoryLock.acquire(Path.of(args[0]));
        System.out.println("held");
        Thread.sleep(Long.MAX_VALUE);
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }
}
