package dev.dcore.sim.product;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.etcd.EtcdService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs clients of etcd's API on every replica, and checks that:
///
/// - their calls are linearizable
/// - a failed write has no effect, unless it failed with a timeout
/// - [EtcdWatchers] receive exactly the events of these writes
///
/// Each write also creates a unique key, its *receipt*. At the end, the receipts show which writes
/// took effect and at which revision, even if a caller got no response. An [EtcdHistory] replays
/// those writes to compute the expected events, without relying on any watch.
///
/// The exception is a lease that expires or is revoked, which leaves no receipt. The revision of
/// that event is taken from the first watch that reports it, and all other watches must agree.
final class EtcdClients implements FeatureWorkload {
  static final String KEYS = "e/k/";
  static final String LEASED = "e/l/";
  static final int KEY_COUNT = 5;
  private static final String RECEIPTS = "e/r/";
  private static final byte[] NONE = {};

  private final RunState runState;
  private final EtcdWatchers watchers = new EtcdWatchers();
  private final Map<Integer, EtcdService> services = new TreeMap<>();
  private final List<RecordedWrite> writes = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();

  /// The lease of each leased key.
  private final Map<String, Long> leases = new TreeMap<>();

  /// The latest modification revision that any client saw, by key.
  private final Map<String, Long> lastSeenModRevisions = new TreeMap<>();

  /// The highest revision in any response so far. No later call may take effect before it.
  private long highestResponseRevision;

  /// The revisions of all responses.
  private final SortedSet<Long> headerRevisions = new TreeSet<>();

  private static final class RecordedWrite {
    final String description;
    final EtcdRequest.Txn txn;

    /// The highest revision in any response before the write was sent.
    final long revisionBeforeCall;

    EtcdResponse.@Nullable Txn response;

    /// The error, if the write definitely failed and therefore must have no effect. Null if the
    /// write succeeded or its outcome is unknown.
    @Nullable EtcdFailed definiteFailure;

    RecordedWrite(String description, EtcdRequest.Txn txn, long revisionBeforeCall) {
      this.description = description;
      this.txn = txn;
      this.revisionBeforeCall = revisionBeforeCall;
    }
  }

  private record Read(Incarnation incarnation, long revision, String found) {}

  @FunctionalInterface
  interface Call {
    void run() throws EtcdFailed, InterruptedException;
  }

  EtcdClients(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    if (!load.incarnation.canWatch()) {
      return () -> {};
    }
    EtcdService etcd = MemberNode.of(load.node()).etcd();
    services.put(load.incarnation.number, etcd);
    repeat(load, "write keys", 700, () -> write(load, etcd, randomTxn(load)));
    repeat(load, "read keys", 900, () -> read(load, etcd));
    repeat(load, "use a lease", 6_000, () -> lease(load, etcd));
    repeat(load, "compact", 40_000, () -> compact(load, etcd));
    for (String activity : List.of("watch keys", "watch keys on a second stream")) {
      Call write = () -> write(load, etcd, randomTxn(load));
      load.repeat(activity, 500, () -> watchers.round(load, etcd, highestResponseRevision, write));
    }
    return etcd::close;
  }

  private void repeat(Load load, String activity, int pauseMillisMax, Call call) {
    load.repeat(
        activity,
        pauseMillisMax,
        () -> {
          try {
            call.run();
            return true;
          } catch (EtcdFailed e) {
            runState.failed(load.incarnation, activity, e);
            return false;
          }
        });
  }

  /// Returns a random transaction.
  private EtcdRequest.Txn randomTxn(Load load) {
    int first = load.random.below(KEY_COUNT);
    String key = KEYS + first;
    String other = KEYS + (first + 1) % KEY_COUNT;
    List<Op> steps =
        switch (load.random.below(6)) {
          case 0 -> List.of(new EtcdRequest.DeleteRange(utf8(key), utf8(KEYS + (first + 2)), true));
          case 1 -> List.of(put(key, 0), new EtcdRequest.DeleteRange(utf8(other), NONE, true));
          case 2, 3 -> List.of(put(other, 0), put(key, 0), prefixRange(KEYS, 0));
          default -> List.of(put(key, 0));
        };
    Compare unchanged =
        Compare.equal(utf8(key), Compare.Target.MOD, lastSeenModRevisions.getOrDefault(key, 0L));
    return new EtcdRequest.Txn(
        load.random.chance(0.3) ? List.of(unchanged) : List.of(),
        steps,
        List.of(prefixRange(KEYS, 0)));
  }

