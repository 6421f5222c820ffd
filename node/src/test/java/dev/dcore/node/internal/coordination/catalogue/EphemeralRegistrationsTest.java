package dev.dcore.node.internal.coordination.catalogue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueDuty;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how a client reacts when its registration key is deleted.
@Tag("real-time")
class EphemeralRegistrationsTest {
  private static final Registration WEB = registration("client");

  private final MemoryStore store = new MemoryStore();
  private final EphemeralRegistrations duty =
      new EphemeralRegistrations(
          "client", new CatalogueDuty("client", "", _ -> {}), store, Scheduler.SYSTEM);

  @AfterEach
  void close() {
    store.close();
  }

  private static Registration registration(String by) {
    return new Registration("web", new Address("127.0.0.1", 80), List.of(), by, "", 1_000_000_000L);
  }

  private long grant() throws Exception {
    var granted = store.execute(new KvMutation.GrantLease(0, TimeUnit.HOURS.toNanos(1)));
    return StoreCalls.await(granted, KvAnswer.Granted.class).lease();
  }

  /// Runs the duty's review in the session of this lease, and applies its writes.
  ///
  /// @return the number of writes
  private int review(long lease) {
    AtomicInteger written = new AtomicInteger();
    duty.review(
        0,
        new Duty.Writes() {
          @Override
          public long lease() {
            return lease;
          }

          @Override
          public boolean free(String subject) {
            return true;
          }

          @Override
          public boolean isOver(String subject) {
            return true;
          }

          @Override
          public void wakeAt(long nanos) {}

          @Override
          public void write(String subject, KvMutation.Txn change, Fence fence) {
            written.incrementAndGet();
            store.execute(change).join();
          }
        });
    return written.get();
  }

  private KvItem stored() throws Exception {
    return StoreCalls.list(store, CatalogueKeys.ALL.from()).getFirst();
  }

  private KvItem register(long lease) throws Exception {
    review(lease);
    store.execute(duty.register(WEB, 0, Duration.ZERO)).join();
    duty.onKey(stored());
    return stored();
  }

  private void delete(KvItem item, KvMutation how) {
    store.execute(how).join();
    duty.onKey(new KvItem(item.key(), new byte[0], 0, item.revision() + 1, 0, 0));
  }

  @Test
  void anInstanceIsRegisteredAgainInTheNextSession() throws Exception {
    long first = grant();
    delete(register(first), new KvMutation.RevokeLease(first));
    assertEquals(0, review(first) + review(0));

    long second = grant();
    assertEquals(1, review(second));
    assertEquals(second, stored().lease());
    assertEquals(WEB, CatalogueKeys.REGISTRATIONS.decode(stored().value()));
    duty.onKey(stored());
    assertEquals(0, review(second));
  }

  @Test
  void anInstanceThatAnOperatorRemovedStaysRemoved() throws Exception {
    delete(register(grant()), CatalogueKeys.remove("web"));
    assertEquals(0, review(grant()));
  }

  @Test
  void anInstanceRemovedBetweenSessionsStaysRemoved() throws Exception {
    long first = grant();
    KvItem item = register(first);
    delete(item, new KvMutation.RevokeLease(first));
    duty.forget("web", _ -> true, revision -> revision == item.revision());
    assertEquals(0, review(grant()));
  }

  @Test
  void anotherProgramsRegistrationIsNeverReplaced() throws Exception {
    long first = grant();
    delete(register(first), new KvMutation.RevokeLease(first));
    store.execute(CatalogueKeys.register(registration("n1"))).join();

    long second = grant();
    review(second); // Before the client has seen the other's write.
    assertEquals("n1", CatalogueKeys.REGISTRATIONS.decode(stored().value()).agent());
    duty.onKey(stored());
    assertEquals(0, review(second));
  }
}
