package dev.dcore.adapters.coordinators;

import static dev.dcore.adapters.coordinators.Connection.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvAnswer.Failed;
import dev.dcore.kernel.store.KvAnswer.Granted;
import dev.dcore.kernel.store.KvAnswer.Revoked;
import dev.dcore.kernel.store.KvAnswer.Stored;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.ReadLevel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/// The contract for leases that every store must meet. Tests that wait for a lease to expire run
/// concurrently.
interface LeasesContract extends Connected {
  /// The shortest lease that all systems grant.
  Duration SHORT = Duration.ofSeconds(2);

  @Test
  default void aRevokedLeaseTakesItsKeysWithIt() throws Exception {
    long lease = store().grant(LONG_LEASE).lease();
    store().put("a", "1", lease);
    store().put("b", "1", lease);
    store().put("c", "1");

    assertEquals(2, store().execute(Revoked.class, new KvMutation.RevokeLease(lease)).keys());
    assertEquals(List.of("c"), store().names(store().range("")));
  }

  @Test
  default void aLeaseListsTheKeysThatAreAttachedNow() throws Exception {
    long lease = store().grant(LONG_LEASE).lease();
    store().put("a", "1", lease);
    store().put("b", "1", lease);
    store().put("b", "2");
    assumeTrue(
        isBuiltIn() || !store().store().leaseKeys(lease).isCompletedExceptionally(),
        "the method is optional");

    assertArrayEquals(
        new Object[] {store().key("a")}, store().store().leaseKeys(lease).get().toArray());
    store().execute(new KvMutation.RevokeLease(lease));
    assertEquals(List.of(), store().store().leaseKeys(lease).get());
  }

  @Test
  default void aKeyKnowsItsLease() throws Exception {
    long lease = store().grant(LONG_LEASE).lease();
    store().put("a", "1", lease);

    assertEquals(lease, store().item("a").orElseThrow().lease());
  }

  @Test
  default void theNumberOfALeaseSurvivesAJsonParserThatReadsDoubles() throws Exception {
    long lease = store().grant(LONG_LEASE).lease();

    assertTrue(lease > 0 && lease < 1L << 53, Long.toString(lease));
  }

  @Test
  default void aLeaseHasAtLeastTheTimeThatWasAskedFor() throws Exception {
    for (Duration asked : List.of(SHORT, Duration.ofMinutes(5), Duration.ofDays(30))) {
      Granted granted = store().grant(asked);

      assertTrue(granted.ttlNanos() >= asked.toNanos(), granted.toString());
      store().execute(new KvMutation.RevokeLease(granted.lease()));
    }
  }

  @Test
  default void aLeaseThatIsKeptAliveHasItsFullTimeAgain() throws Exception {
    Granted granted = store().grant(LONG_LEASE);

    Granted again = assertInstanceOf(Granted.class, store().keepAlive(granted.lease()));
    assertEquals(granted.lease(), again.lease());
    assertEquals(granted.ttlNanos(), again.ttlNanos());
  }

  @Test
  default void aLeaseOutlivesTheConnectionThatWasGrantedIt() throws Exception {
    long lease = other().grant(LONG_LEASE).lease();
    other().put("a", "1", lease);
    other().store().close();

    assertEquals(Guarantees.Leases.SHARED, store().store().guarantees().leases());
    assertInstanceOf(Granted.class, store().keepAlive(lease));
    store().put("b", "1", lease);
    assertEquals(2, store().execute(Revoked.class, new KvMutation.RevokeLease(lease)).keys());
  }

  @Test
  default void aTransactionPutsKeysWithSeveralLeases() throws Exception {
    long first = store().grant(LONG_LEASE).lease();
    long second = store().grant(LONG_LEASE).lease();
    List<KvOp> steps =
        List.of(
            new KvOp.Put(store().key("a"), bytes("1"), first),
            new KvOp.Put(store().key("b"), bytes("1"), second));
    store().decide(List.of(), steps, List.of());

    store().execute(new KvMutation.RevokeLease(first));
    assertEquals(List.of("b"), store().names(store().range("")));
  }

  @Test
  default void aLeaseThatHasEndedIsRefused() throws Exception {
    long lease = store().grant(LONG_LEASE).lease();
    KvMutation revoke = new KvMutation.RevokeLease(lease);
    store().execute(revoke);

    assertNoSuchLease(lease, store().keepAlive(lease));
    assertNoSuchLease(lease, store().execute(revoke));
    assertNoSuchLease(lease, store().execute(new KvOp.Put(store().key("a"), bytes("1"), lease)));
    assertEquals(Optional.empty(), store().item("a"));
  }

  private static void assertNoSuchLease(long lease, KvAnswer answer) {
    Failed failed = assertInstanceOf(Failed.class, answer);
    assertEquals(KvFailure.NO_SUCH_LEASE, failed.failure());
    assertEquals(lease, failed.detail());
  }

  @Test
  default void aKeyMovesToAnotherLease() throws Exception {
    long first = store().grant(LONG_LEASE).lease();
    long second = store().grant(LONG_LEASE).lease();
    store().put("a", "1", first);
    store().put("a", "2", second);

    store().execute(new KvMutation.RevokeLease(first));
    assertEquals(Optional.of("2"), store().value("a"));
    store().execute(new KvMutation.RevokeLease(second));
    assertEquals(Optional.empty(), store().value("a"));
  }

