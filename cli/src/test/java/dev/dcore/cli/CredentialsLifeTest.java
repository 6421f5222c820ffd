package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.cluster.Readiness;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.loop.LocalMembers;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Enrolment;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.metrics.Health;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests certificate renewal, revocation and CA replacement with in-process agents.
@Tag("real-time")
class CredentialsLifeTest {
  private static final SwimConfig FAST = SwimConfig.DEFAULT.faster(10);

  @TempDir private Path directory;
  private final List<Agent> agents = new ArrayList<>();
  private Path authority;
  private Node a;

  @BeforeEach
  void startFirst() throws Exception {
    authority = directory.resolve("authority");
    Credentials.makeAuthority(authority, "dcore");
    issue("a");
    Authority.load(authority).copyTo(credentials("a"));
    a = start("a", builder -> builder);
  }

  @AfterEach
  void stop() {
    agents.forEach(agent -> agent.node().halt());
    agents.forEach(Agent::close);
  }

  @Test
  void revokedAgentIsToldAndStaysOutThroughItsOwnRenewalUntilItIsAdmitted() throws Exception {
    issue("b");
    Authority.load(authority).copyTo(credentials("b"));
    Node b = joined("b");

    run("a", "certs", "revoke", "b").succeeded();
    b.security().renew();

    await("b knows", () -> b.security().rejection().isPresent());
    String renewed = serial("b");
    assertTrue(
        run("b", "status")
            .out()
            .contains("b is rejected by the cluster: the member at " + a.address()));
    String findings = run("b", "doctor").out();
    assertTrue(findings.contains("refuses the certificate of b, which is revoked"), findings);
    assertFalse(findings.contains("network"), findings);
    List<RecordedNode> both =
        Stream.of("a", "b").map(name -> new RecordedNode(name, "", "", null)).toList();
    for (List<RecordedNode> order : List.of(both, both.reversed())) {
      await(
          "`up` says why it waits",
          () ->
              String.valueOf(new Readiness(directory).whyNotReady(order))
                  .startsWith("b is rejected by the cluster"));
    }
    assertTrue(a.security().rejection().isEmpty());
    assertFalse(Health.ready(b).ok());
    assertNotEquals(renewed, listed("b"));

    run("a", "certs", "admit", "b").succeeded();
    b.security().renew();

    await("b is back", () -> isAlive("b") && b.security().rejection().isEmpty());
    run("a", "certs", "admit", "a").says(1, "is not revoked");
  }

  @Test
  void revokedNameStaysOutWithAnotherDiskUntilItJoinsWithANewToken() throws Exception {
    run("a", "certs", "revoke", "b").says(1, "--unseen");
    run("a", "certs", "revoke", "b", "--unseen").succeeded();
    issue("b");
    awaitRefused(start("b", this::seeded)).halt();
    PrivateFiles.deleteTree(credentials("b"));
    String token = a.security().createToken(PATIENCE);

    start("b", builder -> builder.seedFile(seedFile()).joinToken(token)).awaitUp(PATIENCE);

    awaitListed("b");
  }

  @Test
  void aJoinTokenGetsNoCertificateForTheNameOfAClient() throws Exception {
    run("a", "certs", "client", "b").succeeded();
    String token = a.security().createToken(PATIENCE);

    NodeFailed refused =
        assertThrows(
            NodeFailed.class, () -> start("b", builder -> seeded(builder).joinToken(token)));

    assertTrue(refused.getMessage().contains("the name of a client"), refused.getMessage());
  }

  /// An external CA may renew certificates automatically, choose any subject name and backdate
  /// them.
  @Test
  void revocationHoldsForCertificatesOfAnotherAuthority() throws Exception {
    issueOutside("b", "b.example");
    Node first = joined("b");
    run("a", "certs", "revoke", "b").succeeded();
    first.halt();
    issueOutside("b", "b.example");
    Node b = awaitRefused(start("b", this::seeded));

    run("a", "certs", "admit", "b", "--serial", listed("b")).says(1, "permanently revoked");
    run("a", "certs", "admit", "b", "--serial", "00:" + serial("b")).succeeded();

    b.awaitUp(PATIENCE);
    awaitListed("b");
  }

  @Test
  void agentIsNotRevokedWithOthersThatShareItsCertificateName() throws Exception {
    issueOutside("b", "a");
    joined("b");

    Dcore.Ended refused = run("a", "certs", "revoke", "b");

    refused.says(1, "b shares the name in its certificate with a");
    refused.says(1, "`dcore certs revoke " + serial("b"));
  }

  /// Starts from an interrupted replacement: both CAs are trusted, and only `a` has a new
  /// certificate.
  @Test
  void replacedAuthorityIsTrustedNoMore() throws Exception {
    Authority unfinished = Authority.generate("dcore");
    issue("b");
    Credentials.trustAlso(credentials("b"), unfinished.pem());
    Credentials.trustAlso(credentials("a"), unfinished.pem());
    unfinished.copyTo(credentials("a"));
    a.security().renew();
    Node b = joined("b");
    await("b sees a", () -> b.members().stream().filter(Member::alive).count() == 2);
    String token = a.security().createToken(PATIENCE);
    // Applications may use this name for their own messages.
    a.messages().on("authority", String.class, (_, _) -> "mine").close();

    String said = run("b", "certs", "replace-authority").succeeded().out();

    assertEquals("b has the key of the new authority, which has certified b, a", said.strip());
    assertFalse(Authority.isIn(credentials("a")));
    for (String name : List.of("a", "b")) {
      assertEquals(
          List.of(Authority.load(credentials("b")).certificate()),
          Credentials.load(credentials(name)).trusted());
    }
    assertThrows(NodeFailed.class, () -> start("d", builder -> seeded(builder).joinToken(token)));
    a.security().renew();
    String renewed = serial("a");
    await("b hears of it", () -> b.security().certificates().getFirst().serial().equals(renewed));
  }

