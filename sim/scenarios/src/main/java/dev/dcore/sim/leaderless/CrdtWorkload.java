package dev.dcore.sim.leaderless;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.sim.crdt.Session;
import dev.dcore.sim.crdt.Update;
import dev.dcore.sim.leaderless.Data.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Makes random calls on any replica and at every consistency level, and records each in the
/// history. Every written value is unique, so a read identifies the writes that it reflects.
///
/// A few hot keys provoke conflicts. All other keys are used briefly and then left alone, because a
/// later write would hide a value that was lost or resurrected.
final class CrdtWorkload {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long PAUSE_MEAN_NANOS = Duration.ofMillis(90).toNanos();

  /// The mean of an occasional short pause between calls. It is about as long as a disk sync, so
  /// such calls share a batch.
  private static final long SHORT_PAUSE_MEAN_NANOS = Duration.ofMillis(1).toNanos();

  private static final int HOT_KEYS = 3;

  /// Keys that are not hot come from a sliding window of this size. The window advances by one key
  /// every [#CALLS_PER_KEY] calls.
  private static final int WINDOW_KEYS = 6;

  private static final int CALLS_PER_KEY = 5;

  /// Maximum number of keys in a bulk write. This is enough to fill several leaves of the
  /// anti-entropy hash tree. If the values are padded, it also fills several messages.
  private static final int BURST_KEYS_MAX = 120;

  private static final int PADDING_BYTES_MAX = 8 << 10;

  /// The possible times to live. The shortest expires between two calls on a key, and the longest
  /// outlasts a fault.
  private static final List<Long> TTLS_MILLIS = List.of(50L, 300L, 2_000L, 10_000L);

  private final CrdtCluster cluster;
  private final CrdtSafetyChecker safety;
  private final Choice random;
  private final Choice ttls;
  private final double expiringProbability;
  private final double quorumProbability;
  private final double deleteProbability;
  private final Map<ObjectId, Integer> additions = new LinkedHashMap<>();
  private int burstsLeft;
  private long lastValue;
  private int calls;

  /// When the last delayed follow-up call is due.
  private long dueNanos;

  /// The key of the previous call. The next call often reuses it, to race with an update that is
  /// still being replicated.
  private int lastKey;

  private Consumer<Replica> onAcknowledged = _ -> {};

  CrdtWorkload(CrdtCluster cluster) {
    this.cluster = cluster;
    this.safety = cluster.safety;
    Choices choices = cluster.simulation.choices("clients");
    this.random = choices.choice("call");
    this.ttls = choices.choice("ttl");
    this.expiringProbability = choices.choice("expiring").chance(0.3) ? 0.5 : 0;
    this.quorumProbability = choices.choice("quorum-share").below(4) * 0.2;
    this.deleteProbability = choices.choice("delete-share").between(1, 3) * 0.15;
    this.burstsLeft = choices.choice("bursts").chance(0.2) ? 2 : 0;
  }

  /// Makes calls until the given time.
  void runUntil(long endNanos) {
    long pause = random.exponential(random.chance(0.3) ? SHORT_PAUSE_MEAN_NANOS : PAUSE_MEAN_NANOS);
    if (cluster.simulation.queue().nowNanos() + pause < endNanos) {
      cluster.simulation.queue().in(pause, () -> callAndContinue(endNanos));
    }
  }

  /// Returns whether all delayed follow-up calls have been made.
  boolean isOver() {
    return cluster.simulation.queue().nowNanos() > dueNanos;
  }

  private void callAfter(long nanos, Replica replica, Runnable call) {
    dueNanos = Math.max(dueNanos, cluster.simulation.queue().nowNanos() + nanos);
    replica.after(nanos, call);
  }

  /// Registers an action to run once, when the next update is acknowledged. The action receives the
  /// replica that acknowledged the update.
  void onNextAcknowledgement(Consumer<Replica> action) {
    onAcknowledged = action;
  }

  /// Makes a write to a key that the random calls do not use.
  Row writeNewKey(Replica replica, Consistency level) {
    Row key = new Row(Data.MAP, "new" + lastValue);
    put(replica, List.of(key), 0, level, () -> {});
    return key;
  }

