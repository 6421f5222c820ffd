package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.internal.security.ThisMachine;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests in-process agents that issue their own certificates from a CA directory.
@Tag("real-time")
class AuthorityDirectoryTest {

  @TempDir private Path directory;
  private final Map<String, Agent> agents = new ConcurrentHashMap<>();
  private Path authority;

  @BeforeEach
  void createAuthority() {
    authority = init("ca");
  }

  @AfterEach
  void stop() {
    List.copyOf(agents.keySet()).forEach(this::kill);
  }

  @Test
  @Needs("posix")
  void agentsThatStartAtOnceFromAMountedSecretShareOneKeyringAndCopyNoKey() throws Exception {
    Path mount = mounted(authority);
    Path seeds = Files.writeString(directory.resolve("seeds"), "");
    List<Callable<Node>> starts = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      starts.add(() -> start(name, builder -> builder.authorityDirectory(mount).seedFile(seeds)));
    }
    List<Node> nodes = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Node> each : threads.invokeAll(starts)) {
        nodes.add(each.get());
      }
    }
    nodes.get(1).join(nodes.get(0).address().toString());
    nodes.get(2).join(nodes.get(0).address().toString());

    awaitAlive(3);
    for (Node node : nodes) {
      assertArrayEquals(firstKey(authority), firstKey(credentials(node.name())));
      assertTrue(Files.isSymbolicLink(credentials(node.name()).resolve(Authority.KEY)));
    }
    run("b", "certs", "client", "billing").succeeded();
  }

  @Test
  void agentCertifiesItselfAfterExpiryAndUnderANewIdAndKeepsItsRevocations() throws Exception {
    signing("a", authority).security().revokeName("mallory");
    kill("a");
    reissue("a", Duration.ofHours(-1));
    signing("a", authority);
    certificate("a").checkValidity();

    kill("a");
    Files.delete(directory.resolve("a/identity.0"));
    Files.delete(directory.resolve("a/identity.1"));
    Node again = signing("a", authority);

    assertEquals(again.members().getFirst().id(), Credentials.load(credentials("a")).node().id());
    assertFalse(Credentials.secrets(credentials("a")).all(Secrets.REVOKED).isEmpty());
  }

  @Test
  void revokedAgentStaysOutThroughARestartAndALostDiskUntilItIsAdmitted() throws Exception {
    signing("a", authority);
    signing("b", authority);
    awaitAlive(2);
    run("a", "certs", "revoke", "b").succeeded();
    String revoked = serial("b");

    awaitRefused(signing("b", authority));
    assertEquals(revoked, serial("b"));
    loseDisk("b");
    awaitRefused(signing("b", authority));

    run("a", "certs", "admit", "b").succeeded();
    run("b", "certs", "renew").succeeded();
    awaitAlive(2);
  }

  @Test
  void lostKeyHolderIsReportedAndReplacedWithTheSavedKey() throws Exception {
    signing("a", authority).awaitUp(PATIENCE);
    String token = node("a").security().createToken(PATIENCE);
    Node b = start("b", builder -> seeded(builder).joinToken(token));
    awaitAlive(2);
    await("b knows the issuer", () -> !fires("b", Alert.AUTHORITY_KEY_MISSING));
    loseDisk("a");
    await("b misses the key", () -> fires("b", Alert.AUTHORITY_KEY_MISSING));

    run("b", "join-token", "create").says(1, "--authority-dir");
    assertTrue(run("b", "doctor").out().contains("no live member holds the CA key"));
    String shown = run("b", "certs", "show").succeeded().out();
    assertTrue(shown.contains(" down ") && shown.contains("replace-authority"), shown);

    Authority.load(authority).copyTo(credentials("a"));
    UnaryOperator<NodeBuilder> usual = builder -> seeded(builder).joinToken(token);
    refuses("copy that file", () -> start("a", usual));
    Files.copy(authority.resolve("authority.pem"), credentials("a").resolve("authority.pem"));
    start("a", usual);

    await("b finds the key", () -> !fires("b", Alert.AUTHORITY_KEY_MISSING));
    b.security().renew();
  }

  @Test
  void rotationFailsNoRequestAndNoStaleDirectoryUndoesIt() throws Exception {
    for (String name : List.of("a", "b", "away", "late")) {
      signing(name, authority);
    }
    awaitAlive(4);
    Path next = initLater("next");
    leave("away");
    // Switching to the new CA directory too early has no effect.
    signing("late", next);
    awaitAlive(3);
    assertTrue(isSignedBy("late", authority));
    run("a", "certs", "replace-authority").says(1, "--authority-dir");

    try (Requests _ = new Requests(node("a"), "b");
        Requests _ = new Requests(node("b"), "a")) {
      replace(next, "--keep-old").succeeded();
      assertEquals(2, Credentials.load(credentials("b")).trusted().size());
      leave("late");
      awaitAlive(2);
      replace(next).succeeded();
    }

    replace(authority).says(1, "older than the current one");
    signing("b", authority);
    assertEquals(List.of(certificateOf(next)), Credentials.load(credentials("b")).trusted());
    assertFalse(Authority.isIn(credentials("b")));
    await("b says so", () -> fires("b", Alert.AUTHORITY_STALE));
    refuses("uses a different CA from the one in " + authority, () -> signing("new", authority));

    for (String name : List.of("away", "late", "new")) {
      signing(name, next);
    }
    awaitAlive(5);
    await("all have the key", () -> node("new").security().keys().getFirst().missing().isEmpty());
    node("new").security().awaitSaved();
    assertArrayEquals(firstKey(authority), firstKey(credentials("new")));
    Credentials old = issued("x", authority);
    await(
        "the agent that missed the last step distrusts the old CA",
        () -> {
          Credentials late = Credentials.load(credentials("late"));
          return !new Tls(late, late.secrets(), "dcore").distrust(old.chain().getFirst()).isEmpty();
        });

    kill("b");
    reissue("b", next, Duration.ofHours(-1));
    refuses("a CA that the cluster has replaced", () -> signing("b", authority));
  }

  /// The order matters: a command retried after a failure cannot revoke a CA that its agent has
  /// already forgotten.
  @Test
  void oldAuthorityIsRevokedBeforeTheAgentForgetsIt() throws Exception {
    signing("a", authority);
    signing("b", authority);
    awaitAlive(2);
    Path next = init("next");
    replace(next, "--keep-old").succeeded();
    Path trusted = credentials("a").resolve(Authority.CERTIFICATE);
    String old = Authority.load(authority).pem();
    String revocation = Authority.revocation(certificateOf(authority));
    assertTrue(Files.readString(trusted).contains(old));

    try (WatchService files = directory.getFileSystem().newWatchService();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      WatchKey key = credentials("a").register(files, StandardWatchEventKinds.ENTRY_CREATE);
      Future<Dcore.Ended> replaced = threads.submit(() -> replace(next));
      while (Files.readString(trusted).contains(old)) {
        assertNotNull(files.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        key.pollEvents();
        key.reset();
      }
      assertNotNull(Credentials.secrets(credentials("a")).get(revocation));
      replaced.get().succeeded();
    }
  }

  @Test
  void restoredAgentRefusesTheAuthorityThatItsBackupHadReplaced() throws Exception {
    Path next = init("next");
    Node a = start("a", builder -> builder.authorityDirectory(authority).expect(1));
    await("a store", () -> a.replica().isPresent() && Health.ready(a).ok());
    replace(next).succeeded();
    String backup = directory.resolve("s.dcb").toString();
    run("a", "backup", backup).succeeded();
    loseDisk("a");
    CommandLineTest.run("restore", backup, directory.resolve("a").toString()).succeeded();

    refuses("a CA that the cluster has replaced", () -> signing("a", authority));

    start("a", builder -> builder.authorityDirectory(next).expect(1)).awaitUp(PATIENCE);
  }

  @Test
  void certificateIssuedInAdvanceGetsItsHostsOnceAnIssuerIsThereAndFollowsThem() throws Exception {
    Path home = directory.resolve("b");
    Peer peer = new Peer("dcore", "b", Node.identity(home));
    Credentials.issue(authority, peer, List.of("advance.example"), credentials("b"));
    start("b", builder -> builder.hosts("Old.Example.", "2001:db8::1")).awaitUp(PATIENCE);
    assertTrue(fires("b", Alert.CERTIFICATE_LACKS_HOSTS));

    signing("a", authority);
    awaitHosts("b", Set.of("advance.example", "old.example", "2001:db8:0:0:0:0:0:1"));
    assertFalse(fires("b", Alert.CERTIFICATE_LACKS_HOSTS));

    start("b", builder -> seeded(builder).hosts("new.example"));
    awaitHosts("b", Set.of("advance.example", "new.example"));
  }

  @Test
  void wildcardAddressStandsForTheAddressesOfTheMachine() throws Exception {
    start("a", builder -> builder.authorityDirectory(authority).hosts("0.0.0.0", "lb.example"));

    List<String> covered = Credentials.load(credentials("a")).hosts();
    assertTrue(covered.contains("lb.example") && !covered.contains("0.0.0.0"), covered::toString);
    ThisMachine.addresses().stream()
        .filter(Inet4Address.class::isInstance)
        .findFirst()
        .ifPresent(own -> assertTrue(covered.contains(own.getHostAddress()), covered::toString));
  }

  @Test
  void certificateThatNobodyRenewsRaisesAlerts() throws Exception {
    issued("a", authority);
    reissue("a", Duration.ofMinutes(30));
    start("a", builder -> builder).awaitUp(PATIENCE);

    assertTrue(fires("a", Alert.CERTIFICATE_NOT_RENEWED));
    assertFalse(fires("a", Alert.AUTHORITY_EXPIRES));
    Dcore.Ended doctor = run("a", "doctor");
    assertNotEquals(0, doctor.exitCode());
    assertTrue(doctor.out().contains("is about to expire"), doctor.out());
  }

  @Test
  void expiredAuthorityIsAnErrorUntilItIsReplaced() throws Exception {
    expire(authority);
    signing("a", authority).awaitUp(PATIENCE);

    Dcore.Ended doctor = run("a", "doctor");
    assertEquals(1, doctor.exitCode(), doctor::out);
    assertTrue(doctor.out().contains("certificate has expired"), doctor::out);
    assertFalse(doctor.out().contains("90 days"), doctor::out);
    await("a is listed", () -> run("a", "certs", "show").out().contains("CA expired"));
    run("a", "certs", "show").says(1, "certs replace-authority");
    assertEquals(1, run("a", "certs", "show", "--json").exitCode());
    String warning = run("a", "certs", "client", "billing").succeeded().err();
    assertTrue(warning.contains("has expired"), warning);

    replace(init("next")).succeeded();
    assertTrue(run("a", "certs", "show").succeeded().out().contains("good"));
    assertFalse(fires("a", Alert.AUTHORITY_EXPIRED));
  }

  /// Signs a CA's certificate again, with a period that ended yesterday.
  @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes dates.
  private static void expire(Path authority) throws Exception {
    var valid = new JcaX509CertificateHolder(certificateOf(authority));
    Instant end = Instant.now().minus(Duration.ofDays(1));
    var copy =
        new X509v3CertificateBuilder(
            valid.getIssuer(),
            valid.getSerialNumber(),
            Date.from(end.minus(Authority.VALID)),
            Date.from(end),
            valid.getSubject(),
            valid.getSubjectPublicKeyInfo());
    for (ASN1ObjectIdentifier id : valid.getExtensions().getExtensionOIDs()) {
      copy.addExtension(valid.getExtension(id));
    }
    try (var in = new PEMParser(Files.newBufferedReader(authority.resolve(Authority.KEY)));
        var out =
            new JcaPEMWriter(Files.newBufferedWriter(authority.resolve(Authority.CERTIFICATE)))) {
      PrivateKey key = new JcaPEMKeyConverter().getPrivateKey((PrivateKeyInfo) in.readObject());
      out.writeObject(copy.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    }
  }

  /// Sends requests until it is closed. `close` throws if any request failed.
  private static final class Requests implements AutoCloseable {
    private static final int IN_FLIGHT = 8;

    private final CompletableFuture<Void> all;
    private volatile boolean closed;

    Requests(Node from, String to) {
      Runnable sender =
          () -> {
            while (!closed) {
              var _ =
                  from.messages().request(to, "echo", new byte[1], byte[].class, PATIENCE).join();
            }
          };
      all =
          CompletableFuture.allOf(
              Stream.generate(() -> CompletableFuture.runAsync(sender, Thread::startVirtualThread))
                  .limit(IN_FLIGHT)
                  .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
      closed = true;
      all.join();
    }
  }

  private Path init(String name) {
    Path made = directory.resolve(name);
    CommandLineTest.run("certs", "init", made.toString()).succeeded();
    return made;
  }

  /// Creates a CA that is newer than the first one. Certificate times have one-second resolution.
  private Path initLater(String name) throws Exception {
    Instant first = beginning(Authority.load(authority));
    await("a second", () -> beginning(Authority.generate("x")).isAfter(first));
    return init(name);
  }

  private static Instant beginning(Authority of) {
    return of.certificate().getNotBefore().toInstant();
  }

  /// Copies the CA's files into the layout that Kubernetes uses for a mounted secret.
  private Path mounted(Path source) throws IOException {
    Path mount = directory.resolve("mount");
    Path version = Files.createDirectories(mount.resolve("..2030_01_01"));
    Files.createSymbolicLink(mount.resolve("..data"), version.getFileName());
    for (String file : List.of("authority.pem", "authority-key.pem", "secrets")) {
      Files.copy(source.resolve(file), version.resolve(file));
      Files.setPosixFilePermissions(
          version.resolve(file), PosixFilePermissions.fromString("r--r-----"));
      Files.createSymbolicLink(mount.resolve(file), Path.of("..data", file));
    }
    return mount;
  }

  private Dcore.Ended replace(Path next, String... more) {
    Stream<String> command = Stream.of("certs", "replace-authority", "--authority-dir=" + next);
    return run("a", Stream.concat(command, Stream.of(more)).toArray(String[]::new));
  }

  private Node signing(String name, Path with) throws Exception {
    return start(name, builder -> seeded(builder).authorityDirectory(with));
  }

  private Node start(String name, UnaryOperator<NodeBuilder> options) throws Exception {
    kill(name);
    NodeBuilder builder = options.apply(Node.builder().name(name));
    agents.put(
        name,
        Agent.start(builder, directory.resolve(name), NodeBuilder.listenAddress("127.0.0.1:0")));
    return node(name);
  }

  private NodeBuilder seeded(NodeBuilder builder) {
    agents.values().forEach(each -> builder.seeds(each.node().address().toString()));
    return builder;
  }

  private void kill(String name) {
    Agent agent = agents.remove(name);
    if (agent != null) {
      agent.node().halt();
      agent.close();
    }
  }

  private void leave(String name) {
    agents.remove(name).close();
  }

  private void loseDisk(String name) throws Exception {
    leave(name);
    PrivateFiles.deleteTree(directory.resolve(name));
  }

  private Credentials issued(String name, Path by) throws IOException {
    Peer peer = new Peer("dcore", name, Node.identity(directory.resolve(name)));
    Credentials.issue(by, peer, List.of(), credentials(name));
    return Credentials.load(credentials(name));
  }

  private void reissue(String name, Duration valid) throws Exception {
    reissue(name, authority, valid);
  }

  private void reissue(String name, Path by, Duration valid) throws Exception {
    Credentials own = Credentials.load(credentials(name));
    Authority signer = Authority.load(by);
    X509Certificate next =
        signer.issue(own.node(), own.chain().getFirst().getPublicKey(), List.of(), valid);
    Files.writeString(
        credentials(name).resolve("node.pem"),
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n%s"
            .formatted(Base64.getMimeEncoder().encodeToString(next.getEncoded()), signer.pem()));
  }

  private boolean fires(String name, Alert alert) {
    String metrics = agents.get(name).metrics().scrape(AgentMetrics.TEXT);
    return alert.worst(Sample.parse(metrics)).isPresent();
  }

  private void awaitAlive(int count) throws Exception {
    for (Agent each : agents.values()) {
      await(
          each.node().name() + " sees " + count,
          () -> each.node().members().stream().filter(Member::alive).count() == count);
    }
  }

  private void awaitHosts(String name, Set<String> hosts) throws Exception {
    await(
        name + " uses a certificate for " + hosts,
        () ->
            Set.copyOf(Credentials.load(credentials(name)).hosts()).equals(hosts)
                && node(name).security().certificates().stream()
                    .map(Security.Certificate::serial)
                    .toList()
                    .contains(serial(name)));
  }

  private static void awaitRefused(Node node) throws Exception {
    await(node.name() + " is refused", () -> node.security().rejection().isPresent());
  }

  private static void refuses(String said, Callable<Node> start) {
    NodeFailed refused = assertThrows(NodeFailed.class, start::call);
    assertTrue(String.valueOf(refused.getMessage()).contains(said), refused::getMessage);
  }

  private Node node(String name) {
    return agents.get(name).node();
  }

  private Path credentials(String name) {
    return directory.resolve(name).resolve(Credentials.DIRECTORY);
  }

  private X509Certificate certificate(String name) throws IOException {
    return Credentials.load(credentials(name)).chain().getFirst();
  }

  private String serial(String name) throws IOException {
    return Tls.serial(certificate(name));
  }

  private boolean isSignedBy(String name, Path by) throws IOException {
    return Credentials.load(credentials(name)).isSignedBy(Authority.load(by).pem());
  }

  private static X509Certificate certificateOf(Path authority) throws IOException {
    return Authority.load(authority).certificate();
  }

  private static byte[] firstKey(Path directory) throws IOException {
    return Credentials.secrets(directory).get(Secrets.key(1));
  }

  private Dcore.Ended run(String agent, String... command) {
    Stream<String> at = Stream.of("--data-dir", directory.resolve(agent).toString());
    return CommandLineTest.run(Stream.concat(Stream.of(command), at).toArray(String[]::new));
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    Dcore.await(what, PATIENCE, condition);
  }
}
