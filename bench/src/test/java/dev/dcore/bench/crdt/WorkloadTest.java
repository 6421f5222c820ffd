package dev.dcore.bench.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.figures.Samples;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the benchmark detects members whose data differs.
@Tag("static")
class WorkloadTest {
  private static final int ENTRIES = 5 * Workload.BATCH;

  @Test
  void theOrderOfEntriesDoesNotChangeTheChecksum() throws Exception {
    NavigableMap<String, byte[]> entries = filled();

    assertEquals(checksum(entries), checksum(entries.descendingMap()));
  }

  @Test
  void swappedValuesChangeTheChecksum() throws Exception {
    NavigableMap<String, byte[]> entries = filled();
    Map<String, byte[]> swapped = new LinkedHashMap<>(entries);
    swapped.put(entries.firstKey(), entries.lastEntry().getValue());
    swapped.put(entries.lastKey(), entries.firstEntry().getValue());

    assertNotEquals(checksum(entries), checksum(swapped));
  }

  @Test
  void aMemberThatLacksAnEntryHasNoChecksum() {
    NavigableMap<String, byte[]> entries = filled();
    entries.pollLastEntry();

    IOException thrown = assertThrows(IOException.class, () -> checksum(entries));
    assertEquals("the map has 499 entries instead of 500", thrown.getMessage());
  }

  @Test
  void aClusterThatFailedAfterItsTurnsGivesNoRatio() {
    Samples ratio = Race.ratio(Samples.of(10).withErrors("no agreement"), Samples.of(2));

    assertTrue(ratio.isEmpty());
    assertEquals("no agreement", ratio.error());
  }

  private static NavigableMap<String, byte[]> filled() {
    NavigableMap<String, byte[]> entries = new TreeMap<>();
    new Workload(new InMemory(entries)).fill(0, ENTRIES);
    return entries;
  }

  private static String checksum(Map<String, byte[]> entries) throws Exception {
    return new Workload(new InMemory(entries)).checksum(ENTRIES);
  }

  /// A standalone member whose data the test can corrupt.
  private record InMemory(Map<String, byte[]> entries) implements Replica {
    @Override
    public void join(int port) {}

    @Override
    public int members() {
      return 1;
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value, boolean majority) {
      entries.put(key, value);
      return CompletableFuture.completedFuture(key);
    }

    @Override
    public void forEach(BiConsumer<String, byte[]> visitor) {
      entries.forEach(visitor);
    }

    @Override
    public long size() {
      return entries.size();
    }

    @Override
    public CompletableFuture<?> increment() {
      return CompletableFuture.failedFuture(new IOException("this member has no counter"));
    }

    @Override
    public long counter() {
      return 0;
    }
  }
}
