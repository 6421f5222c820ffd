package dev.dcore.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.internal.protocols.secrets.Revocations;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests backups of an agent that uses certificates, has granted tokens and has revoked a name.
@Tag("real-time")
class BackupCommandTest {
  @TempDir private static Path directory;
  private static Path issuer;
  private static Path home;
  private static Path backup;
  private static Agent agent;
  private static String token;
  private static String teamToken;
  private static String joinToken;

  @BeforeAll
  static void start() throws Exception {
    issuer = directory.resolve("issuer");
    home = directory.resolve("n1");
    backup = directory.resolve("backup");
    Credentials.makeAuthority(issuer, "dcore");
    agent = start(home, home.resolve(Credentials.DIRECTORY));
    agent.node().keyValues().put("greeting", "hello");
    agent.node().crdts().counter("visits").add(3);
    var _ = agent.node().security().revokeName("fired");
    joinToken = agent.node().security().createToken(Duration.ofHours(1));
    token = run(home, "access", "grant", "reader", "read").succeeded().out().strip();
    teamToken = run(home, "access", "grant", "team", "--read=greet").succeeded().out().strip();
    assertEquals(
        backup + " holds 1 key, 1 replicated object, 2 grants, 1 revocation",
        run(home, "backup", backup.toString()).succeeded().out().strip());
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  @Test
  void aBackupHoldsNoSecretAndItsHashOpensNothing() throws Exception {
    Credentials own = Credentials.load(home.resolve(Credentials.DIRECTORY));
    byte[] datagramKey = own.secrets().get(Secrets.key(1));
    JoinToken join = JoinToken.parse(joinToken);
    List<String> secrets = new ArrayList<>();
    secrets.add(new String(datagramKey, ISO_8859_1));
    secrets.add(HexFormat.of().formatHex(datagramKey));
    secrets.add(new String(own.key().getEncoded(), ISO_8859_1));
    secrets.addAll(List.of("PRIVATE KEY", token, Files.readString(home.resolve("token")).strip()));
    secrets.addAll(List.of(join.secret(), join.kept(Instant.EPOCH).split(" ", -1)[0]));
    String bytes = Files.readString(backup, ISO_8859_1);
    secrets.forEach(secret -> assertFalse(bytes.contains(secret), secret));

    String hash = JoinToken.hash(token.getBytes(ISO_8859_1));
    assertTrue(bytes.contains(hash));
    assertEquals(200, get(agent, "/v1/status", token).getResponseCode());
    assertEquals(401, get(agent, "/v1/status", hash).getResponseCode());
    assertEquals(401, get(agent, "/v1/status", "access-" + hash).getResponseCode());
  }

  /// The credentials are issued after the restore, and are stored outside the data directory.
  @Test
  void aRestoreBringsBackGrantsAndRevocationsButUndoesNoLaterRevocation() throws Exception {
    Path fresh = directory.resolve("fresh");
    Path credentials = directory.resolve("elsewhere");
    String said = CommandLineTest.run("restore", backup.toString(), fresh.toString()).out();
    assertTrue(said.contains("also restored: 1 replicated object, 2 grants, 1 revocation"), said);
    try (Agent restored = start(fresh, credentials)) {
      assertEquals(200, get(restored, "/v1/status", token).getResponseCode());
      assertEquals(200, get(restored, "/v1/kv?key=greeting", teamToken).getResponseCode());
      assertEquals(403, get(restored, "/v1/kv?key=other", teamToken).getResponseCode());
      assertEquals(3, restored.node().crdts().counter("visits").get());
      run(fresh, "access", "revoke", "reader").succeeded();
      var _ = restored.node().security().revokeName("later");
    }
    Path offline = directory.resolve("offline");
    assertEquals(List.of(), Group.backupOffline(fresh, offline));
    BackupContents contents = BackupContents.read(offline);
    assertEquals(List.of(1, 2), List.of(contents.grants(), contents.revocations()));

    CommandLineTest.run("restore", backup.toString(), fresh.toString()).succeeded();

    try (Agent restored = start(fresh, credentials)) {
      assertEquals(401, get(restored, "/v1/status", token).getResponseCode());
    }
    Revocations kept = new Revocations(Credentials.secrets(credentials));
    assertNotEquals("", kept.refusal("fired", "", ""));
    assertNotEquals("", kept.refusal("later", "", ""));
  }

  @Test
  void verifySaysWhatAFileOrAPipeHoldsAndRefusesDamage() throws Exception {
    String text = CommandLineTest.run("backup", "--verify", backup.toString()).succeeded().out();
    assertTrue(text.matches("(?s).* is intact, and was taken at 2.*Z\\R.* 2 grants, .*"), text);
    byte[] bytes = Files.readAllBytes(backup);
    Dcore dcore = new Dcore(directory);
    JsonObject json =
        JsonObject.parse(dcore.runWithInput(bytes, "backup", "--verify", "-", "--json").out());
    assertEquals(2, json.number("format"));
    assertEquals(1, json.number("replicatedEntries"));

    dcore
        .runWithInput(Arrays.copyOf(bytes, bytes.length - 1), "backup", "--verify", "-")
        .is(1, "the backup is incomplete");
    dcore.runHere("backup", "--verify", "missing").is(1, "there is no such file");
  }

  /// The CLI and programs of earlier releases can read only this format.
  @Test
  void theRouteKeepsItsFormatWhichSaysWhatItLacks() throws Exception {
    Path old = directory.resolve("old");
    try (InputStream in =
        get(agent, "/v1/store/backup", Files.readString(home.resolve("token")).strip())
            .getInputStream()) {
      Files.copy(in, old);
    }
    assertEquals(BackupFormat.STORE_ONLY, BackupFormat.version(old));
    String lacks = "lacks revocations, grants and the replicated data types";
    assertTrue(CommandLineTest.run("backup", "--verify", old.toString()).out().contains(lacks));
    CommandLineTest.run("restore", old.toString(), directory.resolve("of-old").toString())
        .says(0, lacks);
  }

  @Test
  void keepDeletesOnlyItsOwnOlderBackupsAndOnlyAfterASuccess() throws Exception {
    Path kept = Files.createDirectory(directory.resolve("kept"));
    List<String> stay =
        List.of("dcore-20010102T000000Z.dcb", "dcore-99990101T000000Z.dcb", "manual.dcb");
    for (String name : stay) {
      Files.copy(backup, kept.resolve(name));
    }
    Path oldest = Files.copy(backup, kept.resolve("dcore-20010101T000000Z.dcb"));
    Path foreign = Files.writeString(kept.resolve("dcore-20010103T000000Z.dcb"), "notes");
    Path abandoned = Files.createFile(kept.resolve(oldest.getFileName() + ".17.partial"));
    Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));

