package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.etcd.LocalEtcd;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchEvent.EventType;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that an unmodified jetcd works with our store. The tests share one store but use separate
/// keys.
@Tag("real-time")
class JetcdTest {
  /// A TTL, in seconds, that outlasts the tests.
  private static final long LONG_TTL = 3_600;

  private static LocalEtcd local;
  private static Client client;
  private static KV kv;

  @BeforeAll
  static void start() throws Exception {
    local = LocalEtcd.start(1);
    client = Client.builder().endpoints(local.endpoint()).build();
    kv = client.getKVClient();
  }

  @AfterAll
  static void stop() {
    client.close();
    local.close();
  }

  @Test
  void keysAreWrittenListedAndDeleted() throws Exception {
    long first = put("kv/a", "1");
    put("kv/a", "2");
    put("kv/b", "3");

    GetResponse page =
        kv.get(bytes("kv/"), GetOption.builder().isPrefix(true).withLimit(1).build()).get();
    assertEquals(List.of("kv/a=2"), texts(page.getKvs()));
    assertEquals(2, page.getCount());
    assertTrue(page.isMore());
    GetOption past = GetOption.builder().withRevision(first).build();
    assertEquals(List.of("kv/a=1"), texts(kv.get(bytes("kv/a"), past).get().getKvs()));
    DeleteOption all = DeleteOption.builder().isPrefix(true).withPrevKV(true).build();
    assertEquals(
        List.of("kv/a=2", "kv/b=3"), texts(kv.delete(bytes("kv/"), all).get().getPrevKvs()));
  }

  @Test
  void ofTwoTransactionsOnOneRevisionOnlyTheFirstWrites() throws Exception {
    long revision = put("txn", "old");

    assertTrue(swap(revision, "first").isSucceeded());
    TxnResponse second = swap(revision, "second");

    assertFalse(second.isSucceeded());
    assertEquals(List.of("txn=first"), texts(second.getGetResponses().getFirst().getKvs()));
  }

  private static TxnResponse swap(long revision, String value) throws Exception {
    return kv.txn()
        .If(new Cmp(bytes("txn"), Cmp.Op.EQUAL, CmpTarget.modRevision(revision)))
        .Then(Op.put(bytes("txn"), bytes(value), PutOption.DEFAULT))
        .Else(Op.get(bytes("txn"), GetOption.DEFAULT))
        .commit()
        .get();
  }

  @Test
  void aWatchCatchesUpFollowsAndReportsProgress() throws Exception {
    put("watch", "1");
    long from = put("watch", "2");
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    WatchOption option = WatchOption.builder().withRevision(from).withPrevKV(true).build();

    try (Watch.Watcher watcher =
        client.getWatchClient().watch(bytes("watch"), option, responses::add)) {
      WatchEvent past = responses.take().getEvents().getFirst();
      assertEquals(
          List.of("watch=1", "watch=2"), texts(List.of(past.getPrevKV(), past.getKeyValue())));
      kv.delete(bytes("watch")).get();
      assertEquals(EventType.DELETE, responses.take().getEvents().getFirst().getEventType());

      long elsewhere = put("unwatched", "");
      watcher.requestProgress();
      WatchResponse progress = responses.take();
      assertTrue(progress.isProgressNotify());
      assertTrue(progress.getHeader().getRevision() >= elsewhere);
    }
  }

  @Test
  void aWatchFromBeforeACompactionFailsWithItsRevision() throws Exception {
    long gone = put("compacted", "1");
    long kept = put("compacted", "2");
    kv.compact(kept).get();
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    WatchOption option = WatchOption.builder().withRevision(gone).build();

    try (Watch.Watcher _ =
        client.getWatchClient().watch(bytes("compacted"), option, _ -> {}, failure::complete)) {
      assertEquals(
          kept, assertInstanceOf(CompactedException.class, failure.get()).getCompactedRevision());
    }
  }

  @Test
  void aLeaseIsRenewedAndListsItsKeys() throws Exception {
    long lease = grant(LONG_TTL);
    kv.put(bytes("lease"), bytes(""), PutOption.builder().withLeaseId(lease).build()).get();

    assertEquals(LONG_TTL, client.getLeaseClient().keepAliveOnce(lease).get().getTTL());
    LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
    assertEquals(
        List.of(bytes("lease")),
        client.getLeaseClient().timeToLive(lease, withKeys).get().getKeys());
  }

