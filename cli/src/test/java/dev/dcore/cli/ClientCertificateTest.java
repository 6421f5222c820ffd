package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Client;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientCertificateTest {
  @TempDir private Path directory;

  private Dcore.Ended client(String name, String ttl) {
    return new Dcore(directory)
        .runHere("certs", "client", name, "--ttl", ttl, "--data-dir", directory.toString());
  }

  private Authority makeAuthority() throws Exception {
    return Authority.create(directory.resolve("credentials"), "shop");
  }

  @Test
  void aCertificateLeavesAnAuditLineNextToTheKey() throws Exception {
    var _ = makeAuthority();

    assertEquals(0, client("billing", "1d").exitCode());

    Path log = directory.resolve("credentials").resolve("audit-certificates.log");
    assertEquals(List.of("billing"), JsonObject.parse(Files.readString(log)).texts("names"));
  }

  @Test
  @Needs("posix")
  void issuingAgainRenewsTheFiles() throws Exception {
    Authority authority = makeAuthority();
    Path files = directory.resolve("clients/app");
    Instant nextWeek = Instant.now().plus(Duration.ofDays(7));

    client("app", "1d").succeeded();
    assertTrue(Client.isIn(files, authority, Instant.now()));
    assertFalse(Client.isIn(files, authority, nextWeek));

    client("app", "30d").succeeded();
    assertTrue(Client.isIn(files, authority, nextWeek));
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(files.resolve(Client.KEY)));
  }

  /// With a second slash, the subject alternative name would look like that of a member.
  @Test
  void aNameHasNoSlash() throws Exception {
    makeAuthority();

    client("n1/id", "1d").is(2, "a client's name");
    assertTrue(Files.notExists(directory.resolve("clients")));
  }

  private Dcore.Ended agent(String name) {
    String authority = directory.resolve("credentials").toString();
    String home = directory.resolve(name).toString();
    return new Dcore(directory)
        .runHere("certs", "issue", name, "--authority", authority, "--data-dir", home);
  }

  @Test
  void anAgentAndAClientNeverShareAName() throws Exception {
    makeAuthority();
    agent("n1").succeeded();
    client("app", "1d").succeeded();

    client("n1", "1d").is(1, "the name of an agent");
    agent("app").is(1, "the name of a client");

    assertTrue(Files.notExists(directory.resolve("clients/n1")));
    agent("n1").succeeded();
  }

  @Test
  void aClientCannotTakeTheNameOfAMemberThatAnotherIssuerCertified() throws Exception {
    makeAuthority();
    var announced = new TreeMap<>(Map.of(Secrets.CERTIFICATE + "n2", Bytes.utf8("1f id")));
    Credentials.keep(directory.resolve("credentials"), Secrets.NONE.with(announced, NodeId.NONE));

    client("n2", "1d").is(1, "the name of an agent");
  }

  @Test
  void itNeedsTheKeyOfTheAuthority() {
    client("app", "1d").is(1, "--authority");
  }
}