    run(directory.resolve("no-agent"), "backup", kept.toString(), "--keep", "1").says(1, "");
    run(home, "backup", kept.toString(), "--keep", "0").is(2, "at least 1");
    run(home, "backup", backup.toString(), "--keep", "2").is(1, "needs an existing directory");
    assertTrue(Files.exists(oldest));
    String said = run(home, "backup", kept.toString(), "--keep", "2", "--json").succeeded().out();

    List<Path> expected = new ArrayList<>(stay.stream().map(kept::resolve).toList());
    expected.addAll(List.of(foreign, Path.of(JsonObject.parse(said).text("file"))));
    try (Stream<Path> files = Files.list(kept)) {
      assertEquals(expected.stream().sorted().toList(), files.sorted().toList());
    }
  }

  @Test
  void keepSparesTheBackupsOfALostStoreUntilItIsRestored() throws Exception {
    Path kept = Files.createDirectory(directory.resolve("after-a-loss"));
    Path good = Files.copy(backup, kept.resolve("dcore-20010101T000000Z.dcb"));
    Path data = directory.resolve("recreated");
    Path ofEmpty = kept.resolve("dcore-20010102T000000Z.dcb");
    try (var _ = start(data, data.resolve(Credentials.DIRECTORY))) {
      String said = run(data, "backup", kept.toString(), "--keep", "1", "--json").succeeded().out();
      Files.move(Path.of(JsonObject.parse(said).text("file")), ofEmpty);
    }
    assertTrue(Files.exists(good));

    CommandLineTest.run("restore", good.toString(), data.toString()).succeeded();
    try (var _ = start(data, data.resolve(Credentials.DIRECTORY))) {
      run(data, "backup", kept.toString(), "--keep", "1").succeeded();
    }
    assertEquals(List.of(false, true), List.of(Files.exists(good), Files.exists(ofEmpty)));
  }

  @Test
  void theMetricCountsABackupOnlyOnceItIsSaved() throws Exception {
    Path data = directory.resolve("monitored");
    try (Agent monitored = start(data, data.resolve(Credentials.DIRECTORY))) {
      String own = Files.readString(data.resolve("token")).strip();
      assertTrue(text(monitored, "/v1/store/backup?format=2&unrecorded=true", own).length() > 0);
      assertTrue(text(monitored, "/metrics", own).contains("dcore_backup_timestamp_seconds 0"));

      run(data, "backup", directory.resolve("saved").toString()).succeeded();

      String metrics = text(monitored, "/metrics", own);
      assertTrue(metrics.matches("(?s).*\ndcore_backup_timestamp_seconds [1-9].*"), metrics);
    }
  }

  private static String text(Agent at, String path, String bearer) throws IOException {
    try (InputStream in = get(at, path, bearer).getInputStream()) {
      return new String(in.readAllBytes(), ISO_8859_1);
    }
  }

  private static Agent start(Path data, Path credentials) throws Exception {
    NodeBuilder builder = Node.builder().name("n1").voters().credentials(credentials);
    if (!Credentials.areIn(credentials)) {
      Credentials.issue(
          issuer, new Peer("dcore", "n1", Node.identity(data)), List.of(), credentials);
      Authority.load(issuer).copyTo(credentials);
    }
    return Agent.start(builder, data, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private static Dcore.Ended run(Path data, String... arguments) {
    return CommandLineTest.run(
        Stream.concat(Stream.of(arguments), Stream.of("--data-dir", data.toString()))
            .toArray(String[]::new));
  }

  private static HttpURLConnection get(Agent at, String path, String bearer) throws IOException {
    var request =
        (HttpURLConnection)
            URI.create("http://" + at.facts().admin() + path).toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer " + bearer);
    return request;
  }
}
