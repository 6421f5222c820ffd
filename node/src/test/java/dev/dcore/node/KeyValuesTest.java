package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests key-value operations that take several commands, on a single-node group.
@Tag("real-time")
class KeyValuesTest {
  private static final int KEYS = 2 * KvMutation.PART_KEYS + 100;
  private static final int STEPS = 100;

  @Test
  void manyKeysAreDeletedByPrefixAndByLease(@TempDir Path directory) throws Exception {
    try (Node node = Node.builder().name("n1").dataDirectory(directory).voters().start()) {
      KeyValues keys = node.awaitUp(PATIENCE).keyValues().bytes();
      long lease = keys.grantLease(Duration.ofMinutes(1)).join().lease();
      fill(keys, "a", 0);
      fill(keys, "b", lease);

      assertEquals(700, keys.deleteAll(bytes("a"), 700).join().keys());
      assertEquals(KEYS - 700, keys.deleteAll(bytes("a"), Integer.MAX_VALUE).join().keys());
      assertEquals(KEYS, keys.count());
      long before = keys.put(bytes("b0"), bytes("v"), lease).join().revision();
      assertEquals(new KvAnswer.Revoked(before + 1, KEYS), keys.revokeLease(lease).join());
      assertEquals(0, keys.count());
      assertEquals(
          List.of(),
          ((KvAnswer.Leases)
                  keys.store().ask(new KvQuery.Leases(0, 9), ReadLevel.LINEARIZABLE).join())
              .leases());
      assertEquals(List.of(), keys.list(bytes(""), null, 9, ReadLevel.LOCAL).join().items());
    }
  }

  @Test
  void aStandaloneStoreNeverStandsInForACoordinator(@TempDir Path directory) throws Exception {
    Coordinator<LinearizableStore> servers =
        new Coordinator<>(
            "servers",
            "",
            LinearizableStore.class,
            node -> {
              assertThrows(IllegalStateException.class, node::keyValues);
              return new LinearizableStore(new MemoryStore(), node.name());
            });

    try (Node node =
        Node.builder().name("n1").dataDirectory(directory).coordinator(servers).start()) {
      node.keyValues().put("k", "v");

      assertEquals(Optional.empty(), node.replica());
    }
  }

  private static String back(KeyValues keys, byte[] before) {
    return keys.listBack(bytes("b"), before, 2, ReadLevel.LOCAL).join().items().stream()
        .map(item -> new String(item.key(), StandardCharsets.UTF_8))
        .toList()
        .toString();
  }

  @Test
  void keysAreReadBackwardsPageByPage(@TempDir Path directory) throws Exception {
    try (Node node = Node.builder().name("n1").dataDirectory(directory).voters().start()) {
      KeyValues keys = node.awaitUp(PATIENCE).keyValues().bytes();
      for (String each : List.of("a", "b1", "b2", "b3", "c")) {
        var _ = keys.put(bytes(each), bytes("v")).join();
      }
      assertEquals("[b3, b2]", back(keys, null));
      assertEquals("[b1]", back(keys, bytes("b2")));
      assertEquals("[]", back(keys, bytes("b1")));
    }
  }

  @Test
  void aWriteInFlightAtShutdownIsIndeterminate(@TempDir Path directory) throws Exception {
    String away = "0".repeat(31) + "7";
    Node node = Node.builder().name("n1").dataDirectory(directory).voters(away).start();
    CompletableFuture<?> put = node.keyValues().bytes().put(bytes("key"), bytes("value"));

    node.halt();

    ExecutionException e =
        assertThrows(ExecutionException.class, () -> put.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
    GroupFailed failed = assertInstanceOf(GroupFailed.class, e.getCause());
    assertTrue(failed.indeterminate(), failed.getMessage());
  }

  private static void fill(KeyValues keys, String prefix, long lease) {
    for (int i = 0; i < KEYS; i += STEPS) {
      List<KvOp> puts = new ArrayList<>();
      for (int k = i; k < i + STEPS; k++) {
        puts.add(new KvOp.Put(bytes(prefix + k), bytes("v"), lease));
      }
      var _ = keys.transact(new KvMutation.Txn(List.of(), puts, List.of())).join();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
