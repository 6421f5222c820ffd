package dev.dcore.sim.crdt;

import dev.dcore.sim.crdt.Anomaly.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records the updates of one key in a [ReplicaHistory], and checks reads against them. An update
/// *supersedes* the writes whose values it overwrites or deletes. Its `past` is the set of writes
/// that it is certain to supersede. A set of writes is stored as a bit set of their indexes.
///
/// A read must obey two rules:
///
/// - A write that is known to be superseded must be absent.
/// - A write that is known to have happened must be present, unless its absence can be explained.
///
/// There are two valid explanations. The test may have *discarded* the value, which means that it
/// allowed the store to lose it. Or the write may have been superseded, directly or through a chain
/// of updates, by a deletion or by a value that the read returned.
final class KeyHistory<V> {
  /// The writes that are known to have happened, and those that are known to be superseded.
  record Knowledge(BitSet written, BitSet superseded) {
    Knowledge() {
      this(new BitSet(), new BitSet());
    }

    Knowledge copy() {
      return new Knowledge((BitSet) written.clone(), (BitSet) superseded.clone());
    }

    void learn(int update, boolean isWrite, BitSet past) {
      written.set(update, isWrite);
      superseded.or(past);
    }

    void addTo(BitSet target) {
      target.or(written);
      target.or(superseded);
    }
  }

  /// What one session knows about the key.
  ///
  /// @param fromUpdates what the session has learned from its own updates
  /// @param fromReads what the session has learned from its reads
  record View(String session, Knowledge fromUpdates, Knowledge fromReads) {}

  private final String key;
  private final boolean lastWriterWins;
  private final Consumer<Anomaly> anomalies;
  private final List<Update<V>> updates = new ArrayList<>();
  private final Map<V, Update<V>> writes = new LinkedHashMap<>();
  private final Map<V, List<Update<V>>> discards = new LinkedHashMap<>();
  private final BitSet everRead = new BitSet();

  KeyHistory(String key, boolean lastWriterWins, Consumer<Anomaly> anomalies) {
    this.key = key;
    this.lastWriterWins = lastWriterWins;
    this.anomalies = anomalies;
  }

  Update<V> begin(View view, @Nullable V value, BitSet past) {
    Update<V> update = new Update<>(this, view, updates.size(), value, past);
    if (value != null && writes.putIfAbsent(value, update) != null) {
      throw new IllegalArgumentException(
          value + " is written to " + key + " twice: give each write a unique value");
    }
    updates.add(update);
    return update;
  }

  Update<V> discard(View view, V value) {
    Update<V> discard = begin(view, null, new BitSet()).replaces(List.of());
    discards.computeIfAbsent(value, _ -> new ArrayList<>()).add(discard);
    return discard;
  }

  /// Returns the *horizon* of an update that completes now. The update can supersede only writes
  /// whose index is below its horizon, which normally means writes that have already begun. With
  /// last-writer-wins there is no such limit: a fast clock can give the update a higher timestamp
  /// than later writes.
  int horizon() {
    return lastWriterWins ? Integer.MAX_VALUE : updates.size();
  }

  void onRejected(Update<V> update) {
    if (everRead.get(update.index)) {
      report(Kind.PHANTOM, update + " is rejected after it was read");
    }
  }

  /// Returns the writes of these values, ignoring values that were never written.
  BitSet writesOf(Collection<? extends V> values) {
    BitSet found = new BitSet();
    values.stream()
        .map(writes::get)
        .filter(Objects::nonNull)
        .forEach(each -> found.set(each.index));
    return found;
  }

  /// Returns the writes that produced the values of a read. Reports a phantom for a value that was
  /// never written, was rejected, or appears twice.
  BitSet identify(Collection<? extends V> values, String reader) {
    BitSet found = new BitSet();
    for (V value : values) {
      Update<V> write = writes.get(value);
      if (write == null || write.isRejected()) {
        String why = write == null ? "was never written" : "was rejected";
        report(Kind.PHANTOM, reader + " finds " + value + ", which " + why);
      } else if (found.get(write.index)) {
        report(Kind.PHANTOM, reader + " finds " + value + " twice");
      } else {
        found.set(write.index);
      }
    }
    everRead.or(found);
    return found;
  }