  /// Returns whether this run writes values with a time to live.
  boolean usesTtls() {
    return expiringProbability > 0;
  }

  /// Writes an expiring value that no random call replaces.
  void writeExpiring(Replica replica, Duration ttl) {
    Row key = new Row(Data.MAP, "new" + lastValue);
    put(replica, List.of(key), 0, ttl.toMillis(), Consistency.ONE, () -> {});
  }

  /// Overwrites, at level `ONE`, an existing key that the random calls no longer use. Does nothing
  /// if there is no such key.
  void overwriteOldKey(Replica replica) {
    IntStream.range(HOT_KEYS, HOT_KEYS + calls / CALLS_PER_KEY)
        .mapToObj(i -> new Row(Data.MAP, "k" + i))
        .filter(key -> !replica.mirror().getOrDefault(key, List.of()).isEmpty())
        .findFirst()
        .ifPresent(key -> put(replica, List.of(key), 0, Consistency.ONE, () -> {}));
  }

  /// Deletes or reads a key at level `MAJORITY`.
  void readOrDeleteAtMajority(Replica replica, Row key, boolean deletes) {
    if (deletes) {
      delete(replica, List.of(key), Consistency.MAJORITY, () -> {});
    } else {
      read(replica, key, Consistency.MAJORITY);
    }
  }

  private void callAndContinue(long endNanos) {
    Replica replica = cluster.all().get(random.below(cluster.all().size()));
    if (replica.process.running()) {
      call(replica);
    }
    runUntil(endNanos);
  }

  private void call(Replica replica) {
    calls++;
    Consistency level = level();
    ObjectId counter = Data.COUNTERS.get(random.below(Data.COUNTERS.size()));
    int cold = HOT_KEYS + calls / CALLS_PER_KEY + random.below(WINDOW_KEYS);
    if (!random.chance(0.4)) {
      lastKey = random.chance(0.3) ? random.below(HOT_KEYS) : cold;
    }
    Row key = new Row(Data.MAP, "k" + lastKey);
    if (random.chance(0.3)) {
      read(replica, random.chance(0.2) ? new Row(counter, "") : key, level);
    } else if (random.chance(0.3) && additions.getOrDefault(counter, 0) < Data.ADDITIONS_MAX - 2) {
      add(replica, counter, level);
      if (counter.equals(Data.QUOTA.object()) && random.chance(0.3)) {
        deleteCounter(cluster.all().get(random.below(cluster.founders())), level());
      }
    } else if (random.chance(deleteProbability)) {
      delete(replica, List.of(key), level, () -> followUp(key, level));
    } else if (random.chance(0.1)) {
      readAndReplace(replica, key);
    } else if (burstsLeft > 0 && random.chance(0.03)) {
      burst(replica, level);
    } else {
      boolean expires = expiringProbability > 0 && ttls.chance(expiringProbability);
      long ttlMillis = expires ? TTLS_MILLIS.get(ttls.below(TTLS_MILLIS.size())) : 0;
      put(replica, List.of(key), 0, ttlMillis, level, () -> followUp(key, level));
    }
  }

  private Consistency level() {
    if (!random.chance(quorumProbability)) {
      return Consistency.ONE;
    }
    return random.chance(0.7)
        ? Consistency.MAJORITY
        : random.chance(0.5) ? Consistency.ALL : Consistency.of(2);
  }

  private Session<Row, Long> session(Replica replica, Consistency level) {
    if (level.equals(Consistency.ONE)) {
      return replica.client();
    } else if (level.equals(Consistency.MAJORITY)) {
      return safety.majorities();
    }
    return level.equals(Consistency.ALL) ? safety.writeAll() : safety.noGuaranteesSession();
  }

