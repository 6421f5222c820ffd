package dev.dcore.node.internal.security;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.MemberNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
final class IssuanceTest {
  /// The periodic check of the authority directory may be under way when the node stops.
  @Test
  void aStoppedNodeWritesNoKeyOfTheAuthority(@TempDir Path directory) throws Exception {
    Path ca = directory.resolve("ca");
    Path home = directory.resolve("a");
    Authority authority = Authority.create(ca, "dcore");
    Issuance issuance;
    try (Node node = Node.builder().name("a").dataDirectory(home).authorityDirectory(ca).start()) {
      issuance = SecurityFeature.of(((MemberNode) node).features()).secured().issuance;
    }
    Path credentials = home.resolve(Credentials.DIRECTORY);
    Files.delete(credentials.resolve(Authority.KEY));

    boolean _ = issuance.offer(new AuthorityDirectory(ca));
    assertThrows(IOException.class, () -> issuance.signWith(authority));

    assertFalse(Authority.isIn(credentials));
  }
}
