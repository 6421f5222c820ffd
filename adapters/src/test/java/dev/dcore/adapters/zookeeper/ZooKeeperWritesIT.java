package dev.dcore.adapters.zookeeper;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.testing.Needs;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests writes whose messages are delayed or lost.
@Tag("real-time")
@Needs("zookeeper")
@ExtendWith(SharedServers.Resolver.class)
class ZooKeeperWritesIT {
  private static final long LONG_NANOS = 12_000_000_000L;

  private Wire wire;
  private KvStore far;
  private KvStore near;
  private byte[] key;

  @BeforeEach
  void connect(SharedServers servers) throws Exception {
    wire = servers.wire();
    far = wire.connect("writes");
    near = servers.connect("writes");
    key = utf8("key" + System.nanoTime());
  }

  @AfterEach
  void close() throws Exception {
    far.close();
    near.close();
    wire.close();
  }

  @Test
  void aComparisonFailsWhenTheKeyWasDeletedAndCreatedAgainMeanwhile() throws Exception {
    put("old");
    Wire.Hold hold = wire.hold();
    var swap = far.execute(KvMutation.Txn.compareAndSet(key, utf8("old"), utf8("far")));
    hold.awaitRequest();
    execute(KvOp.Delete.of(key));
    put("near");
    hold.release();

    assertFalse(((KvAnswer.Decided) get(swap)).succeeded());
    assertEquals("near", text(item().value()));
  }

  @Test
  void aComparisonFailsWhenAMissingKeyWasCreatedMeanwhile() throws Exception {
    byte[] other = utf8("other" + System.nanoTime());
    Wire.Hold hold = wire.hold();
    var create =
        far.execute(
            new KvMutation.Txn(
                List.of(KvCompare.absent(key)),
                List.of(new KvOp.Put(other, utf8("far"))),
                List.of()));
    hold.awaitRequest();
    put("near");
    hold.release();

    assertFalse(((KvAnswer.Decided) get(create)).succeeded());
  }

  @Test
  void aDeletedRangeHasNoKeyThatWasCreatedMeanwhile() throws Exception {
    put("1");
    Wire.Hold hold = wire.hold();
    var delete = far.execute(new KvOp.Delete(KeyRange.ofPrefix(key)));
    hold.awaitRequest();
    execute(new KvOp.Put(utf8(text(key) + "/later"), utf8("2")));
    hold.release();

    assertEquals(2, ((KvAnswer.Deleted) get(delete)).keys());
  }

  @Test
  void aWriteWhoseAnswerIsLostIsNotRepeated() throws Exception {
    put("1");
    wire.loseNextAnswer();
    var lost = far.execute(new KvOp.Put(key, utf8("2")));

    Throwable failure = assertThrows(ExecutionException.class, () -> get(lost)).getCause();
    assertTrue(assertInstanceOf(KvStoreFailed.class, failure).indeterminate());
    assertEquals(2, item().version());
  }

  @Test
  void directoryCreationsArePipelined() throws Exception {
    key = utf8(text(key) + "/".repeat(Transaction.SLASHES_MAX));
    wire.holdAnswersFor(Transaction.SLASHES_MAX);

    assertInstanceOf(KvAnswer.Stored.class, get(far.execute(new KvOp.Put(key, utf8("deep")))));
    assertEquals("deep", text(item().value()));
  }

  @Test
  void aKeyWithTooManySlashesIsRefused() {
    var put = near.execute(new KvOp.Put(utf8("/".repeat(Transaction.SLASHES_MAX + 1)), key));

    Throwable failure = assertThrows(ExecutionException.class, () -> get(put)).getCause();
    assertFalse(assertInstanceOf(KvStoreFailed.class, failure).indeterminate());
    assertEquals("the key has 65 slashes; with ZooKeeper the limit is 64", failure.getMessage());
  }

  @Test
  void aLongQueueIsSearchedWithFewMessages() throws Exception {
    // Together, the key names exceed the ZooKeeper client's default response size limit.
    String queue = text(key) + "/" + "a".repeat(900);
    long revision = 0;
    for (int i = 0; i < 10; i++) {
      List<KvOp> steps = new ArrayList<>();
      for (int j = 0; j < 120; j++) {
        steps.add(new KvOp.Put(utf8(queue + (1_000 * i + j)), utf8("")));
      }
      revision =
          ((KvAnswer.Decided) get(near.execute(new KvMutation.Txn(List.of(), steps, List.of()))))
              .revision();
    }
    KvQuery last = new KvQuery.Predecessor(KeyRange.ofPrefix(key), revision + 1);
    KvAnswer _ = get(far.ask(last, ReadLevel.LINEARIZABLE));
    execute(KvOp.Delete.of(utf8(queue + 9_000)));
    execute(new KvOp.Put(utf8(queue), utf8("")));
    int before = wire.requests.get();

    KvAnswer.Found found = (KvAnswer.Found) get(far.ask(last, ReadLevel.LINEARIZABLE));
    assertEquals(revision, found.items().getFirst().createRevision());
    int messages = wire.requests.get() - before;
    assertTrue(messages < 30, messages + " messages");
  }

  @Test
  void aPrefixOfManySlashesIsListedAndBreaksNoConnection() throws Exception {
    KvQuery scan = new KvQuery.Scan(KeyRange.ofPrefix(utf8("/".repeat(1_024))), 10, false, 0);

    var found = (KvAnswer.Found) get(near.ask(scan, ReadLevel.LINEARIZABLE));
    assertEquals(List.of(), found.items());
  }

  @Test
  void aRepeatedPutWithATtlEndsThePreviousLease() throws Exception {
    execute(new KvMutation.PutForTime(key, utf8("old"), 100 * LONG_NANOS));
    long old = item().lease();
    execute(new KvMutation.PutForTime(key, utf8("new"), 100 * LONG_NANOS));

    assertInstanceOf(KvAnswer.Failed.class, get(near.keepAlive(old)));
    assertEquals("new", text(item().value()));
  }

  @Test
  void aServerFindsADirectoryOfAnyName(@TempDir Path directory) throws Exception {
    Path odd = directory.resolve("a\\tb");
    new ZooKeeperServer(1, odd).configure();

    Properties read = new Properties();
    read.load(new ByteArrayInputStream(Files.readAllBytes(odd.resolve("zoo.cfg"))));
    assertEquals(odd.toString(), read.getProperty("dataDir"));
  }

  private void put(String value) throws Exception {
    execute(new KvOp.Put(key, utf8(value)));
  }

  private void execute(KvMutation command) throws Exception {
    KvAnswer answer = get(near.execute(command));
    assertFalse(answer instanceof KvAnswer.Failed, answer.toString());
  }

  private KvItem item() throws Exception {
    var found = get(near.ask(new KvQuery.Get(key, 0), ReadLevel.LINEARIZABLE));
    return ((KvAnswer.Found) found).items().getFirst();
  }

  private static <T> T get(CompletableFuture<T> answer) throws Exception {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
