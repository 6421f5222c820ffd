package dev.dcore.node.internal.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.WindowsLike;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class AuditFilesTest {
  private static final Actor ALICE = new Actor("alice", null, null, Actor.Via.HTTP, "PUT", "/");

  @TempDir private Path directory;
  private AuditLog log;

  @BeforeEach
  void open() {
    log = new AuditLog(directory, Scheduler.SYSTEM, 100_000);
  }

  private static AuditEntry put() {
    return new AuditEntry("put", true);
  }

  private Search.Found search(String prefix) throws IOException {
    return log.search(new AuditApi.Filter(null, prefix, null, null, null, 10)).found(List.of());
  }

  private Object names(String prefix) throws IOException {
    return JsonObject.parse(search(prefix).lines().getLast()).texts("names");
  }

  @Test
  void saysThatItDropsClientWritesAndHowMany() throws IOException {
    assertFalse(log.countsClientWrite());

    log.dropClientWrites();

    assertTrue(log.countsClientWrite());
    assertTrue(log.countsClientWrite());
    Search.Found found =
        log.search(new AuditApi.Filter("owner", null, null, null, null, 10)).found(List.of());
    assertEquals(2, found.dropped());
    assertEquals(
        "audit.drop-client-writes", JsonObject.parse(found.lines().getLast()).text("operation"));
  }

  @Test
  void rotatesOnWindowsWhileTheOldestFileIsRead() throws IOException {
    Path newest = new WindowsLike().directory().resolve("audit.log");
    LogFiles files = new LogFiles(newest, 2, 1);
    for (String line : List.of("first\n", "second\n", "third\n")) {
      List<FileChannel> searched = files.open();
      files.add(line, Instant.EPOCH);
      files.flush(Instant.EPOCH);
      LogFiles.close(searched);
    }

    assertEquals("second\n", Files.readString(newest.resolveSibling("audit.log.1")));
    assertEquals("third", Files.readAllLines(newest).getLast());
  }

  private static void write(LogFiles files, String... lines) {
    for (String line : lines) {
      files.add(line + "\n", Instant.EPOCH);
      files.flush(Instant.EPOCH);
    }
  }

  @Test
  void writesFollowTheNameWhenTheOpenFileIsReplacedTruncatedOrDeleted() throws IOException {
    Path newest = directory.resolve("audit.log");
    LogFiles files = new LogFiles(newest, 2, 1_000);
    write(files, "a", "b");

    Files.copy(Files.move(newest, directory.resolve("moved")), newest);
    write(files, "c");
    assertEquals("a\nb\nc\n", Files.readString(newest));

    Files.writeString(newest, "half");
    write(files, "d");
    assertEquals("half\nd\n", Files.readString(newest));

    Files.delete(newest);
    write(files, "e");
    String gap = LineFormat.gap(Instant.EPOCH, "audit.log was moved or deleted");
    assertEquals(gap + "e\n", Files.readString(newest));
  }

  @Test
  void anOpenFileRotates() throws IOException {
    Path newest = directory.resolve("audit.log");

    write(new LogFiles(newest, 2, 6), "a", "b", "c", "d");

    assertEquals("a\nb\nc\n", Files.readString(directory.resolve("audit.log.1")));
    assertEquals("d\n", Files.readString(newest));
  }

  @Test
  void aFailedWriteToTheOpenFileIsCountedAndTheNextOneSucceeds() throws IOException {
    Path newest = directory.resolve("audit.log");
    LogFiles files = new LogFiles(newest, 2, 1_000);
    write(files, "a", "b");

    Thread.currentThread().interrupt();
    write(files, "lost");
    assertTrue(Thread.interrupted());
    write(files, "c");
    files.closeNewest();

    assertEquals("a\nb\nc\n" + LineFormat.dropped(Instant.EPOCH, 1), Files.readString(newest));
  }

  @Test
  @Needs("linux")
  void theFileStaysOpenBetweenWrites() throws IOException {
    Path newest = directory.toRealPath().resolve("audit.log");
    LogFiles files = new LogFiles(newest, 2, 1_000);

    write(files, "a", "b", "c");
    assertEquals(1, descriptors(newest));

    files.closeNewest();
    assertEquals(0, descriptors(newest));
  }

  private static int descriptors(Path file) throws IOException {
    int count = 0;
    try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
      for (Path link : links.toList()) {
        try {
          count += Files.readSymbolicLink(link).equals(file) ? 1 : 0;
        } catch (NoSuchFileException _) {
          // Another thread has closed it.
        }
      }
    }
    return count;
  }

  @Test
  void namesStayText() throws IOException {
    log.record(
        ALICE,
        put()
            .name(new byte[] {'k', -1, '\n', '"', '*'})
            .name("größe")
            .name("x".repeat(9_999))
            .name(KeyRange.ofPrefix(Bytes.utf8("p/")))
            .name(new KeyRange(Bytes.utf8("a"), Bytes.utf8("c"))));

    assertEquals(
        List.of("k\\xff\\x0a\"\\x2a", "größe", "x".repeat(Name.BYTES_MAX) + "…", "p/*", "a→c"),
        names("k\\xff"));
    assertEquals(1, search("p/deep").lines().size());
    assertEquals(1, search("grö*").lines().size());
    assertEquals(1, search("x".repeat(Name.BYTES_MAX) + "…").lines().size());
    assertEquals(1, search("b").lines().size());
    assertEquals(0, search("c").lines().size());
  }

  @Test
  void aPrefixFindsTheKeysOfItsLocksAndSettings() throws IOException {
    for (String key : List.of("lock/team%2Fa/w/1", "config/team%2Fa", "lock/teams/w/1", "era")) {
      log.record(ALICE, put().name("dcore/" + key));
    }

    assertEquals(2, search("team/").lines().size());
  }

  @Test
  void aLargeTransactionHidesNoKeyFromASearch() throws IOException {
    AuditEntry entry = put();
    for (int i = 0; i < 1_000; i++) {
      entry.name((i < AuditEntry.NAMES_MAX ? "own/" : "other/") + i);
    }
    log.record(ALICE, entry);

    String line = search("other/999").lines().getFirst();
    assertTrue(line.contains("\"other/…\"],\"omitted\":968"), line);
  }

  @Test
  void aFloodOfRefusalsDisplacesNoChange() throws IOException {
    log.record(ALICE, put().name("kept"));
    for (int i = 0; i < 10_000; i++) {
      log.record(ALICE, put().failed(ErrorCode.PERMISSION_DENIED));
      if (i % 100 == 0) {
        log.flush();
      }
    }

    assertEquals(List.of("kept"), names("kept"));
    assertNotNull(search("kept").discardedUntil());
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(3, files.count());
    }
  }

  @Test
  void aStalledWriterDelaysNoCallAndCountsWhatItDrops() throws Exception {
    Thread caller =
        new Thread(
            () -> {
              for (int i = 0; i < 6_000; i++) {
                log.record(ALICE, put().failed(ErrorCode.UNAUTHENTICATED));
              }
              log.record(ALICE, put().name("kept"));
            });
    AuditLog stalled = log;
    synchronized (stalled) {
      caller.start();
      caller.join();
    }

    int queued = Math.ceilDiv(AuditLog.REFUSALS_BYTES_MAX, put().heapBytes());
    assertEquals(6_000 - queued, search("kept").dropped());
    assertEquals(List.of("kept"), names("kept"));
  }

  @Test
  void aFailedWriteIsReported() throws IOException {
    Path obstacle = Files.createDirectory(directory.resolve("audit.log"));
    log.record(ALICE, put().name("lost"));
    assertEquals(1, search("lost").dropped());

    Files.delete(obstacle);
    log.flush();
    assertTrue(Files.readString(obstacle).contains("\"dropped\":1}"));
  }

  @Test
  void aNoticeOutlastsAFailedWrite() throws IOException {
    Path obstacle = Files.createDirectory(directory.resolve("audit.log"));
    log.reportGap("the reason");
    assertTrue(search("any").gaps().toString().contains("the reason"));

    Files.delete(obstacle);
    log.flush();
    assertTrue(Files.readString(obstacle).contains("the reason"));
  }

  @Test
  void aLogThatCouldNotBeWrittenIsReportedAfterARestart() throws IOException {
    Continuity first = new Continuity(directory, log, Scheduler.SYSTEM);
    first.onStart();
    Files.createDirectory(directory.resolve("audit.log"));
    log.reportGap("never written");
    first.onStop();

    open();
    new Continuity(directory, log, Scheduler.SYSTEM).onStart();

    assertTrue(search("lost").gaps().toString().contains("could not write"));
  }

  @Test
  void aRevocationWhoseKeysAreUnknownMayHaveDeletedAnyKey() throws IOException {
    log.record(ALICE, put().revokes(null).name("7").failed(ErrorCode.INDETERMINATE));
    log.record(ALICE, put().revokes(null).name("8").failed(ErrorCode.NOT_FOUND));

    assertEquals(List.of("7", "…"), names("any"));
  }

  @Test
  void releasedLinesAreReadAndATornOneSpoilsNoOther() throws IOException {
    Files.writeString(
        directory.resolve("audit.log"),
        """
        {"at":"2026-01-01T12:00:00Z","holder":"bob","method":"POST","path":"/","status":403}
        {"at":"2026-01\
        """);
    log.record(ALICE, put().name("next"));

    assertEquals(List.of("next"), names("next"));
    assertEquals(1, search("next").dropped());
    var denied = new AuditApi.Filter("bob", null, "permission_denied", null, null, 10);
    assertEquals(1, log.search(denied).found(List.of()).lines().size());
  }
}
