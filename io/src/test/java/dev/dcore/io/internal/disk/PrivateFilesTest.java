package dev.dcore.io.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that other users of the machine cannot open a node's files.
final class PrivateFilesTest {
  private static final int ANOTHER_USER = 65_111;

  @TempDir private Path directory;

  @Test
  @Needs("posix")
  void allFilesOfALogArePrivate() throws IOException {
    Path log = directory.resolve("a/b");
    try (WriteAheadLog made = WriteAheadLog.open(log, LogConfig.DEFAULT)) {
      made.append(new byte[1]).durable().join();
    }
    try (Stream<Path> files = Files.walk(directory.resolve("a"))) {
      for (Path file : files.toList()) {
        assertEquals(
            Files.isDirectory(file) ? "rwx------" : "rw-------", mode(file), file::toString);
      }
    }
  }

  @Test
  @Needs("posix")
  void exposedFilesAreReportedAndRestrictedAtTheNextStart() throws IOException {
    Path home = open(directory.resolve("n1"), "rwxr-xr-x");
    Path credentials = open(home.resolve("credentials"), "rwxr-xr-x");
    Path key = open(credentials.resolve("tls.key"), "rw-r--r--");
    Path identity = open(home.resolve("identity.0"), "rw-r--r--");
    Path wal = open(home.resolve("wal"), "rwxr-xr-x");
    Path segment = open(wal.resolve("0000000000000001.log"), "rw-r--r--");
    assertEquals(
        List.of(home, credentials, key, identity, wal, segment),
        PrivateFiles.openToOthers(home).stream().sorted().toList());

    DirectoryLock.acquire(home).release();

    assertEquals(List.of(), PrivateFiles.openToOthers(home));
    assertEquals("rw-------", mode(segment));
  }

  @Test
  @Needs("posix")
  void aReaderOfAReplacedFileSeesTheWholeOldContent(@TempDir Path home) throws IOException {
    Path file = home.resolve("facts");
    PrivateFiles.replace(file, "the old content");

    try (InputStream reader = Files.newInputStream(file)) {
      PrivateFiles.replace(file, "new");

      assertEquals("the old content", new String(reader.readAllBytes(), StandardCharsets.UTF_8));
    }
    assertEquals("new", Files.readString(file));
  }

  /// A user may choose a data directory that also contains other files.
  @Test
  @Needs("posix")
  void unrelatedFilesKeepTheirPermissions() throws IOException {
    Path shared = open(directory.resolve("shared"), "rwxr-xr-x");
    Path page = open(shared.resolve("index.html"), "rw-r--r--");
    Path identity = open(shared.resolve("identity.0"), "rw-r--r--");

    DirectoryLock.acquire(shared).release();

    assertEquals("rwxr-xr-x", mode(shared));
    assertEquals("rw-r--r--", mode(page));
    assertEquals("rw-------", mode(identity));
  }

  @Test
  @Needs("posix")
  void directoryOrLinkOfAnotherUserIsRefused() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    Path home = Files.createDirectory(directory.resolve("theirs"));
    PrivateFiles.requireOwn(home);
    Path link = Files.createSymbolicLink(directory.resolve("link"), home);
    PrivateFiles.requireOwn(link);
    Files.setAttribute(link, "unix:uid", ANOTHER_USER, LinkOption.NOFOLLOW_LINKS);
    assertThrows(IOException.class, () -> PrivateFiles.requireOwn(link));
    Files.setAttribute(home, "unix:uid", ANOTHER_USER);
    IOException refused = assertThrows(IOException.class, () -> PrivateFiles.requireOwn(home));
    assertTrue(String.valueOf(refused.getMessage()).contains("another user"), refused::toString);
    String advice = "`sudo -u " + Files.getOwner(home).getName() + "`";
    assertTrue(String.valueOf(refused.getMessage()).contains(advice), refused::toString);
  }

  private static Path open(Path path, String mode) throws IOException {
    Path made = mode.startsWith("rwx") ? Files.createDirectory(path) : Files.createFile(path);
    return Files.setPosixFilePermissions(made, PosixFilePermissions.fromString(mode));
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
