package dev.dcore.io.internal.disk;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.contracts.DiskContract;
import dev.dcore.kernel.contracts.DiskHarness;
import dev.dcore.kernel.testing.WindowsLike;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// Checks the disk contract, file permissions and locks on a file system with Windows semantics.
final class WindowsFilesTest extends DiskContract {
  private final WindowsLike windows = new WindowsLike();
  private final Path directory = windows.directory();

  @Override
  protected DiskHarness harness() {
    return new FileDiskTest.RealDisk(directory);
  }

  @Test
  void aMissingDirectoryDoesNotCountAsSynced() {
    assertThrows(NoSuchFileException.class, () -> FileDisk.syncDirectory(directory.resolve("no")));
  }

  @Test
  void aFileIsReplacedWhenItsReaderHasFinished() throws Exception {
    Path file = directory.resolve("facts");
    PrivateFiles.replace(file, "old");
    FutureTask<Void> replacing =
        new FutureTask<>(
            () -> {
              PrivateFiles.replace(file, "new");
              return null;
            });

    try (InputStream reader = Files.newInputStream(file)) {
      Thread.ofVirtual().start(replacing);
      assertTrue(windows.refusedMoves().tryAcquire(PATIENCE_SECONDS, SECONDS));
      assertEquals('o', reader.read());
    }

    replacing.get(PATIENCE_SECONDS, SECONDS);
    assertEquals("new", Files.readString(file));
  }

  @Test
  void theHolderOfALockIsNamed() throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(directory);
    String holder = "in use by process " + ProcessHandle.current().pid();

    IOException second = assertThrows(DirectoryInUse.class, () -> DirectoryLock.acquire(directory));
    IOException reader =
        assertThrows(DirectoryInUse.class, () -> DirectoryLock.requireFree(directory));

    assertTrue(second.getMessage().contains(holder), second::toString);
    assertTrue(reader.getMessage().contains(holder), reader::toString);
    lock.release();
    DirectoryLock.requireFree(directory);
  }

  @Test
  void onlyTheOwnerCanAccessASecret() throws IOException {
    Path key = directory.resolve("credentials").resolve("key");
    PrivateFiles.createDirectories(key.getParent());
    PrivateFiles.replace(key, "secret");

    assertEquals(Files.getOwner(key), onlyEntry(key).principal());
    assertEquals(
        Set.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT),
        onlyEntry(key.getParent()).flags());
  }

  @Test
  void exposedFilesAreReportedAndRestrictedAtTheNextStart() throws IOException {
    Path home = Files.createDirectory(directory.resolve("n1"));
    Path token = Files.createFile(home.resolve("token"));
    assertEquals(List.of(token, home), PrivateFiles.openToOthers(home));

    DirectoryLock.acquire(home).release();

    assertEquals(List.of(), PrivateFiles.openToOthers(home));
    assertEquals(Files.getOwner(token), onlyEntry(token).principal());
  }

  @Test
  void theSystemAccountDoesNotCountAsAnotherUser() throws IOException {
    AclEntry system =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(
                windows
                    .getUserPrincipalLookupService()
                    .lookupPrincipalByName("NT AUTHORITY\\SYSTEM"))
            .build();
    Files.setAttribute(directory, "acl:acl", List.of(system));

    assertEquals(List.of(), PrivateFiles.openToOthers(directory));
  }

  @Test
  void aDirectoryOfAnotherUserIsRefusedButNotOneOfTheAdministrators() throws IOException {
    UserPrincipalLookupService users = windows.getUserPrincipalLookupService();
    PrivateFiles.requireOwn(directory);
    Files.setOwner(directory, users.lookupPrincipalByGroupName("Administrators"));
    PrivateFiles.requireOwn(directory);

    Files.setOwner(directory, users.lookupPrincipalByName("ann"));

    assertEquals(
        "C:\\work belongs to another user, ann: run the command as that user, or choose a directory"
            + " of your own",
        assertThrows(IOException.class, () -> PrivateFiles.requireOwn(directory)).getMessage());
  }

  @Test
  void namesThatWindowsReservesAreRefused() throws IOException {
    for (String name : List.of("nul", "CON", "aux.eu", "com1", "n1.")) {
      Path path = directory.resolve(name);
      IOException refused = assertThrows(IOException.class, () -> DirectoryLock.acquire(path));
      assertTrue(refused.getMessage().contains("does not allow the name " + name), name);
      assertThrows(IOException.class, () -> PrivateFiles.replace(path, "lost"));
    }
    for (String name : List.of("console", "n1.eu", ".dcore", ".")) {
      PrivateFiles.createDirectories(directory.resolve(name));
    }
  }

  private static AclEntry onlyEntry(Path path) throws IOException {
    List<AclEntry> acl = Files.getFileAttributeView(path, AclFileAttributeView.class).getAcl();
    assertEquals(1, acl.size(), acl::toString);
    return acl.getFirst();
  }
}