  @Test
  void agentThatMissedAReplacementFollowsANewTokenAndNeverAnOldOne() throws Exception {
    Authority old = Authority.load(authority);
    issue("b");
    old.copyTo(credentials("b"));
    // Certificate times have one-second resolution.
    await("a second", () -> beginning(Authority.generate("x")).isAfter(beginning(old)));
    a.security().replaceAuthority();
    Node away = awaitRefused(start("b", this::seeded));
    JoinToken oldToken = JoinToken.parse(away.security().createToken(PATIENCE));
    String replaced = serial("a");

    Enrolment.followAuthority(() -> List.of(away.address()), oldToken, List.of(), credentials("a"));
    assertEquals(replaced, serial("a"));

    away.halt();
    String token = a.security().createToken(PATIENCE);
    start("b", builder -> seeded(builder).joinToken(token));
    assertEquals(
        Credentials.load(credentials("a")).trusted(), Credentials.load(credentials("b")).trusted());
    assertFalse(Authority.isIn(credentials("b")));
    awaitListed("b");
  }

  /// Replacing the file with a directory makes writes fail, even for root.
  @Test
  void grantsAndRevocationsSurviveARestartWithReadOnlyCredentials() throws Exception {
    Path secrets = credentials("a").resolve("secrets");
    a.security().awaitSaved();
    byte[] mounted = Files.readAllBytes(secrets);
    Files.delete(secrets);
    Files.createDirectories(secrets.resolve("obstacle"));
    String token = run("a", "access", "grant", "ann", "read").succeeded().out().strip();
    run("a", "certs", "revoke", "b", "--unseen").succeeded();
    a.halt();
    PrivateFiles.deleteTree(secrets);
    Files.write(secrets, mounted);

    start("a", builder -> builder);

    Address admin = Address.parse(agents.getLast().facts().admin());
    assertEquals("a", new AdminClient("a", admin, token).get("/v1/status").text("name"));
    run("a", "certs", "admit", "b").succeeded();
  }

  @Test
  void seedsOfAFileOrANameLeadToTheUsersCredentials() throws Exception {
    String name = "localhost:" + a.address().port();
    Address own = a.address();
    await("a is found", () -> LocalMembers.authority(List.of(own)) != null);

    start("b", builder -> builder.seedFile(seedFile())).awaitUp(PATIENCE);
    start("c", builder -> builder.seedName(name)).awaitUp(PATIENCE);

    Node plain = start("d", builder -> seeded(builder).insecure(true));
    await("d knows why", () -> plain.phaseDetail().contains("give this node a certificate"));
  }

  private Node start(String name, UnaryOperator<NodeBuilder> options) throws Exception {
    NodeBuilder builder = options.apply(Node.builder().name(name).swim(FAST));
    for (Agent earlier : List.copyOf(agents)) {
      if (earlier.node().name().equals(name)) {
        agents.remove(earlier);
        earlier.close();
      }
    }
    agents.add(
        Agent.start(builder, directory.resolve(name), NodeBuilder.listenAddress("127.0.0.1:0")));
    return agents.getLast().node();
  }

  private NodeBuilder seeded(NodeBuilder builder) {
    return builder.seeds(a.address().toString());
  }

  private Path seedFile() {
    try {
      return Files.writeString(directory.resolve("seeds"), a.address() + "\n");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Node joined(String name) throws Exception {
    Node node = start(name, this::seeded).awaitUp(PATIENCE);
    awaitListed(name);
    return node;
  }

  private void awaitListed(String name) throws Exception {
    String serial = serial(name);
    await(name + " is listed", () -> isAlive(name) && listed(name).equals(serial));
  }

  private static Node awaitRefused(Node node) throws Exception {
    await(node.name() + " is refused", () -> node.phaseDetail().contains("the certificate"));
    assertEquals(Phase.JOINING, node.phase());
    return node;
  }

  private void issue(String name) throws IOException {
    Peer peer = new Peer("dcore", name, Node.identity(directory.resolve(name)));
    Credentials.issue(authority, peer, List.of(), credentials(name));
  }

  /// Issues a certificate that is not bound to a cluster or node id, as an external CA would.
  private void issueOutside(String name, String subject) throws IOException {
    Credentials.issue(authority, new Peer("", subject, NodeId.NONE), List.of(), credentials(name));
  }

  private static Instant beginning(Authority of) {
    return of.certificate().getNotBefore().toInstant();
  }

  private Path credentials(String name) {
    return directory.resolve(name).resolve(Credentials.DIRECTORY);
  }

  private String serial(String name) throws IOException {
    return Tls.serial(Credentials.load(credentials(name)).chain().getFirst());
  }

  /// Returns the member's certificate serial number as known to agent `a`, or an empty string.
  private String listed(String name) throws NodeFailed {
    return a.security().certificates().stream()
        .filter(each -> each.member().equals(name))
        .map(Security.Certificate::serial)
        .findFirst()
        .orElse("");
  }

  private boolean isAlive(String name) {
    return a.members().stream().anyMatch(each -> each.name().equals(name) && each.alive());
  }

  private Dcore.Ended run(String agent, String... command) {
    Stream<String> at = Stream.of("--data-dir", directory.resolve(agent).toString());
    return CommandLineTest.run(Stream.concat(Stream.of(command), at).toArray(String[]::new));
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    Dcore.await(what, PATIENCE, condition);
  }
}
