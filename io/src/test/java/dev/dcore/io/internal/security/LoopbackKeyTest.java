package dev.dcore.io.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LoopbackKeyTest {
  @TempDir private Path directory;

  private static X509Certificate certificate(Path... directories) throws IOException {
    return LoopbackKey.in(List.of(directories)).tls("c").credentials().chain().getFirst();
  }

  @Test
  void concurrentFirstUsesAgreeOnOneKey() throws Exception {
    Path home = directory.resolve("a/dcore");
    Callable<X509Certificate> use = () -> certificate(home);
    Set<X509Certificate> found = new HashSet<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<X509Certificate> each : threads.invokeAll(Collections.nCopies(8, use))) {
        found.add(each.get());
      }
    }

    assertEquals(Set.of(certificate(home)), found);
    try (Stream<Path> files = Files.list(home)) {
      assertEquals(List.of(home.resolve(LoopbackKey.FILE)), files.toList());
    }
  }

  @Test
  void onlyItsOwnCertificateIsTrustedAndItNeverExpires() throws Exception {
    Tls mine = LoopbackKey.in(List.of(directory)).tls("c");
    X509Certificate own = certificate(directory);

    own.verify(own.getPublicKey());
    assertEquals(Instant.parse("9999-12-31T23:59:59Z"), own.getNotAfter().toInstant());
    assertEquals("", mine.distrust(own));
    assertTrue(mine.distrust(certificate(directory.resolve("other"))).contains("not from"));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void onlyTheUserCanReadIt() throws Exception {
    Path file = directory.resolve(LoopbackKey.FILE);
    var _ = certificate(directory);
    assertEquals(PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(file));

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    var _ = certificate(directory);
    assertEquals(PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(file));
  }

  @Test
  void aKeyThatAnotherUserHasPlantedIsNotUsed() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
    Path planted = directory.resolve("planted");
    X509Certificate theirs = certificate(planted);

    Files.setAttribute(planted.resolve(LoopbackKey.FILE), "unix:uid", 65_534);

    assertNotEquals(theirs, certificate(planted));
  }

  @Test
  void withoutAUsableHomeTheNextDirectoryOrTheProcessKeepsIt() throws Exception {
    Path unusable = Files.createFile(directory.resolve("file")).resolve("dcore");
    Path next = directory.resolve("next");

    assertEquals(certificate(Path.of("?"), unusable, next), certificate(next));
    assertFalse(Files.exists(Path.of("?")));
    assertEquals(certificate(unusable), certificate(unusable));
  }

  @Test
  void aDamagedKeyIsNamed() throws Exception {
    Path file = Files.writeString(directory.resolve(LoopbackKey.FILE), "");

    IOException refused = assertThrows(IOException.class, () -> certificate(directory));

    assertTrue(refused.getMessage().startsWith(file + " is damaged"), refused::toString);
  }
}
