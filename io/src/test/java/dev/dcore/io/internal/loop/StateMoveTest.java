package dev.dcore.io.internal.loop;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.storage.JournalRule;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateMoveTest {
  @Test
  void aHistoryThatDoesNotFitIntoMemoryStaysOnTheDisk() throws IOException {
    StateStore store = new StateStore(new MemoryBytes());
    byte[] key = {1};
    Change put = new Change.Put(key, new byte[1 << 20], StateStore.NEVER);
    for (int position = 1; position <= 45; position++) {
      StateBatch batch = new StateBatch(position, 0, 0, List.of(put));
      var _ = store.apply(batch, new JournalRule(key, 0, Long.MAX_VALUE, 0));
    }

    StateMove.requireRoom(store.latest(), "rocksdb", 200L << 20);
    IOException refused =
        assertThrows(
            IOException.class, () -> StateMove.requireRoom(store.latest(), "rocksdb", 64L << 20));

    assertTrue(refused.getMessage().contains("--history-size"), refused.getMessage());
  }
}
