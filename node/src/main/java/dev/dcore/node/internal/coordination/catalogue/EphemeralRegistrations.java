package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a client's entries in the service catalogue registered across sessions. Thread-safe.
///
/// The registrations' keys are attached to the lease of the client's session, and expire with it.
/// If the client outlives its session, for example after a partition, this class registers them
/// again in the next session, unless they were removed or replaced.
///
/// A [Duty] is a controller: `onKey` reports each changed key to it, and `review` lets it request
/// writes. This class wraps the catalogue's own duty, and forwards both calls to it.
final class EphemeralRegistrations implements Duty {
  /// A registration that this client made.
  ///
  /// @param item the registration's key and value as last written
  /// @param present whether the key still exists in the store
  private record OwnRegistration(Registration registration, KvItem item, boolean present) {}

  private final String client;
  private final Duty catalogue;
  private final KvStore store;
  private final Scheduler scheduler;

  /// This client's registrations, by store key.
  private final Map<String, OwnRegistration> registrationsByKey = new ConcurrentSkipListMap<>();

  /// The lease of the current session, or 0 if there is no session. Guarded by `this`.
  private long lease;

  /// Why the client was denied a session. Guarded by this.
  private Refusal denial = Refusal.NONE;

  EphemeralRegistrations(String client, Duty catalogue, KvStore store, Scheduler scheduler) {
    this.client = client;
    this.catalogue = catalogue;
    this.store = store;
    this.scheduler = scheduler;
  }

  /// Waits for a session, and returns the write that registers an instance under its lease.
  ///
  /// @param expiredLease a lease that is known to have expired and must not be used, or 0
  synchronized KvOp.Put register(Registration registration, long expiredLease, Duration timeout)
      throws KvStoreFailed, InterruptedException {
    KvOp.Put put = (KvOp.Put) CatalogueKeys.register(registration);
    CompletableFuture<KvStoreFailed> denied = new CompletableFuture<>();
    if (lease == 0) {
      // If the client's token is rejected, the session just keeps retrying. Send a read as a probe,
      // so that this call fails with the authentication error instead of timing out.
      var _ =
          store
              .ask(new KvQuery.Get(put.key(), 0), ReadLevel.LOCAL)
              .whenComplete((_, failure) -> onProbed(failure, denied));
    }
    if (!scheduler.await(
        this,
        timeout.toNanos(),
        () -> (lease != 0 && lease != expiredLease) || !denial.isEmpty() || denied.isDone())) {
      throw new KvStoreFailed(
          ErrorCode.UNAVAILABLE, "the store did not grant a lease, so nothing was registered");
    }
    if (!denial.isEmpty()) {
      throw new KvStoreFailed(denial.code(), denial.sentence());
    }
    if (lease == 0) {
      throw denied.join();
    }
    return new KvOp.Put(put.key(), put.value(), lease);
  }

  /// Sets the session's lease before the first review, and returns whether it can be used.
  synchronized boolean adopt(long sessionLease, long expiredLease) {
    lease = sessionLease;
    return lease != 0 && lease != expiredLease;
  }

  /// Records a registration that no watch reports yet, in case its session ends before one does.
  void remember(Registration registration, KvOp.Put put, long revision) {
    KvItem item = new KvItem(put.key(), put.value(), revision, revision, 1, put.lease());
    registrationsByKey.merge(
        new String(put.key(), StandardCharsets.UTF_8),
        new OwnRegistration(registration, item, false),
        (known, written) -> known.present ? known : written);
  }

  private synchronized void onProbed(
      @Nullable Throwable failure, CompletableFuture<KvStoreFailed> denied) {
    if (failure != null && ErrorCode.of(failure) == ErrorCode.UNAUTHENTICATED) {
      denied.complete(
          new KvStoreFailed(
              ErrorCode.UNAUTHENTICATED, String.valueOf(Failures.causeOf(failure).getMessage())));
      notifyAll();
    }
  }

  /// Returns the revisions of this client's registrations, including those whose keys have expired.
  Stream<Long> revisions() {
    return registrationsByKey.values().stream().map(each -> each.item.revision());
  }

  /// Forgets registrations that this client has removed, so that it does not restore them.
  void forget(String service, Predicate<Address> addressFilter, LongPredicate revisions) {
    registrationsByKey
        .values()
        .removeIf(
            each ->
                each.registration.service().equals(service)
                    && addressFilter.test(each.registration.address())
                    && revisions.test(each.item.revision()));
  }

  @Override
  public void onKey(KvItem item) {
    catalogue.onKey(item);
    String key = new String(item.key(), StandardCharsets.UTF_8);
    // Version 0 means that the key was deleted.
    if (item.version() == 0) {
      onDeleted(key);
      return;
    }
    Registration registration =
        item.lease() == 0 ? null : CatalogueKeys.read(item, CatalogueKeys.REGISTRATIONS);
    if (registration != null && registration.agent().equals(client)) {
      registrationsByKey.put(key, new OwnRegistration(registration, item, true));
    } else {
      registrationsByKey.remove(key);
    }
  }

  /// Handles a deleted registration. The watch does not say why the key is gone, so check its
  /// lease. If the lease is still alive, a user removed the registration, and it must not be
  /// restored.
  private void onDeleted(String key) {
    OwnRegistration deleted =
        registrationsByKey.computeIfPresent(
            key, (_, previous) -> new OwnRegistration(previous.registration, previous.item, false));
    if (deleted != null) {
      var _ =
          store
              .keepAlive(deleted.item.lease())
              .thenAccept(
                  answer -> {
                    if (answer instanceof KvAnswer.Granted) {
                      registrationsByKey.remove(key, deleted);
                    }
                  });
    }
  }

  @Override
  public synchronized void onFailure(String subject, ErrorCode code, String reason) {
    if (subject.equals(SESSION)) {
      denial = new Refusal(code, reason);
      notifyAll();
    }
  }

  /// Writes each registration from an earlier session again under the current lease, unless its key
  /// has changed in the meantime.
  @Override
  public void review(long nowNanos, Writes writes) {
    synchronized (this) {
      lease = writes.lease();
      notifyAll();
    }
    registrationsByKey.forEach(
        (key, each) -> {
          KvItem item = each.item;
          if (writes.lease() != 0 && writes.lease() != item.lease()) {
            KvCompare unchanged =
                KvCompare.revisionIs(item.key(), each.present ? item.revision() : 0);
            KvOp put = new KvOp.Put(item.key(), item.value(), writes.lease());
            writes.write(key, new KvMutation.Txn(List.of(unchanged), List.of(put), List.of()));
          }
        });
    catalogue.review(nowNanos, writes);
  }
}
