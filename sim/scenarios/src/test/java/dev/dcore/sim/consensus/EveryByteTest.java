package dev.dcore.sim.consensus;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.Sample;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Corrupts a single byte in one of three replicas, at each offset that holds data. The store must
/// stay available, and the replica must soon recover all data. `check` tries a fixed sample of each
/// file's offsets, and `soak` tries them all.
@Tag("soak")
final class EveryByteTest {
  /// A prime, so that the sampled offsets hit different fields of the records.
  private static final int PARTS = 53;

  private static final int KEYS = 40;

  private static final LogConfig LOG =
      new LogConfig("wal", 8 << 10, 1 << 10, 1 << 10, SyncPolicy.EVERY_APPEND);

  private record Place(String file, int offset) {}

  @Test
  void damagedReplicaRecovers() {
    SimulatedGroup group = group();
    group.startAll();
    group.runFor(5);
    for (int i = 0; i < KEYS; i++) {
      group.put(group.node(1), "key" + i, value(i));
    }
    group.runFor(1);
    List<Map<String, byte[]>> images = new ArrayList<>();
    for (SimProcess each : group.voters()) {
      each.losePower();
      images.add(each.disk().image());
    }
    List<Place> places = places(images.getFirst());
    System.out.println(
        "damaged, one at a time: "
            + places.stream().collect(groupingBy(Place::file, TreeMap::new, counting())));

    ParallelSeeds.check(
        ParallelSeeds.range(0, places.size()),
        i ->
            "./dcore test -pl sim/scenarios -Dtest=EveryByteTest -Ddcore.soak="
                + Soak.ON
                + " # "
                + places.get((int) i),
        i -> check(images, places.get((int) i)));
  }

  private static SimulatedGroup group() {
    return new SimulatedGroup(
        1,
        3,
        3,
        _ -> new KvMachine(StoreLimits.DEFAULT),
        voters -> GroupConfig.of(voters).withLog(LOG).withCheckpointBytes(2 << 10));
  }

  private static String value(int key) {
    return "value ".repeat(key % 4) + key;
  }

  private static List<Place> places(Map<String, byte[]> image) {
    List<Place> places = new ArrayList<>();
    new TreeMap<>(image)
        .forEach(
            (file, bytes) -> {
              int end = bytes.length;
              while (end > 0 && bytes[end - 1] == 0) {
                end--;
              }
              for (int i : Sample.indexes(end, PARTS)) {
                places.add(new Place(file, i));
              }
            });
    return places;
  }

  private static void check(List<Map<String, byte[]>> images, Place place) {
    SimulatedGroup group = group();
    List<SimProcess> voters = group.voters();
    for (int i = 0; i < voters.size(); i++) {
      voters.get(i).disk().load(images.get(i));
    }
    SimProcess damaged = voters.getFirst();
    damaged.disk().damage().flip(place.file(), place.offset(), 0x10);
    group.startAll();
    group.runFor(5);
    group.put(voters.getLast(), "after", place.toString());
    group.runFor(1);

    GroupAnswer.Status status = group.status(damaged);
    assertEquals("", status.stopped(), place::toString);
    assertFalse(status.notes().contains("does not vote"), () -> place + ": " + status.notes());
    assertEquals(place.toString(), group.get(damaged, "after", ReadLevel.LOCAL));
    for (int i = 0; i < KEYS; i++) {
      assertEquals(value(i), group.get(damaged, "key" + i, ReadLevel.LOCAL));
    }
  }
}
