package dev.dcore.adapters.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.contracts.StoredFiles;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.testing.Needs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that RocksDB state written by a release opens intact and accepts writes.
@Needs("linux")
class ReleasedStateTest {
  private static final int POSITIONS = 59;

  @TempDir private Path directory;

  @Test
  void keysVersionsAndExpiriesAreReadable() throws Exception {
    Path home = StoredFiles.unpack(getClass(), "state", directory);
    try (OrderedBytes bytes = RocksBytes.open(home)) {
      StateStore store = new StateStore(bytes);
      assertEquals(POSITIONS, store.position());
      List<Entry> found = entries(store);
      assertEquals(10, found.size());
      for (Entry entry : found) {
        int key = Integer.parseInt(text(entry.key()));
        assertEquals("value " + (50 + key), text(entry.value()));
        assertEquals(50 + key, entry.position());
        assertEquals(10 + key, entry.createdPosition());
        assertEquals(5, entry.version());
        assertEquals(1_000_000L * (50 + key), entry.expiresAtNanos());
        Entry older = store.latest().get(entry.key(), 40 + key);
        assertEquals("value " + (40 + key), text(older.value()));
      }

      write(store, 61);

      assertEquals(6, store.latest().get(bytes("1")).version());
    }
  }

  /// To create the fixture, the release called this with positions 1 to 59, then `flush()`.
  static void write(StateStore store, int position) {
    byte[] key = bytes(String.valueOf(position % 10));
    Change change =
        position < 10
            ? new Change.Delete(key)
            : new Change.Put(key, bytes("value " + position), 1_000_000L * position);
    store.apply(new StateBatch(position, position, 0, List.of(change)));
  }

  private static List<Entry> entries(StateStore store) {
    return new ArrayList<>(store.latest().list(KeyRange.ALL, 100, OrderedView.Order.ASCENDING));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