  /// Returns all writes that the given updates are certain to supersede.
  BitSet past(BitSet indexes) {
    BitSet past = new BitSet();
    indexes.stream().forEach(index -> past.or(updates.get(index).past));
    return past;
  }

  /// Checks that a read does not return both a value and another value that it supersedes.
  void checkOrder(BitSet found, String reader) {
    for (Update<V> later : updates(found)) {
      for (Update<V> earlier : updates(intersection(found, later.past))) {
        boolean sameSession = earlier.view().session().equals(later.view().session());
        report(
            sameSession ? Kind.MONOTONIC_WRITES : Kind.WRITES_FOLLOW_READS,
            reader
                + " finds "
                + earlier.value
                + " together with "
                + later
                + ", which supersedes it");
      }
    }
  }

  /// Checks that a read reflects what was known before it began.
  ///
  /// @param lostKind the kind of anomaly to report if a write is missing
  /// @param resurrectedKind the kind of anomaly to report if a superseded write is present
  /// @return the known writes that the read did not find, and that must therefore have been
  ///   superseded
  BitSet checkReflects(
      BitSet found, Knowledge known, String reader, Kind lostKind, Kind resurrectedKind) {
    for (Update<V> write : updates(intersection(found, known.superseded()))) {
      report(resurrectedKind, reader + " finds " + write + ", which was deleted or replaced");
    }
    BitSet missing = (BitSet) known.written().clone();
    missing.andNot(known.superseded());
    missing.andNot(found);
    for (Update<V> write : updates(missing)) {
      if (!mayBeDiscarded(write) && !mayBeSuperseded(write, found)) {
        List<@Nullable V> values = new ArrayList<>();
        updates(found).forEach(each -> values.add(each.value));
        report(lostKind, reader + " finds " + values + " and misses " + write);
      }
    }
    return missing;
  }

  /// Checks the final values against all acknowledged updates.
  void checkSettled(Collection<? extends V> values, String replica) {
    Knowledge acknowledged = new Knowledge();
    for (Update<V> update : updates) {
      if (update.isAcknowledged()) {
        acknowledged.learn(update.index, update.value != null, update.past);
      }
    }
    BitSet found = identify(values, replica);
    checkOrder(found, replica);
    BitSet _ = checkReflects(found, acknowledged, replica, Kind.LOST_UPDATE, Kind.RESURRECTION);
  }

  private boolean mayBeDiscarded(Update<V> write) {
    return discards.getOrDefault(write.value, List.of()).stream()
        .anyMatch(each -> !each.isRejected());
  }

  private boolean mayBeSuperseded(Update<V> write, BitSet found) {
    BitSet reached = new BitSet();
    reached.set(write.index);
    Deque<Update<V>> chain = new ArrayDeque<>(List.of(write));
    while (!chain.isEmpty()) {
      Update<V> earlier = chain.remove();
      for (Update<V> later : updates) {
        if (!reached.get(later.index) && !later.isRejected() && later.maySupersede(earlier)) {
          if (later.value == null || found.get(later.index)) {
            return true;
          }
          reached.set(later.index);
          chain.add(later);
        }
      }
    }
    return false;
  }

  private List<Update<V>> updates(BitSet indexes) {
    return indexes.isEmpty() ? List.of() : indexes.stream().mapToObj(updates::get).toList();
  }

  private static BitSet intersection(BitSet one, BitSet other) {
    BitSet both = (BitSet) one.clone();
    both.and(other);
    return both;
  }

  void report(Kind kind, String message) {
    anomalies.accept(new Anomaly(kind, "in " + key + ", " + message));
  }
}
