package dev.dcore.adapters.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.adapters.coordinators.Connection;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.testing.Needs;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests the cases in which [Guarantees.Watches#LATEST_CHANGE] does not deliver every change. A
/// watcher reads each changed key, and the tests trigger each case by delaying that read.
@Tag("real-time")
@Needs("zookeeper")
@ExtendWith(SharedServers.Resolver.class)
class ZooKeeperWatchesIT {
  private Wire wire;
  private Connection watcher;
  private Connection writer;
  private KvStore.Notices notices;

  @BeforeEach
  void watch(SharedServers servers) throws Exception {
    String prefix = UUID.randomUUID() + "/";
    wire = servers.wire();
    watcher = new Connection(wire.connect("watches"), prefix);
    writer = new Connection(servers.connect("watches"), prefix);
    writer.put("a", "1");
    writer.put("last", "0");
    notices = watcher.watch(watcher.range(""), 0);
  }

  @AfterEach
  void close() throws Exception {
    watcher.store().close();
    writer.store().close();
    wire.close();
  }

  @Test
  void successiveChangesAreCoalescedIntoTheLast() throws Exception {
    Wire.Hold read = wire.holdRead();
    writer.put("a", "2");
    read.awaitRequest();
    writer.delete("a");
    long changed = writer.put("a", "3").revision();
    read.release();

    assertHeard(List.of("a=3"), List.of(changed));
  }

  @Test
  void aDeletionAfterAnUnseenRecreationIsReported() throws Exception {
    long first = writer.delete("a").revision();
    assertHeard(List.of("a is gone"), List.of(first));

    Wire.Hold read = wire.holdRead();
    writer.put("a", "2");
    read.awaitRequest();
    long second = writer.delete("a").revision();
    read.release();

    assertHeard(List.of("a is gone"), List.of(second));
  }

  /// A missing key has the revision at which its directory last gained or lost a key.
  @Test
  void aDeletionIsReportedOnceIfItsDirectoryChangesBetweenReads() throws Exception {
    Wire.Hold forThePut = wire.holdRead();
    writer.put("a", "2");
    forThePut.awaitRequest();
    writer.delete("a");
    Wire.Hold forTheDeletion = wire.holdRead();
    forThePut.release();
    forTheDeletion.awaitRequest();
    long created = writer.put("b", "1").revision();
    forTheDeletion.release();

    assertHeard(List.of("a is gone", "b=1"), List.of(created));
  }

  /// Writes a marker key, and checks all events that the watcher receives before the marker.
  private void assertHeard(List<String> changes, List<Long> revisions) throws Exception {
    List<WatchNotice> all = Connection.notices(notices, writer.put("last", "1").revision());
    List<WatchNotice> before = all.subList(0, all.size() - 1);

    assertEquals(List.of("last=1"), watcher.changes(List.of(all.getLast())));
    assertEquals(changes, watcher.changes(before));
    assertEquals(revisions, before.stream().map(WatchNotice::revision).toList());
  }
}