  private void read(Replica replica, Row key, Consistency level) {
    Session.Read<Long> sessionRead =
        level.equals(Consistency.ONE)
            ? replica.read(replica.client(), key)
            : replica.readAtQuorum(session(replica, level), key);
    Session.Read<Long> writeAllSessionRead = replica.read(safety.writeAll(), key);
    replica.ask(
        new Questions.Read(key.object(), key.bytes(), level, TIMEOUT_NANOS),
        (Entry entry) -> {
          sessionRead.returned(Data.values(key.object(), entry));
          writeAllSessionRead.returned(Data.values(key.object(), entry));
          followUp(key, level);
        });
  }

  /// After a majority call, usually reads the key again at once from a random replica. A later read
  /// could miss a quorum bug, because background replication would have hidden it.
  private void followUp(Row key, Consistency level) {
    if (level.equals(Consistency.MAJORITY) && random.chance(0.7)) {
      Replica reader = cluster.all().get(random.below(cluster.all().size()));
      reader.after(0, () -> read(reader, key, level));
    }
  }

  private void burst(Replica replica, Consistency level) {
    String prefix = "burst" + burstsLeft-- + "-";
    List<Row> keys =
        IntStream.rangeClosed(0, random.below(BURST_KEYS_MAX))
            .mapToObj(i -> new Row(Data.MAP, prefix + i))
            .toList();
    put(replica, keys, random.chance(0.3) ? random.below(PADDING_BYTES_MAX) : 0, level, () -> {});
    if (random.chance(0.5)) {
      List<Row> half = keys.subList(keys.size() / 2, keys.size());
      callAfter(
          random.exponential(TIMEOUT_NANOS), replica, () -> delete(replica, half, level, () -> {}));
    }
  }

  /// Writes a new, unique value to each key.
  ///
  /// @param onSuccess a callback that runs synchronously if and when the node acknowledges the call
  void put(
      Replica replica, List<Row> keys, int paddingBytes, Consistency level, Runnable onSuccess) {
    put(replica, keys, paddingBytes, 0, level, onSuccess);
  }

  private void put(
      Replica replica,
      List<Row> keys,
      int paddingBytes,
      long ttlMillis,
      Consistency level,
      Runnable onSuccess) {
    List<Change> changes = new ArrayList<>();
    List<Update<Long>> updates = new ArrayList<>();
    for (Row key : keys) {
      updates.add(write(session(replica, level), replica, key));
      changes.add(new Change.Put(key.bytes(), Data.value(lastValue, paddingBytes)));
      if (ttlMillis > 0) {
        cluster.expiries.onWriting(key, lastValue, ttlMillis);
      }
    }
    callAndRecordReplaced(
        replica,
        keys,
        updates,
        () -> update(replica, Data.MAP, changes, ttlMillis, updates, level, onSuccess));
  }

  void delete(Replica replica, List<Row> keys, Consistency level, Runnable onSuccess) {
    List<Change> changes =
        keys.stream().<Change>map(key -> new Change.Delete(key.bytes())).toList();
    List<Update<Long>> updates = keys.stream().map(session(replica, level)::delete).toList();
    callAndRecordReplaced(
        replica,
        keys,
        updates,
        () -> update(replica, Data.MAP, changes, 0, updates, level, onSuccess));
  }

  void add(Replica replica, ObjectId counter, Consistency level) {
    int addition = additions.merge(counter, 1, Integer::sum) - 1;
    Update<Long> update = session(replica, level).add(new Row(counter, ""), (long) addition);
    cluster.discards.onWriting(replica, new Row(counter, ""), addition, update);
    if (counter.equals(Data.QUOTA.object())) {
      cluster.resets.onAdding(replica, addition);
    }
    Change change = new Change.Add(Data.amount(addition));
    update(replica, counter, List.of(change), 0, List.of(update), level, () -> {});
  }

