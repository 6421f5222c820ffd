package dev.dcore.kernel.internal.migration;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.wire.Golden;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class StandaloneStoreFormat1Test {
  private static final byte[] KEY = Bytes.utf8("k");

  /// The time to live in the golden put.
  private static final long TTL_NANOS = 7;

  private final MemoryBytes bytes = new MemoryBytes();
  private final StandaloneStoreFormat1 store = new StandaloneStoreFormat1(bytes, 0);
  private long index;

  @Test
  void putsAndDeletesAreApplied() throws IOException {
    replay("kv-put", 0);
    replay("kv-put", 0);
    assertArrayEquals(Bytes.utf8("value"), state().get(KEY).value());
    assertEquals(2, state().get(KEY).version());

    replay("kv-delete", 0);
    replay("kv-delete", 0);
    assertNull(state().get(KEY));
    assertNull(store.failure(index));
  }

  @Test
  void aTimeToLiveCountsFromTheEntrysTime() throws IOException {
    replay("kv-put", 1_000);
    assertEquals(1_000 + TTL_NANOS, state().nextExpiryNanos());
    replay("kv-tick", 999 + TTL_NANOS);
    assertNotNull(state().get(KEY));
    replay("kv-tick", 1_000 + TTL_NANOS);
    assertNull(state().get(KEY));
  }

  @Test
  void anOverflowingTimeToLiveNeverExpires() throws IOException {
    replay("kv-put", Long.MAX_VALUE - 2);
    assertNotNull(state().get(KEY));
    assertEquals(StateStore.NEVER, state().nextExpiryNanos());
  }

  @Test
  void anEntryOfAnUnknownVersionOrTypeEndsTheReplay() throws IOException {
    for (int headerByte = 0; headerByte < 2; headerByte++) {
      byte[] unknown = Golden.read("kv-put");
      unknown[headerByte] = 77;
      StandaloneStoreFormat1 stopped = new StandaloneStoreFormat1(bytes, 0);
      stopped.replay(record(1, unknown));
      stopped.replay(record(2, Golden.read("kv-put")));
      assertNotNull(stopped.failure(2));
      assertEquals(0, state().position());
    }
  }

  @Test
  void theReplayContinuesAfterTheCheckpoint() throws IOException {
    replay("kv-put", 258);
    replay("kv-put", 258);

    // After a restore, the log began again at index 1.
    StandaloneStoreFormat1 reopened = new StandaloneStoreFormat1(bytes, 1);
    reopened.replay(record(1, Golden.read("kv-delete")));
    reopened.replay(record(2, Golden.read("kv-put")));
    assertEquals(3, state().position());
    assertEquals(3, state().get(KEY).version());
  }

  @Test
  void missingEntriesAreReported() throws IOException {
    store.replay(record(2, Golden.read("kv-put")));
    assertNotNull(store.failure(2));
    assertNotNull(new StandaloneStoreFormat1(bytes, 5).failure(4));
  }

  @Test
  void arbitraryBytesAreAppliedOrRejected() throws IOException {
    Choice draw = Choices.seeded(1, "entries").choice("byte");
    byte[] whole = Golden.read("kv-put");
    int applied = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] entry = Arrays.copyOf(whole, draw.below(whole.length + 5));
      for (int flips = draw.below(3); flips > 0 && entry.length > 0; flips--) {
        entry[draw.below(entry.length)] = (byte) draw.below(256);
      }
      StandaloneStoreFormat1 empty = new StandaloneStoreFormat1(new MemoryBytes(), 0);
      empty.replay(record(1, entry));
      applied += empty.failure(1) == null ? 1 : 0;
    }
    assertTrue(applied > 100, "some are");
  }

  private void replay(String golden, long nowNanos) throws IOException {
    byte[] entry = Golden.read(golden);
    Bytes.putLong(entry, 2, nowNanos);
    store.replay(record(++index, entry));
  }

  private static LogRecord record(long index, byte[] entry) {
    return new LogRecord(index, StandaloneStoreFormat1.STREAM, index, false, entry);
  }

  private StateView state() {
    return new StateStore(bytes).latest();
  }
}