  private void write(Load load, EtcdService etcd, EtcdRequest.Txn request)
      throws EtcdFailed, InterruptedException {
    Op receipt = put(RECEIPTS + writes.size(), 0);
    EtcdRequest.Txn txn =
        new EtcdRequest.Txn(
            request.compares(),
            append(request.success(), receipt),
            append(request.failure(), receipt));
    RecordedWrite write =
        new RecordedWrite(
            "write " + writes.size() + " of " + load.incarnation, txn, highestResponseRevision);
    writes.add(write);
    try {
      write.response = awaitAndRecordRevision(etcd.txn(txn));
    } catch (EtcdFailed e) {
      write.definiteFailure = e.error() == EtcdError.TIMEOUT ? null : e;
      throw e;
    }
  }

  private void read(Load load, EtcdService etcd) throws EtcdFailed, InterruptedException {
    long revisionBeforeCall = highestResponseRevision;
    long requestedRevision =
        load.sometimes(0.3) ? Math.max(0, revisionBeforeCall - load.random.below(50)) : 0;
    EtcdResponse.Range found =
        awaitAndRecordRevision(etcd.range(prefixRange(KEYS, requestedRevision)));
    check(
        found.revision() >= revisionBeforeCall,
        "%s read at revision %d, but an earlier response had revision %d",
        load.incarnation,
        found.revision(),
        revisionBeforeCall);
    long revision = requestedRevision == 0 ? found.revision() : requestedRevision;
    reads.add(new Read(load.incarnation, revision, EtcdHistory.format(found.kvs())));
    found
        .kvs()
        .forEach(kv -> lastSeenModRevisions.put(EtcdHistory.text(kv.key()), kv.modRevision()));
  }

  private void lease(Load load, EtcdService etcd) throws EtcdFailed, InterruptedException {
    long lease = awaitAndRecordRevision(etcd.leaseGrant(0, load.random.between(2, 4))).id();
    List<String> keys = List.of(LEASED + writes.size() + "a", LEASED + writes.size() + "b");
    keys.forEach(key -> leases.put(key, lease));
    List<Op> puts = keys.stream().map(key -> put(key, lease)).toList();
    write(load, etcd, new EtcdRequest.Txn(List.of(), puts, List.of()));
    if (load.sometimes(0.5)) {
      var _ = awaitAndRecordRevision(etcd.leaseRevoke(lease));
    }
  }

  private void compact(Load load, EtcdService etcd) throws EtcdFailed, InterruptedException {
    long revision = awaitAndRecordRevision(etcd.range(prefixRange(KEYS, 0))).revision();
    try {
      var _ = awaitAndRecordRevision(etcd.compact(Math.max(1, revision - load.random.below(40))));
    } catch (EtcdFailed e) {
      if (e.error() != EtcdError.COMPACTED) {
        throw e;
      }
    }
  }

  private <T extends EtcdResponse> T awaitAndRecordRevision(CompletableFuture<T> call)
      throws EtcdFailed, InterruptedException {
    T response = await(call);
    highestResponseRevision = Math.max(highestResponseRevision, response.revision());
    headerRevisions.add(response.revision());
    return response;
  }