  @Test
  void theKeysOfALeaseExpireInOneRevision() throws Exception {
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    WatchOption deletes =
        WatchOption.builder()
            .isPrefix(true)
            .withNoPut(true)
            .withRevision(put("expiry", ""))
            .build();
    try (Watch.Watcher _ =
        client.getWatchClient().watch(bytes("expiry/"), deletes, responses::add)) {
      PutOption leased = PutOption.builder().withLeaseId(grant(3)).build();
      kv.txn()
          .Then(
              Op.put(bytes("expiry/a"), bytes(""), leased),
              Op.put(bytes("expiry/b"), bytes(""), leased))
          .commit()
          .get();

      List<KeyValue> deleted =
          responses.take().getEvents().stream().map(WatchEvent::getKeyValue).toList();
      assertEquals(List.of("expiry/a=", "expiry/b="), texts(deleted));
      assertEquals(deleted.getFirst().getModRevision(), deleted.getLast().getModRevision());
    }
  }

  @Test
  void aLockPassesOnWhenItIsReleasedOrItsLeaseEnds() throws Exception {
    ByteSequence first = lock(grant(LONG_TTL)).get().getKey();
    long lease = grant(LONG_TTL);
    CompletableFuture<LockResponse> second = lock(lease);
    awaitKeys("lock/", 2);
    CompletableFuture<LockResponse> third = lock(grant(LONG_TTL));
    awaitKeys("lock/", 3);
    assertFalse(second.isDone());

    client.getLockClient().unlock(first).get();
    assertEquals(bytes("lock/" + Long.toHexString(lease)), second.get().getKey());
    awaitKeys("lock/", 2);
    assertFalse(third.isDone());

    client.getLeaseClient().revoke(lease).get();
    assertEquals(1, kv.get(third.get().getKey()).get().getCount());
  }

  private static CompletableFuture<LockResponse> lock(long lease) {
    return client.getLockClient().lock(bytes("lock"), lease);
  }

  @Test
  void anElectionHasOneLeaderAtATime() throws Exception {
    Election election = client.getElectionClient();
    ByteSequence name = bytes("election");
    assertFails(NoLeaderException.class, election.leader(name));
    LeaderKey first = election.campaign(name, grant(LONG_TTL), bytes("first")).get().getLeader();
    BlockingQueue<String> observed = observe(name);
    assertEquals("first", observed.take());
    CompletableFuture<CampaignResponse> second =
        election.campaign(name, grant(LONG_TTL), bytes("second"));
    awaitKeys("election/", 2);

    election.proclaim(first, bytes("still first")).get();
    assertEquals("still first", observed.take());
    assertFalse(second.isDone());
    election.resign(first).get();

    assertEquals(second.get().getLeader().getKey(), election.leader(name).get().getKv().getKey());
    assertEquals("second", observed.take());
    assertFails(NotLeaderException.class, election.proclaim(first, bytes("too late")));
  }

  private static BlockingQueue<String> observe(ByteSequence name) {
    BlockingQueue<String> observed = new LinkedBlockingQueue<>();
    client
        .getElectionClient()
        .observe(
            name,
            new Election.Listener() {
              @Override
              public void onNext(LeaderResponse leader) {
                observed.add(leader.getKv().getValue().toString(UTF_8));
              }

              @Override
              public void onError(Throwable error) {
                observed.add(error.toString());
              }

              @Override
              public void onCompleted() {
                observed.add("the end of the stream");
              }
            });
    return observed;
  }

  private static void assertFails(Class<? extends Throwable> type, CompletableFuture<?> call) {
    assertInstanceOf(type, assertThrows(ExecutionException.class, call::get).getCause());
  }

  private static void awaitKeys(String prefix, int count) throws Exception {
    GetOption counted = GetOption.builder().isPrefix(true).withCountOnly(true).build();
    Dcore.await(
        count + " keys below " + prefix,
        PATIENCE,
        () -> kv.get(bytes(prefix), counted).get().getCount() == count);
  }

  private static long grant(long seconds) throws Exception {
    return client.getLeaseClient().grant(seconds).get().getID();
  }

  /// @return the revision
  private static long put(String key, String value) throws Exception {
    return kv.put(bytes(key), bytes(value)).get().getHeader().getRevision();
  }

  private static List<String> texts(List<KeyValue> items) {
    return items.stream()
        .map(item -> item.getKey().toString(UTF_8) + "=" + item.getValue().toString(UTF_8))
        .toList();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
