package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/// Executes a transaction with optimistic concurrency control. It reads the keys, evaluates the
/// comparisons locally, and sends the writes in one ZooKeeper `multi` together with version checks.
/// If a check fails, the `multi` has no effect and the transaction is retried.
///
/// Invariant: the writes take effect only if the compared keys are unchanged.
///
/// Checking the keys' own versions is not enough, because ZooKeeper cannot check that a znode is
/// absent, and a recreated znode starts at version 0 again. Each key is therefore hashed to one of
/// a fixed set of *guard* znodes ([Space]). Creating a key increments its guard's version, and a
/// transaction also checks the guards of the keys that it depends on.
record Transaction(KvMutation.Txn txn, Call call, Space space, Leases leases) {
  /// Maximum number of keys that one range deletion removes. If the paths are long, no more fit
  /// into one request.
  private static final int DELETED_MAX = 1_000;

  /// Maximum number of slashes in a key. Each slash creates a directory znode, and directories are
  /// expensive: a scan needs two requests for each one, and the servers remove only one level of
  /// empty directories per minute.
  static final int SLASHES_MAX = 64;

  /// Estimated size of an operation, excluding its path and value. Most of it is the ACL.
  private static final int STEP_BYTES = 120;

  KvAnswer execute() throws KvStoreFailed, InterruptedException {
    boolean thenWrites = writes(txn.then());
    boolean otherwiseWrites = writes(txn.otherwise());
    // A server may return stale data. If a branch writes, the version checks in its multi detect
    // that. A read-only branch has no multi, so it needs a barrier: a dummy write that forces the
    // server to catch up before we read.
    boolean needsBarrier = !thenWrites && !otherwiseWrites;
    while (true) {
      long now = needsBarrier ? call.barrier() : call.seen();
      Map<String, @Nullable Znode> snapshot = read();
      boolean succeeded = true;
      for (KvCompare compare : txn.compares()) {
        succeeded &= compare.holds(item(compare.key(), snapshot));
      }
      List<KvOp> branch = succeeded ? txn.then() : txn.otherwise();
      boolean writes = succeeded ? thenWrites : otherwiseWrites;
      KvAnswer answer = null;
      if (writes) {
        answer = new Plan(snapshot, branch).execute(succeeded, needsBarrier);
      } else if (needsBarrier) {
        answer = answer(now, snapshot, branch, succeeded);
      }
      if (answer != null && (needsBarrier || !(answer instanceof KvAnswer.Failed))) {
        return answer;
      }
      // Try again. A read-only result or a failure has not been validated by a multi and may be
      // based on stale data, so in those cases the next attempt starts with a barrier.
      needsBarrier = !writes || answer != null;
    }
  }

  /// Whether a branch writes.
  ///
  /// @throws KvStoreFailed if it both writes and reads
  private static boolean writes(List<KvOp> steps) throws KvStoreFailed {
    long reads =
        steps.stream()
            .filter(step -> step instanceof KvOp.Get || step instanceof KvOp.Scan)
            .count();
    if (reads != 0 && reads != steps.size()) {
      throw new KvStoreFailed(
          ErrorCode.UNSUPPORTED,
          "with ZooKeeper a transaction's branch cannot both write and read");
    }
    return reads == 0 && !steps.isEmpty();
  }

  /// Reads all keys of the transaction, with their guards, atomically.
  private Map<String, @Nullable Znode> read() throws KvStoreFailed, InterruptedException {
    Set<String> paths = new LinkedHashSet<>();
    for (KvCompare compare : txn.compares()) {
      add(compare.key(), paths);
    }
    for (List<KvOp> branch : List.of(txn.then(), txn.otherwise())) {
      for (KvOp step : branch) {
        switch (step) {
          case KvOp.Put put -> {
            add(put.key(), paths);
            if (put.lease() != 0) {
              paths.addAll(leases.keys().toRead(put.key(), put.lease()));
            }
          }
          case KvOp.Get(byte[] key) -> add(key, paths);
          case KvOp.Delete(KeyRange range) when isSingleKey(range) -> add(range.from(), paths);
          case KvOp.Delete _ -> {
            for (int i = 0; i < Space.GUARDS; i++) {
              paths.add(space.guard(i));
            }
          }
          case KvOp.Scan _ -> {}
        }
      }
    }
    if (call.countPerRequest(List.copyOf(paths)) < paths.size()) {
      throw tooLarge();
    }
    return call.nodes(paths);
  }

  private static KvStoreFailed tooLarge() {
    return new KvStoreFailed(
        ErrorCode.LIMIT_EXCEEDED,
        "the command exceeds ZooKeeper's limit of " + Call.REQUEST_BYTES_MAX + " bytes");
  }

  private void add(byte[] key, Set<String> paths) {
    paths.add(space.node(key));
    paths.add(space.guard(key));
  }