  static <T> T await(CompletableFuture<T> call) throws EtcdFailed, InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw EtcdService.failure(e);
    }
  }

  private Op put(String key, long lease) {
    return new EtcdRequest.Put(utf8(key), utf8("v" + writes.size()), lease, true, false, false);
  }

  private static EtcdRequest.Range prefixRange(String prefix, long revision) {
    return EtcdRequest.Range.of(utf8(prefix), utf8(prefix + "~"), 0, revision);
  }

  private static List<Op> append(List<Op> steps, Op last) {
    List<Op> all = new ArrayList<>(steps);
    all.add(last);
    return all;
  }

  /// Verifies all recorded calls after the faults have ended. If that is not possible yet, returns
  /// the reason, and the caller tries again.
  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws InterruptedException {
    EtcdService etcd = services.get(incarnations.getFirst().number);
    if (etcd == null) {
      return Optional.of(incarnations.getFirst() + " does not serve etcd's API");
    }
    long revisionBeforeCall = Math.max(highestResponseRevision, watchers.highestRevision());
    EtcdResponse.Range receipts;
    try {
      receipts = await(etcd.range(prefixRange(RECEIPTS, 0)));
    } catch (EtcdFailed e) {
      return Optional.of("the receipts cannot be read: " + e.text());
    }
    long last = receipts.revision();
    check(
        last >= revisionBeforeCall,
        "the store is at revision %d, but an earlier response had revision %d",
        last,
        revisionBeforeCall);
    EtcdHistory history = replay(receipts);
    for (Read read : reads) {
      String expectedContents = history.read(utf8(KEYS), utf8(KEYS + "~"), read.revision);
      check(
          read.revision > last || expectedContents.equals(read.found),
          "%s read %s at revision %d, where the store had %s",
          read.incarnation,
          read.found,
          read.revision,
          expectedContents);
    }
    runState.counts().put("events that watches got", watchers.verify(history, last));
    verifyHeaders(history, last);
    return Optional.empty();
  }

  /// Checks that some key changed at each revision that appeared in a response header. The replayed
  /// history is incomplete, so the following revisions may have no known change:
  ///
  /// - the revision of the empty store
  /// - one revision for each lease whose end no watch reported
  /// - one revision for each write by the simulated operator
  private void verifyHeaders(EtcdHistory history, long last) {
    long unreported =
        leases.entrySet().stream()
            .filter(each -> !watchers.leasedKeysDeleted().containsKey(each.getKey()))
            .map(Map.Entry::getValue)
            .distinct()
            .count();
    List<Long> unchanged =
        headerRevisions.headSet(last + 1).stream()
            .filter(each -> !history.hasChangeAt(each))
            .toList();
    check(
        unchanged.size() <= 1 + unreported + runState.fillerWrites(),
        "responses reported revisions %s, at which no key changed",
        unchanged);
  }

  private EtcdHistory replay(EtcdResponse.Range receipts) {
    EtcdHistory history = new EtcdHistory();
    SortedMap<Long, Runnable> steps = new TreeMap<>();
    Map<Integer, Long> revisions = new TreeMap<>();
    for (KeyValue receipt : receipts.kvs()) {
      int number = Integer.parseInt(EtcdHistory.text(receipt.key()).substring(RECEIPTS.length()));
      RecordedWrite write = writes.get(number);
      long revision = receipt.modRevision();
      check(receipt.version() == 1, "%s took effect twice", write.description);
      revisions.put(number, revision);
      Runnable other = steps.put(revision, () -> replay(history, write, revision));
      check(other == null, "two writes have revision %d", revision);
    }
    for (int number = 0; number < writes.size(); number++) {
      EtcdResponse.Txn response = writes.get(number).response;
      check(
          response == null
              || response.revision() > receipts.revision()
              || response.revision() == revisions.getOrDefault(number, 0L),
          "%s did not take effect at the revision that its response reported",
          writes.get(number).description);
    }
    watchers
        .leasedKeysDeleted()
        .forEach(
            (key, revision) -> {
              long lease = Objects.requireNonNull(leases.get(key), key);
              steps.putIfAbsent(revision, () -> history.endLease(revision, lease));
            });
    steps.values().forEach(Runnable::run);
    return history;
  }

  private static void replay(EtcdHistory history, RecordedWrite write, long revision) {
    if (write.definiteFailure != null) {
      check(
          false,
          "%s took effect, though it failed with %s",
          write.description,
          write.definiteFailure.text());
    }
    check(
        revision > write.revisionBeforeCall,
        "%s took effect before it was called",
        write.description);
    String expected = history.apply(revision, write.txn);
    String actual = write.response == null ? expected : EtcdHistory.format(write.response);
    check(
        actual.equals(expected),
        "%s returned %s, expected %s",
        write.description,
        actual,
        expected);
  }
}
