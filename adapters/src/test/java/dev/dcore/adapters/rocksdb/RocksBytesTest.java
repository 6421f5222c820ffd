package dev.dcore.adapters.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.persistence.StateBackend;
import dev.dcore.kernel.contracts.StateStoreContract;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

@Tag("slow")
@Needs("linux")
class RocksBytesTest extends StateStoreContract {
  @TempDir private Path directory;

  @Override
  protected OrderedBytes open() {
    try {
      return RocksBytes.open(directory.resolve("state"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void isFoundByItsName() throws IOException {
    assertInstanceOf(RocksBackend.class, StateBackend.named("rocksdb"));
    IOException none =
        assertThrows(IOException.class, () -> StateBackend.named("cuneiform").open(directory));
    assertTrue(none.getMessage().contains("rocksdb"), none::getMessage);
  }

  @Test
  void unflushedWritesAreLostOnReopening() throws IOException {
    bytes.write(one(1));
    bytes.flush();
    bytes.write(one(2));
    bytes.close();

    try (OrderedBytes again = RocksBytes.open(directory.resolve("state"))) {
      assertEquals(List.of("01=01"), dump(again));
    }
  }

  @Test
  void aDirectoryCannotBeOpenedTwice() {
    IOException refused =
        assertThrows(IOException.class, () -> RocksBytes.open(directory.resolve("state")));
    assertTrue(refused.getMessage().contains("RocksDB cannot open"), refused::getMessage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "MANIFEST-*"})
  void tablesOutliveTheLossOfTheFilesThatListThem(String lost) throws IOException {
    bytes.write(one(1));
    bytes.flush();
    bytes.close();
    Path state = directory.resolve("state");
    Path file;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(state, lost)) {
      file = files.iterator().next();
    }
    Path aside = Files.move(file, directory.resolve("aside"));

    assertThrows(StateFailed.class, () -> new RocksBackend().open(state));
    assertThrows(StateFailed.class, () -> new RocksBackend().open(state));

    Files.move(aside, file);
    try (OrderedBytes again = RocksBytes.open(state)) {
      assertEquals(List.of("01=01"), dump(again));
    }
  }

  /// On its own, RocksDB would assume a crash, open an earlier state and delete the newer table.
  @Test
  void tablesOutliveAManifestThatHasLostItsEnd() throws IOException {
    Path state = directory.resolve("state");
    for (int key = 1; key <= 2; key++) {
      bytes.write(one(key));
      bytes.flush();
    }
    bytes.close();
    Path manifest = state.resolve(Files.readString(state.resolve("CURRENT")).strip());
    byte[] whole = Files.readAllBytes(manifest);
    Files.write(manifest, Arrays.copyOf(whole, whole.length - 10));

    StateFailed damage = assertThrows(StateFailed.class, () -> new RocksBackend().open(state));

    assertTrue(damage.getMessage().contains(manifest.getFileName() + ", its"), damage::getMessage);
    Files.write(manifest, whole);
    try (OrderedBytes again = RocksBytes.open(state)) {
      assertEquals(List.of("01=01", "02=02"), dump(again));
    }
  }

  /// Without the congestion signal, a write would block on the disk forever.
  @Test
  void saysThatItIsCongestedBeforeAWriteBlocks() throws Exception {
    RocksDB db = ((RocksBytes) bytes).db();
    db.setOptions(MutableColumnFamilyOptions.builder().setWriteBufferSize(1 << 20).build());
    db.pauseBackgroundWork();
    ByteWrites large = new ByteWrites();
    large.put(new byte[1], new byte[64 << 10]);
    assertFalse(bytes.congested());

    while (!bytes.congested()) {
      bytes.write(large);
    }

    assertEquals(0, db.getLongProperty("rocksdb.is-write-stopped"));
    db.continueBackgroundWork();
    bytes.flush();
    assertFalse(bytes.congested());
  }

  @Test
  void callsAfterItsCloseFail() {
    bytes.close();

    assertThrows(StateFailed.class, () -> bytes.get(new byte[1]));
    assertThrows(StateFailed.class, () -> bytes.write(one(1)));
    assertThrows(StateFailed.class, bytes::snapshot);
    assertThrows(StateFailed.class, bytes::flush);
    assertThrows(StateFailed.class, bytes::clear);
  }

  @Test
  void aBatchThatDeletesMuchEndsTheHistoryAsInMemory() {
    MemoryBytes memory = new MemoryBytes();
    for (OrderedBytes backend : List.of(memory, bytes)) {
      StateStore store = StateStore.late(backend, 's');
      List<Change> puts = new ArrayList<>();
      List<Change> deletes = new ArrayList<>();
      for (byte key = 1; key <= 20; key++) {
        puts.add(new Change.Put(new byte[] {key}, new byte[1 << 20], StateStore.NEVER));
        deletes.add(new Change.Delete(new byte[] {key}));
      }
      var _ = store.apply(new StateBatch(1, 0, 0, puts));
      var _ = store.apply(new StateBatch(2, 0, 0, puts.subList(0, 3)));
      store.settle();
      var _ = store.apply(new StateBatch(3, 0, 0, deletes.subList(0, 2)));
      assertEquals(0, store.latest().horizon());

      var _ = store.apply(new StateBatch(4, 0, 0, deletes.subList(2, 20)));

      assertEquals(4, store.latest().horizon());
      for (byte key = 1; key <= 20; key++) {
        assertNull(store.latest().get(new byte[] {key}, 4), "key " + key);
      }
      assertEquals(1, store.latest().versions(new byte[] {20}, 10).size(), "its tombstone");
    }
    assertTrue(dump(memory).equals(dump(bytes)), "both backends hold the same");
  }

  /// The amount that a deletion reads determines how long it stalls the node's event loop.
  @Test
  void aHugeDeletionReadsNoMoreThanTheHistoryWouldKeep() {
    StateStore store = StateStore.late(bytes, 's');
    for (byte key = 1; key <= 48; key++) {
      Change put = new Change.Put(new byte[] {key}, new byte[1 << 20], StateStore.NEVER);
      var _ = store.apply(new StateBatch(key, 0, 0, List.of(put)));
    }
    RocksDB db = ((RocksBytes) bytes).db();
    db.setPerfLevel(PerfLevel.ENABLE_COUNT);
    PerfContext counts = db.getPerfContext();
    counts.reset();

    List<Change> deletes = new ArrayList<>();
    StateView view = store.latest();
    view.walk(
        KeyRange.ALL,
        Order.ASCENDING,
        9,
        each -> view.head(each.key(), 9) != null && deletes.add(new Change.Delete(each.key())));
    var _ = store.apply(new StateBatch(49, 0, 0, deletes));

    long read = counts.getReadBytes() + counts.getIterReadBytes();
    assertTrue(read > 16 << 20 && read < 18 << 20, read + " bytes");
    assertEquals(0, store.latest().keyAndValueBytes());
  }

  @Test
  void aLargeValueGoesWithItsKeyAfterARestart() throws Exception {
    byte[] large = new byte[10_000];
    Arrays.fill(large, (byte) 7);
    ByteWrites writes = new ByteWrites();
    writes.put(new byte[] {1}, large);
    writes.put(new byte[] {2}, large);
    bytes.write(writes);
    bytes.flush();
    bytes.close();

    try (RocksBytes again = RocksBytes.open(directory.resolve("state"));
        OrderedView before = again.snapshot()) {
      byte[] stub = again.db().get(new byte[] {1});
      writes.put(new byte[] {3}, stub);
      writes.remove(new byte[] {2});
      again.write(writes);
      again.write(one(1));

      assertArrayEquals(large, before.get(new byte[] {2}));
      assertArrayEquals(stub, again.get(new byte[] {3}), "a value that looks like a stub");
      for (byte key = 1; key <= 2; key++) {
        assertNull(again.db().get(Bytes.joined(SplitValues.BODIES, new byte[] {key})));
      }
    }
  }

  @Test
  void aReleaseThatDoesNotKnowSplitValuesCannotOpenTheState() {
    bytes.close();

    String path = directory.resolve("state").toString();
    RocksDBException refused = assertThrows(RocksDBException.class, () -> RocksDB.open(path));

    assertTrue(refused.getMessage().contains("format-2"), refused::getMessage);
  }

  private static ByteWrites one(int key) {
    ByteWrites writes = new ByteWrites();
    writes.put(new byte[] {(byte) key}, new byte[] {(byte) key});
    return writes;
  }
}