  private static void requireShallow(byte[] key) throws KvStoreFailed {
    long slashes = IntStream.range(0, key.length).filter(at -> key[at] == '/').count();
    if (slashes > SLASHES_MAX) {
      throw new KvStoreFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "the key has %d slashes; with ZooKeeper the limit is %d".formatted(slashes, SLASHES_MAX));
    }
  }

  private static boolean isSingleKey(KeyRange range) {
    return KvOp.isOnly(range) && range.from().length > 0;
  }

  private @Nullable KvItem item(byte[] key, Map<String, @Nullable Znode> snapshot) {
    Znode node = snapshot.get(space.node(key));
    return node == null ? null : space.item(key, node);
  }

  // ----------------------------------------------------------------------------------------- reads

  /// Evaluates a read-only branch.
  ///
  /// @return null if a key changed while a range was being scanned
  private @Nullable KvAnswer answer(
      long now, Map<String, @Nullable Znode> snapshot, List<KvOp> branch, boolean succeeded)
      throws KvStoreFailed, InterruptedException {
    long revision = now;
    for (Znode node : snapshot.values()) {
      revision = node == null ? revision : Math.max(revision, node.stat().getMzxid());
    }
    List<KvAnswer.OfOp> answers = new ArrayList<>();
    boolean scanned = false;
    for (KvOp step : branch) {
      if (step instanceof KvOp.Scan(KeyRange range, int limit, boolean descending)) {
        scanned = true;
        answers.add(
            new Reading(call, space).scan(new KvQuery.Scan(range, limit, descending, 0), true));
      } else if (step instanceof KvOp.Get(byte[] key)) {
        KvItem item = item(key, snapshot);
        answers.add(new KvAnswer.Found(revision, item == null ? List.of() : List.of(item), false));
      }
    }
    return scanned && !isSame(snapshot, read())
        ? null
        : new KvAnswer.Decided(revision, succeeded, answers);
  }

  private static boolean isSame(
      Map<String, @Nullable Znode> before, Map<String, @Nullable Znode> after) {
    return before.entrySet().stream()
        .allMatch(each -> revision(each.getValue()) == revision(after.get(each.getKey())));
  }

  private static long revision(@Nullable Znode node) {
    return node == null ? 0 : node.stat().getMzxid();
  }

  // ---------------------------------------------------------------------------------------- writes

  /// Translates a writing branch into one `multi`, conditional on what was read.
  private final class Plan {
    private static final long ABSENT = -1;

    private final Map<String, @Nullable Znode> snapshot;
    private final List<KvOp> branch;

    /// Maps the path of each key that the branch has written so far to the key's lease. The value
    /// is 0 if the key has no lease, or [#ABSENT] if the key was deleted.
    private final Map<String, Long> leaseOf = new HashMap<>();

    /// The paths of the keys that the branch creates. They need no guard check, because the
    /// creation itself fails if the key exists.
    private final Set<String> createdPaths = new HashSet<>();

    /// The guards whose versions must be unchanged.
    private final Set<String> guards = new LinkedHashSet<>();

    private final List<Op> writes = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();

    /// Each lease has an index of its keys ([LeasedKeys]). This is the total size of the keys that
    /// the branch writes to those indexes.
    private int memberBytes;

    Plan(Map<String, @Nullable Znode> snapshot, List<KvOp> branch) {
      this.snapshot = snapshot;
      this.branch = branch;
    }

    /// Builds the answer to one step from the results of the `multi`.
    private interface Outcome {
      KvAnswer.OfOp answer(long revision, List<OpResult> results);
    }

    /// Builds the `multi` and commits it.
    ///
    /// @param succeeded whether all comparisons of the transaction were true
    /// @param afterBarrier whether the keys were read after a barrier. If so, a failure is final
    /// @return the answer, or null if there was a conflict and the caller must start again
    @Nullable KvAnswer execute(boolean succeeded, boolean afterBarrier)
        throws KvStoreFailed, InterruptedException {
      for (KvOp step : branch) {
        KvAnswer failed =
            switch (step) {
              case KvOp.Put put -> put(put);
              case KvOp.Delete(KeyRange range) -> delete(range);
              case KvOp.Get _, KvOp.Scan _ ->
                  throw new IllegalStateException("unexpected read in a branch that writes");
            };
        if (failed != null) {
          return failed;
        }
      }
      KvAnswer leaseFailure = bind(afterBarrier);
      if (leaseFailure != null) {
        return leaseFailure;
      }
      List<Op> steps = checks();
      if (steps == null) {
        // A guard is missing. Create the missing znodes, and let the caller retry.
        call.makeSpace();
        return null;
      }
      int first = steps.size();
      steps.addAll(writes);
      // End with a dummy write, whose result tells us the transaction's revision.
      steps.add(space.tick());
      if (bytes(steps) > Call.REQUEST_BYTES_MAX) {
        throw tooLarge();
      }
      List<OpResult> results = call.commit(steps);
      if (results == null) {
        return null;
      }
      List<OpResult> written = results.subList(first, results.size());
      long revision = call.revision(results);
      return new KvAnswer.Decided(
          revision,
          succeeded,
          outcomes.stream().map(outcome -> outcome.answer(revision, written)).toList());
    }

    /// Attaches each written key to the lease that its last put specified.
    ///
    /// @return a failure, or null on success
    private @Nullable KvAnswer bind(boolean afterBarrier)
        throws KvStoreFailed, InterruptedException {
      Map<Long, Integer> newMembers = new HashMap<>();
      leaseOf.forEach(
          (path, lease) -> {
            if (lease > 0) {
              byte[] key = space.key(path);
              writes.addAll(leases.keys().bind(key, lease, snapshot, call));
              memberBytes += key.length;
              newMembers.merge(
                  lease, snapshot.get(space.member(lease, path)) == null ? 1 : 0, Integer::sum);
            }
          });
      for (Map.Entry<Long, Integer> each : newMembers.entrySet()) {
        long lease = each.getKey();
        Znode members = snapshot.get(space.members(lease));
        if (members == null) {
          return Leases.missing(lease, call);
        }
        int addedKeys = each.getValue();
        // If the lease seems full, makeRoom removes stale entries from its index. That is
        // expensive, so it is done only on the final attempt, which follows a barrier.
        if (!leases.keys().admit(lease, members.stat(), addedKeys)
            && !(afterBarrier && leases.keys().makeRoom(lease, addedKeys, call))) {
          return new KvAnswer.Failed(call.seen(), KvFailure.LEASE_FULL, LeasedKeys.KEYS_MAX);
        }
        // Check that the lease still exists. In ZooKeeper, -1 matches any version.
        writes.add(Op.check(space.leaseNode(lease), -1));
      }
      return null;
    }

    private int bytes(List<Op> steps) {
      int bytes = memberBytes + steps.size() * STEP_BYTES;
      for (Op step : steps) {
        bytes += Call.bytes(step.getPath());
      }
      for (KvOp step : branch) {
        bytes += step instanceof KvOp.Put put ? put.value().length : 0;
      }
      return bytes;
    }

    private boolean exists(String path) {
      Long lease = leaseOf.get(path);
      return lease == null ? snapshot.get(path) != null : lease != ABSENT;
    }

    /// Adds the operations for a put to the plan.
    ///
    /// @return a failure, or null on success
    private @Nullable KvAnswer put(KvOp.Put put) throws KvStoreFailed {
      if (put.lease() != 0 && snapshot.get(space.leaseNode(put.lease())) == null) {
        return Leases.missing(put.lease(), call);
      }
      String path = space.node(put.key());
      int at = writes.size();
      if (exists(path)) {
        guards.add(space.guard(put.key()));
        writes.add(Op.setData(path, put.value(), -1));
        outcomes.add(
            (revision, results) ->
                new KvAnswer.Stored(
                    revision,
                    Space.version(
                        ((OpResult.SetDataResult) results.get(at)).getStat().getVersion())));
      } else {
        requireShallow(put.key());
        if (!leaseOf.containsKey(path)) {
          createdPaths.add(path);
        }
        writes.add(Op.create(path, put.value(), call.acl(), CreateMode.PERSISTENT));
        writes.add(Op.setData(space.guard(put.key()), Call.NO_BYTES, -1));
        outcomes.add((revision, _) -> new KvAnswer.Stored(revision, 1));
      }
      leaseOf.put(path, put.lease());
      return null;
    }

    /// Adds the operations for a deletion to the plan.
    ///
    /// @return a failure, or null on success
    private @Nullable KvAnswer delete(KeyRange range) throws KvStoreFailed, InterruptedException {
      Set<String> paths = new LinkedHashSet<>();
      if (isSingleKey(range)) {
        String path = space.node(range.from());
        paths.add(path);
        if (!exists(path)) {
          guards.add(space.guard(range.from()));
        }
      } else {
        for (int i = 0; i < Space.GUARDS; i++) {
          guards.add(space.guard(i));
        }
        paths.addAll(new Reading(call, space).nodes(range, DELETED_MAX + 1));
        if (paths.size() > DELETED_MAX) {
          return new KvAnswer.Failed(call.seen(), KvFailure.TOO_MANY_KEYS, DELETED_MAX);
        }
        for (String path : leaseOf.keySet()) {
          if (range.contains(space.key(path))) {
            paths.add(path);
          }
        }
      }
      int before = writes.size();
      for (String path : paths) {
        // A path that is in neither map came from the listing of the range, so it exists.
        boolean listed = !snapshot.containsKey(path) && !leaseOf.containsKey(path);
        if (listed || exists(path)) {
          writes.add(Op.delete(path, -1));
        }
        leaseOf.put(path, ABSENT);
      }
      int deleted = writes.size() - before;
      outcomes.add((revision, _) -> new KvAnswer.Deleted(revision, deleted));
      return null;
    }

    /// The version checks for everything that was read; null if a guard does not exist.
    private @Nullable List<Op> checks() {
      List<Op> checks = new ArrayList<>();
      for (KvCompare compare : txn.compares()) {
        String path = space.node(compare.key());
        Znode node = snapshot.get(path);
        if (node != null) {
          checks.add(Op.check(path, node.stat().getVersion()));
        }
        if (!createdPaths.contains(path)) {
          guards.add(space.guard(compare.key()));
        }
      }
      for (String guard : guards) {
        Znode node = snapshot.get(guard);
        if (node == null) {
          return null;
        }
        checks.add(Op.check(guard, node.stat().getVersion()));
      }
      return checks;
    }
  }
}
