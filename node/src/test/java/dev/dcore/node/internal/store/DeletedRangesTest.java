package dev.dcore.node.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedRangesTest {
  private static final long BYTES_MAX = 200;

  @TempDir private Path directory;

  @Test
  void deletionsAreFoundAfterARestartAndBehindATornLine() throws IOException {
    open().add(500, List.of(KvOp.only(bytes("a"))));
    Files.writeString(file(), "\n600 6", StandardOpenOption.APPEND);
    open().add(700, List.of(KeyRange.ofPrefix(bytes("b"))));

    assertEquals(List.of(700L, 500L, 0L, 0L), millis(open(), "b1", "a", "a1", "c"));
  }

  @Test
  void aFullFileCoversAllKeysInPlaceOfItsOlderHalf() throws IOException {
    DeletedRanges ranges = open();
    for (int i = 1; i <= 30; i++) {
      ranges.add(i, List.of(KvOp.only(bytes("k" + i))));
    }

    assertTrue(Files.size(file()) <= BYTES_MAX);
    for (int i = 1; i <= 30; i++) {
      assertTrue(millis(open(), "k" + i).getFirst() >= i, "k" + i);
    }
    assertTrue(millis(open(), "other").getFirst() < 30);
  }

  @Test
  void onlyTheStepsOfATransactionThatDeletedKeysCount() {
    KvOp.Delete found = KvOp.Delete.of(bytes("found"));
    List<KvOp> otherwise = List.of(KvOp.Delete.of(bytes("absent")), found);
    KvMutation txn = new KvMutation.Txn(List.of(), List.of(KvOp.Delete.of(bytes("x"))), otherwise);
    List<KvAnswer.OfOp> answers = List.of(new KvAnswer.Deleted(3, 0), new KvAnswer.Deleted(3, 1));

    assertEquals(
        List.of(found.range()), DeletedRanges.of(txn, new KvAnswer.Decided(3, false, answers)));
  }

  private DeletedRanges open() {
    return new DeletedRanges(directory, BYTES_MAX);
  }

  private Path file() {
    return directory.resolve("deleted-ranges");
  }

  private static List<Long> millis(DeletedRanges ranges, String... keys) throws IOException {
    return ranges.millis(Stream.of(keys).map(DeletedRangesTest::bytes).toList());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
