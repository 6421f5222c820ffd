package dev.dcore.node.internal.store;

import dev.dcore.io.internal.backup.KeptAccounts;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.access.AccessMachine.Premise;
import dev.dcore.kernel.internal.store.access.AccessMachine.Stored;
import dev.dcore.kernel.internal.store.access.AccountMerge;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Messages;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reapplies access revocations after a restore, so that restoring an old backup does not bring
/// back rights that were revoked since. Thread-safe.
///
/// Before a restore, each member saves etcd's users and roles (the *accounts*, see [KeptAccounts])
/// to a local file. Afterwards, it writes those accounts and the versions of its access grants back
/// to the store. It writes through the Raft log, so all replicas stay identical.
///
/// Members write back in any order, and a member that was offline does so when it returns. They
/// coordinate as follows:
///
/// - A restore is identified by its *era*, the revision at which the restored store resumed. The
///   era is 0 if the store was never restored.
/// - Each member's saved accounts have a *rank*, which is their priority. The highest rank wins.
/// - Progress is recorded in *floors*, which are named counters in the [AccessMachine] that can
///   only increase.
///
/// These floors exist only in a restored store:
///
/// ```text
/// etcd/rank/ERA       2 * R while the accounts of rank R are being written back,
///                     and 2 * R + 1 once they are stored
/// etcd/changed/ITEM   the last era in which a client changed this item of the accounts
/// etcd/gathered       the last era in which all running members were asked for their accounts
/// ```
///
/// Invariant: a writer first reads the accounts, then checks and raises the floors, and only then
/// replaces the accounts by compare-and-set. If two writers race, the later writer therefore either
/// sees the floor that the other raised, or fails its compare-and-set.
public final class KeptAccess implements Feature {
  private static final Logger LOG = LoggerFactory.getLogger(KeptAccess.class);

  private static final String REQUEST = "dcore-kept-access";
  private static final String RANK = "etcd/rank/";
  private static final String CHANGED = "etcd/changed/";
  private static final String GATHERED = "etcd/gathered";

  /// How long etcd's API waits for another member's accounts. That member may first have to switch
  /// to the restored store.
  private static final Duration GATHER_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  private final NodeContext context;
  private final ReplicaClient replica;
  private final KeyValues keys;
  private final boolean shared;
  private volatile @Nullable Messages messages;

  // The saved accounts that have yet to be written back. This field and the file of saved accounts
  // are guarded by `this`.
  private @Nullable KeptAccounts pending;
  private @Nullable CompletableFuture<?> gathering;

  /// Creates the feature.
  ///
  /// @param shared whether the node has a replica of a store that runs the built-in state machines.
  ///   If not, there is no access state to save
  KeptAccess(ReplicaClient replica, KeyValues keys, boolean shared) {
    this.context = replica.context();
    this.replica = replica;
    this.keys = keys;
    this.shared = shared;
  }

  /// Connects this feature to the node's messaging, so that members can ask each other to write
  /// back their accounts. Called once, before the node starts.
  public KeptAccess using(Messages messaging) {
    messages = messaging;
    if (shared) {
      messaging.onUnordered(REQUEST, (era, _) -> onRequest(era));
    }
    return this;
  }

  @Override
  public void start() throws NodeFailed {
    try {
      if (shared) {
        resume();
      }
    } catch (IOException e) {
      throw new NodeFailed(ErrorCode.FAILED_PRECONDITION, String.valueOf(e.getMessage()), e);
    }
  }

  /// Saves the replica's accounts to a file, just before the replica switches to a restored store.
  void keep(StateView old) throws IOException {
    if (!shared) {
      return;
    }
    boolean hasGrants = !replica.backups().secrets().accessVersions().isEmpty();
    synchronized (this) {
      var known = KeptAccounts.latest(context.dataDirectory(), KeptAccounts.Source.of(old));
      if (hasGrants || known.version() > 0) {
        KeptAccounts.of(known, old.position()).write(context.dataDirectory());
        resume();
      }
    }
  }