  @Test
  default void aKeyThatIsPutWithoutALeaseLeavesItsLease() throws Exception {
    long lease = store().grant(LONG_LEASE).lease();
    store().put("a", "1", lease);
    store().put("a", "2");

    store().execute(new KvMutation.RevokeLease(lease));
    assertEquals(Optional.of("2"), store().value("a"));
  }

  @Test
  default void aLeaseIsRevokedInBatches() throws Exception {
    long lease = store().grant(LONG_LEASE).lease();
    for (String name : List.of("a", "b", "c")) {
      store().put(name, "1", lease);
    }
    KvMutation part = new KvMutation.EndLeasePart(lease, 0, 2);

    // A store that revokes the whole lease at once may report that, or NO_SUCH_LEASE.
    int parts = 0;
    while (store().execute(part) instanceof Revoked(long _, int keys) && keys >= 2) {
      assertTrue(++parts < 3, "no part was the last one");
    }
    assertNoSuchLease(lease, store().keepAlive(lease));
    assertEquals(List.of(), store().names(store().range("")));
  }

  @Test
  default void aLeaseHasTheNumberThatWasAskedForOrIsRefused() throws Throwable {
    long number = System.nanoTime();
    KvMutation grant = new KvMutation.GrantLease(number, LONG_LEASE.toNanos());

    answeredUnlessExternal(
        store().store().execute(grant),
        answer -> {
          assertEquals(number, assertInstanceOf(Granted.class, answer).lease());
          Failed again = assertInstanceOf(Failed.class, store().execute(grant));
          assertEquals(KvFailure.LEASE_EXISTS, again.failure());
        });
  }

  @Test
  default void leasesAreListedOrThatIsRefused() throws Throwable {
    Granted granted = store().grant(LONG_LEASE);
    store().put("a", "1", granted.lease());

    answeredUnlessExternal(
        store().store().ask(new KvQuery.Leases(granted.lease() - 1, 1), ReadLevel.LINEARIZABLE),
        answer -> {
          Lease lease = assertInstanceOf(KvAnswer.Leases.class, answer).leases().getFirst();
          assertEquals(granted.lease(), lease.id());
          assertEquals(granted.ttlNanos(), lease.ttlNanos());
          assertEquals(1, lease.keys());
        });
  }

  @Test
  @Execution(CONCURRENT)
  default void aKeyExistsUntilItsLeaseExpires() throws Exception {
    long before = System.nanoTime();
    Granted granted = store().grant(SHORT);
    store().put("leased", "1", granted.lease());

    assertIsThereUntilItExpires("leased", before, granted.ttlNanos());
  }

  @Test
  @Execution(CONCURRENT)
  default void aKeyWithATtlExpires() throws Exception {
    long before = System.nanoTime();
    other()
        .execute(
            Stored.class,
            new KvMutation.PutForTime(store().key("timed"), bytes("1"), SHORT.toNanos()));

    assertIsThereUntilItExpires("timed", before, SHORT.toNanos());
  }

  /// Waits until a key has expired. It must be visible in the second half of its TTL, and must not
  /// expire early.
  ///
  /// @param beforeNanos a time before the TTL started
  private void assertIsThereUntilItExpires(String name, long beforeNanos, long ttlNanos)
      throws Exception {
    AtomicBoolean seenLate = new AtomicBoolean();
    boolean _ =
        Recovery.await(
            "the key expires",
            () -> {
              boolean late = System.nanoTime() - beforeNanos >= ttlNanos / 2;
              boolean there = store().item(name).isPresent();
              seenLate.compareAndSet(false, late && there);
              return there;
            },
            there -> !there);
    assertTrue(System.nanoTime() - beforeNanos >= ttlNanos, "it expired early");
    assertTrue(seenLate.get(), "it was not seen in the second half of its time");
  }

  @Test
  @Execution(CONCURRENT)
  default void aLeaseThatIsKeptAliveStays() throws Exception {
    long lease = store().grant(SHORT).lease();
    store().put("kept", "1", lease);
    // This key acts as a timer on the store's own clock.
    putFor(SHORT.multipliedBy(2), "timer");

    do {
      assertInstanceOf(Granted.class, store().keepAlive(lease));
      Thread.sleep(SHORT.dividedBy(10));
    } while (store().item("timer").isPresent());
    assertEquals(Optional.of("1"), store().value("kept"));
  }

  @Test
  @Execution(CONCURRENT)
  default void aKeyThatIsPutAgainStays() throws Exception {
    long before = System.nanoTime();
    putFor(SHORT, "again");
    store().put("again", "2");
    assertTrue(System.nanoTime() - before < SHORT.toNanos(), "it may have expired in between");
    putFor(SHORT.multipliedBy(2), "timer");

    store().awaitEnd("timer");
    assertEquals(Optional.of("2"), store().value("again"));
  }

  private void putFor(Duration time, String name) throws ExecutionException {
    store()
        .execute(
            Stored.class, new KvMutation.PutForTime(store().key(name), bytes("1"), time.toNanos()));
  }
}
