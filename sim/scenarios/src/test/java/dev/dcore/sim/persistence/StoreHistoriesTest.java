package dev.dcore.sim.persistence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.sim.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/// Histories that have exposed bugs in similar stores, run against a node's whole store. See
/// `LogHistoriesTest` for the log alone, and [KeyedLogHistoriesTest] for keyed logs.
final class StoreHistoriesTest {
  private static final GroupRequest CHECKPOINT = new GroupRequest.Checkpoint(1);
  private static final GroupRequest COMPACT =
      new GroupRequest.Checkpoint(CheckpointConfig.KEPT_MIN);

  private final EventQueue queue = new EventQueue();
  private final SimDisk disk = new SimDisk(queue, Choices.seeded(3, "disk"));

  /// A log that derived its next index from the surviving entries would reuse an index. The second
  /// restart would then assume that the checkpoint covers the write made between the restarts.
  @Test
  void compactCheckpointRestartWriteRestart() {
    StoredLife first = new StoredLife(queue, disk);
    write(first, 30);
    first.await(first.ask(COMPACT));
    first.await(first.ask(CHECKPOINT));
    long position = first.status().position();
    disk.losePower(PowerLoss.ofAllUnsynced());

    StoredLife second = new StoredLife(queue, disk);
    second.content();
    second.written(second.put("key3", "after the restart"));
    assertTrue(second.status().position() > position, "a position was given twice");
    disk.losePower(PowerLoss.ofAllUnsynced());

    assertEquals("after the restart", new StoredLife(queue, disk).content().get("key3"));
  }

  /// No other node has the log's entries, and the checkpoints do not cover them.
  @Test
  void aMissingLogStopsTheStoreAtEachStart() {
    StoredLife life = new StoredLife(queue, disk);
    write(life, 3);
    disk.losePower(PowerLoss.ofAllUnsynced());
    Map<String, byte[]> files = disk.image();
    files.keySet().removeIf(file -> file.startsWith("wal/"));
    disk.load(files);

    for (int start = 0; start < 2; start++) {
      StoredLife after = new StoredLife(queue, disk);
      GroupAnswer.Replied answer =
          assertInstanceOf(GroupAnswer.Replied.class, after.await(after.ask(CHECKPOINT)));
      String reason = assertInstanceOf(ClientReply.Rejected.class, answer.reply()).reason();
      assertTrue(reason.contains("restore a backup"), reason);
      disk.losePower(PowerLoss.ofAllUnsynced());
    }
  }

  @Test
  void aCompactionOfSeveralWritesToOneKey() {
    StoredLife life = new StoredLife(queue, disk);
    life.content();
    for (int i = 1; i <= 5; i++) {
      life.written(life.put("k", "value " + i));
    }
    life.await(life.ask(COMPACT));
    life.written(life.put("k", "value 6"));
    disk.losePower(PowerLoss.ofAllUnsynced());

    StoredLife after = new StoredLife(queue, disk);
    assertEquals("value 6", after.content().get("k"));
    KvAnswer.Stored seventh =
        assertInstanceOf(KvAnswer.Stored.class, after.written(after.put("k", "value 7")));
    assertEquals(7, seventh.version());
  }

  @Test
  void aCompactionWhileTheWriterAppends() {
    StoredLife life = new StoredLife(queue, disk);
    write(life, 40);
    StoredLife.Asked<GroupAnswer> compaction = life.ask(COMPACT);
    List<StoredLife.Asked<GroupAnswer>> during = new ArrayList<>();
    while (!compaction.answered()) {
      during.add(life.put("key" + during.size() % 50, "during " + during.size()));
      life.runNext();
    }
    during.forEach(life::written);
    assertTrue(during.size() > 5, "nothing was written while it compacted");
    SortedMap<String, String> before = life.content();
    disk.losePower(PowerLoss.ofAllUnsynced());

    assertEquals(before, new StoredLife(queue, disk).content());
  }

  /// The older checkpoint still contains the key, so the log must keep the deletion.
  @Test
  void aPartialCompactionOverATombstone() {
    StoredLife life = new StoredLife(queue, disk);
    write(life, 40);
    life.await(life.ask(COMPACT));
    life.written(life.delete("key7"));
    GroupAnswer.Checkpointed newest =
        assertInstanceOf(GroupAnswer.Checkpointed.class, life.await(life.ask(CHECKPOINT)));
    life.written(life.put("other", "so that the end of the prefix is durable"));
    disk.losePower(PowerLoss.ofAllUnsynced());
    disk.damage()
        .flip(String.format("checkpoint/%010d.data", newest.checkpoint().ordinal()), 40, 1);

    StoredLife after = new StoredLife(queue, disk);
    assertFalse(after.content().containsKey("key7"), "the key is back");
    assertEquals("so that the end of the prefix is durable", after.content().get("other"));
    assertEquals(1, after.status().notes().size());
  }

  /// No other node relies on this node's votes.
  @Test
  void aStoreOfOneNodeNeedsNoBallot() {
    StoredLife life = new StoredLife(queue, disk);
    write(life, 20);
    SortedMap<String, String> before = life.content();
    disk.losePower(PowerLoss.ofAllUnsynced());
    SortedMap<String, byte[]> missing = disk.image();
    missing.remove("ballot.0");
    missing.remove("ballot.1");
    disk.load(missing);

    StoredLife second = new StoredLife(queue, disk);
    assertEquals(before, second.content());
    second.written(second.put("more", "value"));
    disk.losePower(PowerLoss.ofAllUnsynced());
    disk.damage().flip("ballot.0", 30, 1);
    disk.damage().flip("ballot.1", 30, 1);

    assertEquals("value", new StoredLife(queue, disk).content().get("more"));
  }

  private static void write(StoredLife life, int count) {
    life.content();
    for (int i = 0; i < count; i++) {
      life.written(life.put("key" + i, "value " + i));
    }
  }
}