  private synchronized void resume() throws IOException {
    KeptAccounts saved = KeptAccounts.read(context.dataDirectory()).orElse(null);
    pending = saved;
    if (saved != null) {
      var _ = context.scheduler().start(REQUEST, () -> writeBackWithRetries(saved));
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each loaded instance has its own thread.
  private synchronized boolean isPending(KeptAccounts saved) {
    return pending == saved;
  }

  private void writeBackWithRetries(KeptAccounts saved) {
    Backoff backoff = context.scheduler().backoff(PAUSE_MIN, PAUSE_MAX);
    while (isPending(saved) && !context.isStopped() && !Thread.currentThread().isInterrupted()) {
      try {
        long era = era(ReadLevel.LINEARIZABLE);
        if (era > saved.position()) {
          writeBack(saved, era);
          for (var grant : replica.backups().secrets().accessVersions().entrySet()) {
            rejectVersionsBelow(grant.getKey(), grant.getValue());
          }
          finish(saved);
          return;
        }
      } catch (DcoreException | IOException | IllegalStateException e) {
        LOG.debug("Could not write this node's saved rights to the restored store yet", e);
      }
      context.scheduler().pause(backoff.next());
    }
  }

  private synchronized void finish(KeptAccounts saved) throws IOException {
    if (isPending(saved)) {
      KeptAccounts.delete(context.dataDirectory());
      pending = null;
    }
  }

  /// Makes the store reject versions of an access grant below `known`. `subject` is the grant's
  /// name in the store, and contains one slash.
  ///
  /// A subject with two slashes instead names a restriction on a holder's certificates. The store
  /// only needs to know that such a restriction exists, so its floor is always 1.
  private void rejectVersionsBelow(String subject, long known) throws DcoreException {
    long version = subject.indexOf('/') == subject.lastIndexOf('/') ? known : 1;
    if (holds(new Premise(subject, version - 1))) {
      raiseFloor(subject, version);
    }
  }

  // ------------------------------------------------------------------------------- etcd's accounts

  /// Writes back saved accounts, and returns once the store has them or newer ones.
  private void writeBack(KeptAccounts saved, long era) throws DcoreException, IOException {
    String rankFloor = RANK + era;
    while (saved.rank() > 0) {
      Stored current = accounts();
      boolean unchangedSinceRestore = current.version() < era;
      if ((unchangedSinceRestore && saved.rank() <= current.version())
          || floorAtLeast(rankFloor, 2 * saved.rank() + 1)) {
        return;
      }
      SortedSet<String> differingItems =
          AccountMerge.differences(saved.wanted(), current.accounts());
      if (!unchangedSinceRestore && !floorAtLeast(rankFloor, 1)) {
        // The accounts changed after the restore, but the rank floor was never raised. So the
        // change is stored without a record of its items. Merging could undo it, so discard the
        // saved accounts.
        report(new TreeSet<>(), differingItems);
        return;
      }
      raiseFloor(rankFloor, 2 * saved.rank());
      SortedSet<String> changedByClients = new TreeSet<>();
      for (String item : differingItems) {
        if (!unchangedSinceRestore && floorAtLeast(CHANGED + item, era)) {
          changedByClients.add(item);
        }
      }
      differingItems.removeAll(changedByClients);
      Accounts next =
          AccountMerge.withChanges(saved.wanted(), current.accounts(), changedByClients);
      // The replacement is a compare-and-set. An empty answer means that it failed.
      if ((!unchangedSinceRestore && differingItems.isEmpty())
          || submit(AccessMachine.replace(current.version(), next)).length > 0) {
        raiseFloor(rankFloor, 2 * saved.rank() + 1);
        report(differingItems, changedByClients);
        return;
      }
    }
  }

  private static void report(SortedSet<String> reinstated, SortedSet<String> discarded) {
    if (!reinstated.isEmpty()) {
      LOG.info(
          "Reinstated etcd's accounts from before the restore: {}",
          ShownText.of(reinstated.toString()));
    }
    if (!discarded.isEmpty()) {
      LOG.warn(
          "etcd's accounts were changed after the restore, so this node's saved copy of these"
              + " items is discarded: {}",
          ShownText.of(discarded.toString()));
    }
  }

  /// Records which items a client is about to change, so that a member that rejoins later does not
  /// revert them.
  ///
  /// @param old the current accounts, read from this node's replica
  public CompletableFuture<?> beforeChange(Stored old, Accounts next) {
    return context
        .scheduler()
        .supply(
            () -> {
              long era = era(ReadLevel.LOCAL);
              if (old.version() < era) {
                // This is the first change since the restore. Record the backup's accounts as
                // stored, with their version as the rank, so that older saved accounts cannot
                // replace them.
                raiseFloor(RANK + era, 2 * old.version() + 1);
              }
              if (era > 0) {
                for (String item : AccountMerge.differences(old.accounts(), next)) {
                  raiseFloor(CHANGED + item, era);
                }
              }
              return era;
            });
  }

  /// Asks this node and the other running members to write back their saved accounts, and returns a
  /// future that completes when they have. Until then, the store may still have users that were
  /// deleted after the backup.
  public synchronized CompletableFuture<?> gathered() {
    CompletableFuture<?> running = gathering;
    if (running == null || running.isDone()) {
      running = context.scheduler().supply(this::gather);
      gathering = running;
    }
    return running.copy();
  }

  private long gather() throws DcoreException, IOException {
    long era = writeBackIfRestored();
    Messages messaging = messages;
    if (era > 0 && messaging != null && !floorAtLeast(GATHERED, era)) {
      // Ignore failures: a member without a replica refuses the request.
      messaging
          .query(Map.of(), REQUEST, Bytes.ofLong(era), byte[].class, GATHER_TIMEOUT)
          .values()
          .forEach(answer -> answer.exceptionally(_ -> new byte[0]).join());
      try {
        raiseFloor(GATHERED, era);
      } catch (DcoreException e) {
        LOG.debug("The store accepts no writes, so the next start asks the members again", e);
      }
    }
    return era;
  }

  private byte[] onRequest(byte[] era) throws InterruptedException {
    long deadline = context.scheduler().nanoTime() + GATHER_TIMEOUT.toNanos();
    while (era.length == Long.BYTES && context.scheduler().nanoTime() - deadline < 0) {
      try {
        if (writeBackIfRestored() >= Bytes.getLong(era, 0)) {
          break;
        }
      } catch (DcoreException | IOException e) {
        LOG.debug("This node has not switched to the restored store yet", e);
      }
      context.scheduler().sleep(PAUSE_MIN);
    }
    return new byte[0];
  }

  /// Writes back this node's saved accounts, if they predate the last restore.
  ///
  /// @return the store's era
  private long writeBackIfRestored() throws DcoreException, IOException {
    long era = era(ReadLevel.LINEARIZABLE);
    KeptAccounts saved;
    synchronized (this) {
      saved = KeptAccounts.read(context.dataDirectory()).orElse(null);
    }
    if (saved != null && era > saved.position()) {
      writeBack(saved, era);
    }
    return era;
  }

  // ------------------------------------------------------------------------------------- the store

  private long era(ReadLevel level) throws DcoreException {
    return KvEra.of((KvAnswer.Found) Failures.join(keys.store().ask(KvEra.query(), level)));
  }

  private Stored accounts() throws DcoreException, IOException {
    try {
      return Stored.decode(
          ask(NamedMachines.request(AccessMachine.NAME, AccessMachine.readAccounts())));
    } catch (MalformedFrame e) {
      throw new IOException("etcd's accounts cannot be read: " + e.reason(), e);
    }
  }

  private void raiseFloor(String subject, long floor) throws DcoreException {
    if (!floorAtLeast(subject, floor)) {
      var _ = submit(AccessMachine.raiseFloor(subject, floor));
    }
  }

  private boolean floorAtLeast(String subject, long floor) throws DcoreException {
    return !holds(AccessMachine.floorBelow(subject, floor));
  }

  /// Returns whether a condition on the store's access state is true. The store signals true with
  /// an empty answer.
  private boolean holds(Premise premise) throws DcoreException {
    return ask(AccessMachine.guard(List.of(premise))).length == 0;
  }

  private byte[] ask(byte[] query) throws DcoreException {
    return Failures.join(replica.ask(query, ReadLevel.LINEARIZABLE, replica.timeout()));
  }

  private byte[] submit(byte[] command) throws DcoreException {
    return Failures.join(
        replica.submit(NamedMachines.request(AccessMachine.NAME, command), replica.timeout()));
  }
}
