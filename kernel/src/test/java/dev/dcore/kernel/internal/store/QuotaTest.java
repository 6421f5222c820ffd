package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.internal.store.QuotaHistory.keys;
import static dev.dcore.kernel.internal.store.QuotaHistory.queue;
import static dev.dcore.kernel.internal.store.QuotaHistory.quota;
import static dev.dcore.kernel.internal.store.QuotaHistory.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.node.KeyEdits;
import dev.dcore.kernel.internal.store.QuotaMachine.SetLimit;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.access.Scope;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.LeaseUsage;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.testing.Soak;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuotaTest {
  private final QuotaHistory store = new QuotaHistory();

  @Test
  void usageEqualsARecountAndNeverGrowsBeyondTheQuota() {
    for (int seed = 1; seed <= Soak.size("dcore.quota.runs", 3, 100); seed++) {
      assertEquals(List.of(), QuotaHistory.violations(seed), "seed " + seed);
    }
  }

  @Test
  void aPrefixAboveItsQuotaCanStillBeDrained() {
    passes(put("a/key", 100));
    long job = passes(queue(new QueueCommand.Put("a/q", "id", new byte[9], 0, 3)));
    passes(topic(new TopicCommand.Publish("a/t", 0, List.of(new byte[9]))));
    long reader = passes(topic(new TopicCommand.Follow("a/t", "s", 0, 0, 1_000)));
    passes(quota(new SetLimit("a/", 0)));

    assertInstanceOf(Applied.Rejected.class, store.execute(put("a/key", 101)));
    passes(put("a/key", 100));
    passes(put("a/key", 99));
    passes(put("b/key", 1_000));
    passes(topic(new TopicCommand.Follow("a/t", "s", reader, 2, 1L << 50)));
    long taken = passes(queue(new QueueCommand.Take("a/q", 1, 1L << 50)));
    passes(queue(new QueueCommand.Ack("a/q", job, taken)));
    passes(topic(new TopicCommand.Delete("a/t", "")));
    passes(keys(new KvOp.Delete(KvOp.only(utf8("a/key")))));
    assertEquals(0, store.quotas().getFirst().usedBytes());
  }

  @Test
  void servicesAndStateMachinesCountByTheirNames() {
    passes(quota(new SetLimit("edits/", 5_000)));
    passes(put("dcore/service/edits/health/1", 10));
    byte[] edit = KeyEdits.command(List.of(new Edit(utf8("k"), new byte[1_000])));
    assertInstanceOf(Applied.Rejected.class, store.execute(NamedMachines.request("edits", edit)));

    passes(quota(new SetLimit("edits/", 0)));
    passes(put("dcore/service/edits/health/1", 1_000));
  }

  @Test
  void aFullQuotaRefusesANewResourceButLetsOneMove() {
    passes(quota(new SetLimit("a/", 5_000)));
    passes(put("dcore/resource/at/a/1", 10));
    refused(put("dcore/resource/at/a/2", 10));
    refused(put("dcore/resource/type/a/t", 10));

    passes(quota(new SetLimit("a/", 0)));
    passes(put("dcore/resource/at/a/1", 100));
  }

  @Test
  void aHolderCannotFillTheStoreWithLeasesOrGuardKeys() {
    long own = Rights.firstLeaseOf("a");
    String guard = "dcore/guard/" + Long.toHexString(own);
    passes(put(guard, (int) LeaseAllowance.BYTES_MAX - 3 * LeaseAllowance.LEASE_BYTES));
    passes(grant(own + 1));
    passes(quota(new SetLimit("a/", 1_000)));
    passes(grant(own + 2));
    refused(grant(own + 3));
    refused(put(guard + "x", 0));
    passes(grant(Rights.firstLeaseOf("b")));
    passes(grant(0));

    // The key pays for its lease. Deleting it succeeds even if the lease allowance then overflows.
    passes(keys(new KvOp.Put(utf8("a/key"), new byte[0], own + 2)));
    passes(grant(own + 3));
    passes(keys(new KvOp.Delete(KvOp.only(utf8("a/key")))));
    store.restart();
    passes(keys(new KvMutation.RevokeLease(own + 1)));
    refused(grant(own + 4));
    passes(keys(new KvMutation.RevokeLease(own + 2)));
    passes(grant(own + 4));
  }

  @Test
  void clientsOfEtcdCannotFillTheStoreWithLeases() {
    byte[] grant = EtcdMessages.COMMANDS.encode(new EtcdRequest.LeaseGrant(0, 60));
    passes(quota(new SetLimit("a/", 1)));
    for (long i = 0; i < LeaseAllowance.BYTES_MAX / LeaseAllowance.LEASE_BYTES; i++) {
      passes(grant);
    }
    refused(grant);
    passes(grant(Rights.firstLeaseOf("a")));
  }

  @Test
  void eachUserOfEtcdHasItsOwnAllowanceOnceAllReplicasKnowOwners() throws Exception {
    passes(quota(new SetLimit("a/", 1_000)));
    passes(etcd(new EtcdRequest.LeaseGrant(1, 60, "leaky")));
    upgrade();
    long leases = LeaseAllowance.BYTES_MAX / LeaseAllowance.LEASE_BYTES;
    for (long i = 0; i < leases; i++) {
      passes(etcd(new EtcdRequest.LeaseGrant(2 + i, 60, "leaky")));
    }
    passes(etcd(new EtcdRequest.Put(utf8("a/key"), new byte[0], 2, false, false, false)));
    passes(keys(KvOp.Delete.of(utf8("a/key"))));
    store.restart();

    refused(etcd(new EtcdRequest.LeaseGrant(0, 60, "leaky")));
    passes(etcd(new EtcdRequest.LeaseGrant(0, 60, "shop")));
    byte[] usage = store.state.query(NamedMachines.request(QuotaMachine.NAME, LeaseUsage.query()));
    assertEquals(
        List.of(
            new LeaseUsage.Owner(true, "leaky", leases * LeaseAllowance.LEASE_BYTES),
            new LeaseUsage.Owner(true, "(unnamed)", LeaseAllowance.LEASE_BYTES),
            new LeaseUsage.Owner(true, "shop", LeaseAllowance.LEASE_BYTES)),
        LeaseUsage.CODEC.decode(usage).owners());
  }

  @Test
  void aFullAllowanceLetsAHolderReleaseItsLock() {
    long own = Rights.firstLeaseOf("a");
    String guard = "dcore/guard/" + Long.toHexString(own);
    passes(grant(own));
    passes(put(guard + "x", (int) LeaseAllowance.BYTES_MAX));
    passes(quota(new SetLimit("a/", 0)));
    byte[] release = keys(new KvOp.Put(utf8(guard), new byte[0], own));
    refused(release);

    upgrade();
    passes(release);
    refused(keys(new KvOp.Put(utf8(guard), new byte[1], own)));
    refused(keys(new KvOp.Put(utf8(guard + "y"), new byte[0], own)));
  }

  @Test
  void theKeysOfGossipedSettingsCountFromTheUpgradeOn() {
    passes(quota(new SetLimit("a/", 100)));
    passes(put("dcore/setting/a%2F1", 1_000));
    assertEquals(0, store.quotas().getFirst().usedBytes());

    upgrade();
    upgrade();
    assertEquals(1_147, store.quotas().getFirst().usedBytes());
    refused(put("dcore/setting/a%2F2", 1));
    passes(keys(KvOp.Delete.of(utf8("dcore/setting/a%2F1"))));
    assertEquals(0, store.quotas().getFirst().usedBytes());
  }

  @Test
  void everyKeyThatARightAllowsCountsOnceForItsQuota() {
    upgrade();
    List<String> prefixes = List.of("A/", "a/", "s", "scheduled/a/", "v");
    prefixes.forEach(prefix -> passes(quota(new SetLimit(prefix, 1 << 20))));
    for (String prefix : prefixes) {
      Scope scope = new Scope(null, prefix);
      Rights rights =
          new Rights.Builder().names(Action.READ, scope).names(Action.WRITE, scope).build();
      List<byte[]> starts = new ArrayList<>(List.of(utf8("dcore/lock/vertx:v")));
      rights.readable(Kind.KEYS, KeyRange.ALL).forEach(range -> starts.add(range.from()));
      starts.removeIf(key -> !rights.allows(Action.WRITE, key));
      assertTrue(starts.size() > 10, prefix);
      for (byte[] key : starts) {
        passes(keys(new KvOp.Put(key, new byte[5_000])));
        assertEquals(
            5_128 + key.length,
            store.quotas().getFirst().usedBytes(),
            new String(key, StandardCharsets.UTF_8));
        passes(keys(KvOp.Delete.of(key)));
      }
      passes(quota(new QuotaMachine.Remove(prefix)));
    }
  }

  @Test
  void aCopyOfARefusedCommandIsRefusedEvenAfterARestartWithRoom() {
    SessionId session = ((Applied.Opened) store.apply(new Operation.OpenSession(1))).session();
    Operation put = new Operation.Execute(session, 1, 1, put("a/key", 1));
    passes(quota(new SetLimit("a/", 0)));
    ClientReply first = store.state.reply(store.apply(put));
    assertEquals(ErrorCode.STORE_FULL, first.refusal().code());

    passes(quota(new QuotaMachine.Remove("a/")));
    store.restart();
    assertEquals(first, store.state.reply(store.apply(put)));
  }

  @Test
  void aRepairAfterARestoreIsCountedButNotRefused() throws Exception {
    passes(quota(new SetLimit("a/", 0)));
    byte[] entry = new ReplicatedEntry(0, Operation.Execute.once(put("a/k", 1))).encode();
    store.state.repair(store.state.position() + 1, entry);
    assertEquals(132, store.quotas().getFirst().usedBytes());
  }

  @Test
  void aNewLeaderFinishesTheCount() {
    int keys = 2 * QuotaMachine.PAGE_RECORDS + 1;
    store.fill("a/", keys);
    passes(quota(new SetLimit("a/", 1)));
    Companion leader = store.machine.companion();
    leader.lead(0, store.state.reader());
    for (int page = 0; page < 2; page++) {
      assertTrue(store.quotas().getFirst().counting());
      long now = leader.deadlineNanos();
      leader.applied(now, store.execute(leader.due(now, 1).getFirst()));
    }
    assertFalse(store.quotas().getFirst().counting());
    assertEquals(keys * 135L, store.quotas().getFirst().usedBytes());
    assertEquals(Companion.NEVER, leader.deadlineNanos());
  }

  @Test
  void aQuotaNeedsAValidPrefix() {
    byte[] set = quota(new SetLimit("a/", 1));
    var _ = store.apply(new Operation.AllowVersion(5));
    assertEquals("", refusal(set).sentence());
    for (var wrong :
        List.of(new SetLimit("", 1), new SetLimit("dcore/x", 1), new SetLimit("a", -1))) {
      assertFalse(refusal(quota(wrong)).isEmpty(), wrong.toString());
    }
    assertEquals(
        ErrorCode.PERMISSION_DENIED, refusal(QuotaHistory.transaction(List.of(), set)).code());
  }

  private void upgrade() {
    var _ = store.apply(new Operation.AllowVersion(StoreVersion.TEAMS));
  }

  private static byte[] etcd(EtcdRequest.Command command) {
    return EtcdMessages.COMMANDS.encode(command);
  }

  private Refusal refusal(byte[] command) {
    Abilities all = new Abilities(5, Long.MAX_VALUE, store.machine.features());
    return store.state.codedRefusal(Operation.Execute.once(command), 0, all);
  }

  private long passes(byte[] command) {
    return assertInstanceOf(Applied.Executed.class, store.execute(command)).position();
  }

  private void refused(byte[] command) {
    assertEquals(ErrorCode.STORE_FULL, store.state.reply(store.execute(command)).refusal().code());
  }

  private static byte[] grant(long lease) {
    return keys(new KvMutation.GrantLease(lease, 1));
  }

  private static byte[] put(String key, int bytes) {
    return keys(new KvOp.Put(utf8(key), new byte[bytes]));
  }
}
