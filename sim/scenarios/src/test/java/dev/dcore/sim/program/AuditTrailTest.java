package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Client;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.Group;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.audit.IssuedCertificates;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the audit trail records effects that no request names explicitly, and reports its
/// gaps.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class AuditTrailTest {
  /// Long enough for a join, an election and a snapshot, or for a member to be declared dead.
  private static final Duration SETTLE = Duration.ofSeconds(20);

  @TempDir private Path root;

  @Test
  void aReplacedMachineIsAGapAlsoAfterARestart() throws Exception {
    Node a = start("a");
    Node b = start("b", a);
    assertEquals(List.of(), gaps(a));

    crash(b);
    var _ =
        Node.identity(root.resolve("empty")); // Otherwise the simulator derives it from the name.
    Node replacement = start(Node.builder().name("b").dataDirectory(root.resolve("empty")), a);
    Thread.sleep(SETTLE);
    a.close();
    a = start("a", replacement);

    assertEquals(List.of("b: the member was replaced or removed, so its log is gone"), gaps(a));
    assertEquals(List.of(), admin(a).get("/v1/audit", "since", 1_000).list("gaps"));
  }

  @Test
  void aCrashAndADeletedFileAreGaps() throws Exception {
    crash(start("a"));
    Files.delete(root.resolve("a/audit.log"));

    assertEquals(
        List.of(
            "a: audit.log was moved or deleted",
            "a: the agent crashed, or could not write its log"),
        gaps(start("a")));
  }

  @Test
  void aRestoreIsRecordedOnceByEachAgentThatStartsFromItOrFollowsIt() throws Exception {
    Node a = start("a");
    Node b = start("b", a);

    restore(a, "a");
    start("a", b).close();
    assertTrue(Files.readString(root.resolve("b/audit.log")).contains("store.restore"));
    a = start("a", b);

    assertEquals(List.of("store.restore [*]", "store.restore [*]"), calls(a, "billing/"));
    assertEquals(List.of(), gaps(a));
  }

  @Test
  void aRestoreOntoNewMachinesIsAGap() throws Exception {
    restore(start("a"), "new");
    Node restored = start("new");

    assertEquals(List.of("store.restore [*]"), calls(restored, "billing/"));
    assertEquals(
        List.of("new: the store was restored earlier, and backups hold no audit log"),
        gaps(restored));
  }

  @Test
  void aRevokedLeaseNamesItsKeys() throws Exception {
    Node a = start("a");
    Node b = start("b", a);
    long first = leaseWith(a, "billing/1", "other");
    long second = leaseWith(a, "billing/2");

    admin(a).post("/v1/lease/revoke", "lease", first);
    admin(a).post("/v1/lease/revoke", "lease", leaseWith(a));
    DcoreClient.connect(b.dataDirectory()).keyValues().bytes().revokeLease(second).get();

    assertEquals(
        List.of(
            "POST /v1/lease/revoke [" + first + ", billing/1, other]",
            "lease.revoke [" + second + ", billing/2]"),
        calls(a, "billing/"));
  }

  @Test
  void grantsAndCertificatesAreRecordedWithWhatTheyGive() throws Exception {
    Path own = root.resolve("a").resolve(Credentials.DIRECTORY);
    Peer peer = new Peer("dcore", "a", Node.identity(root.resolve("a")));
    Credentials.makeAuthority(own, "dcore");
    Credentials.issue(own, peer, List.of(), own);
    Node a = start("a");
    a.keyValues().put("first", "write");
    Thread.sleep(SETTLE);

    admin(a).post("/v1/access", "name", "shop", "role", "read", "write", "queues:shop/");
    admin(a).post("/v1/certificates/renew");
    X509Certificate issued = new Client("dcore", "kube").issue(own, Authority.VALID, root);
    IssuedCertificates.record(List.of(own, own), "client", "kube", issued, Instant.now());

    assertEquals(
        List.of("role=read", "ends=never", "write=queues:shop/"),
        lines(a, "shop").getFirst().texts("details"));
    assertEquals(List.of("agent.start [a]", "certificate.issue [a]"), calls(a, "a"));
    assertEquals(List.of("certificate.issue [kube]"), calls(a, "kube"));
    String serial = "serial=" + issued.getSerialNumber().toString(16);
    assertTrue(lines(a, "kube").getFirst().texts("details").contains(serial));
  }

  private Node start(String name, Node... seeds) throws Exception {
    return start(Node.builder().name(name).dataDirectory(root.resolve(name)), seeds);
  }

  private static Node start(NodeBuilder builder, Node... seeds) throws Exception {
    for (Node seed : seeds) {
      builder.seeds(seed.address().toString());
    }
    Node node = builder.expect(1).admin().start();
    Thread.sleep(SETTLE);
    return node;
  }

  private static void crash(Node node) throws InterruptedException {
    MemberNode.of(node).platform().crash();
    Thread.sleep(SETTLE);
  }

  private void restore(Node node, String into) throws Exception {
    Path backup = root.resolve("backup");
    node.keyValues().put("billing/a", "1");
    try (OutputStream out = Files.newOutputStream(backup)) {
      long _ = node.group().orElseThrow().backup(out);
    }
    node.close();
    Path home = root.resolve(into);
    Group.restore(backup, List.of(home), List.of(Node.identity(home)));
  }

  private static long leaseWith(Node node, String... keys) throws Exception {
    KeyValues store = node.keyValues().bytes();
    long lease = store.grantLease(Duration.ofHours(1)).get().lease();
    for (String key : keys) {
      store.put(Bytes.utf8(key), new byte[1], lease).get();
    }
    return lease;
  }

  private static AdminClient admin(Node node) throws IOException {
    return AdminClient.of(
        AgentFacts.read(node.dataDirectory()).orElseThrow(), node.dataDirectory());
  }

  private static List<JsonObject> lines(Node node, String name) throws IOException {
    return admin(node).get("/v1/audit", "name", name).list("lines");
  }

  private static List<String> calls(Node node, String name) throws IOException {
    List<String> calls = new ArrayList<>();
    for (JsonObject line : lines(node, name)) {
      calls.add(line.text("operation") + " " + line.texts("names"));
    }
    return calls;
  }

  private static List<String> gaps(Node node) throws IOException {
    List<String> gaps = new ArrayList<>();
    for (JsonObject gap : admin(node).get("/v1/audit").list("gaps")) {
      gaps.add(gap.text("agent") + gap.text("reason").replaceFirst(".* may be missing", ""));
    }
    return gaps;
  }
}