  void deleteCounter(Replica replica, Consistency level) {
    Row key = Data.QUOTA;
    List<Update<Long>> deletion = List.of(safety.noGuaranteesSession().delete(key));
    List<Change> changes = List.of(new Change.Delete(key.bytes()));
    ReplacedValues replaced =
        peekAndCall(
            replica,
            List.of(key),
            () -> update(replica, key.object(), changes, 0, deletion, level, () -> {}));
    if (replaced.exact) {
      // A concurrent addition may let some of the deleted additions survive, so the history needs
      // two entries. The real deletion starts out replacing nothing. At the end of the run, the
      // `Resets` checker adds the additions that it had to remove. A second deletion, with an
      // unknown outcome, permits the removal of all additions that the replica held.
      var _ = deletion.getFirst().replaces(List.of());
      safety.noGuaranteesSession().delete(key).replaces(replaced.values.getFirst()).indeterminate();
    }
    cluster.resets.onDeleting(replica, replaced.values.getFirst(), deletion.getFirst());
  }

  /// Allocates the next unique value, and records its write in the history.
  private Update<Long> write(Session<Row, Long> session, Replica replica, Row key) {
    Update<Long> update = session.write(key, ++lastValue);
    cluster.discards.onWriting(replica, key, lastValue, update);
    return update;
  }

  /// Runs a call, and records in each update which values it replaces.
  private void callAndRecordReplaced(
      Replica replica, List<Row> keys, List<Update<Long>> updates, Runnable call) {
    ReplacedValues replaced = peekAndCall(replica, keys, call);
    for (int i = 0; i < keys.size(); i++) {
      List<Long> values = replaced.values.get(i);
      var _ =
          replaced.exact ? updates.get(i).replaces(values) : updates.get(i).replacesAtLeast(values);
    }
  }

  /// The values that a call replaces, for each of its keys. Unless `exact` is set, the call may
  /// replace other values too.
  private record ReplacedValues(List<List<Long>> values, boolean exact) {}

  /// Runs a call, and returns the values that the replica held for each key just before. The result
  /// is exact if the replica had no unsaved state and applied the call immediately.
  private static ReplacedValues peekAndCall(Replica replica, List<Row> keys, Runnable call) {
    Status before = replica.isSaved() ? replica.status() : null;
    List<List<Long>> replaced = keys.stream().map(replica::peek).toList();
    call.run();
    Status after = replica.status();
    boolean exact =
        before != null
            && after != null
            && keys.stream().noneMatch(replica::mayHide)
            && after.counts().updates() == before.counts().updates() + keys.size();
    return new ReplacedValues(replaced, exact);
  }

  private void readAndReplace(Replica replica, Row key) {
    long thinkingNanos = random.exponential(PAUSE_MEAN_NANOS);
    replica.ask(
        new Questions.Read(Data.MAP, key.bytes(), Consistency.ONE, TIMEOUT_NANOS),
        (Entry seen) -> callAfter(thinkingNanos, replica, () -> replace(replica, key, seen)));
  }

  private void replace(Replica replica, Row key, Entry seen) {
    Update<Long> update =
        write(safety.noGuaranteesSession(), replica, key).replaces(Data.values(Data.MAP, seen));
    Change change = new Change.Replace(key.bytes(), seen.dots(), Data.value(lastValue, 0));
    update(replica, Data.MAP, List.of(change), 0, List.of(update), Consistency.ONE, () -> {});
  }

  private void update(
      Replica replica,
      ObjectId object,
      List<Change> changes,
      long ttlMillis,
      List<Update<Long>> updates,
      Consistency level,
      Runnable onSuccess) {
    if (!replica.process.running()) {
      updates.forEach(Update::rejected);
      return;
    }
    int copiesMin = level.required(cluster.config.replicasMin());
    boolean isMajority = level.equals(Consistency.MAJORITY);
    Predicate<Replica> holders = each -> !isMajority || cluster.counts(each);
    int copies = level.required((int) cluster.members().stream().filter(holders).count());
    var outcome = safety.begin(replica, copiesMin, copies, holders, updates);
    replica.process.ask(
        new Questions.Update(
            object, changes, level, TIMEOUT_NANOS, Questions.Update.ANYONE, ttlMillis),
        answer -> {
          outcome.accept(answer);
          if (answer.ok()) {
            if (isMajority) {
              cluster.discards.onAcknowledgedByMajority(updates);
            }
            onAcknowledged.accept(replica);
            onAcknowledged = _ -> {};
            onSuccess.run();
          }
        });
  }
}
