package dev.dcore.sim.crdt;

import static dev.dcore.sim.crdt.SessionGuarantee.MONOTONIC_READS;
import static dev.dcore.sim.crdt.SessionGuarantee.MONOTONIC_WRITES;
import static dev.dcore.sim.crdt.SessionGuarantee.READ_YOUR_WRITES;
import static dev.dcore.sim.crdt.SessionGuarantee.WRITES_FOLLOW_READS;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.sim.crdt.Anomaly.Kind;
import dev.dcore.sim.crdt.KeyHistory.Knowledge;
import dev.dcore.sim.crdt.KeyHistory.View;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A client session in a [ReplicaHistory]: a group of operations that must satisfy session
/// guarantees such as read-your-writes. Record each operation before you invoke it.
///
/// A session's operations may overlap, because each operation is checked only against those that
/// ended before it began. Several clients can therefore share one session, provided that their
/// quorums intersect.
///
/// @param <K> the type of the keys
/// @param <V> the type of the values
@Api
public final class Session<K, V> {
  /// A read in flight. Nothing needs to be reported if it fails.
  @FunctionalInterface
  public interface Read<V> {
    /// Reports the values that the read returned. The collection is empty if the key is absent, and
    /// has several elements if there were concurrent writes.
    void returned(Collection<? extends V> values);
  }

  private final String name;
  private final Set<SessionGuarantee> guarantees;
  private final Function<K, KeyHistory<V>> keys;
  private final Map<K, View> views = new LinkedHashMap<>();

  /// This session's recent writes and deletions. The session guarantees imply that each of them
  /// supersedes the values that the session wrote or read earlier. They are listed here so that
  /// [#end] can withdraw this assumption from the updates that are still in flight.
  private final List<Update<V>> inferredUpdates = new ArrayList<>();

  Session(String name, Set<SessionGuarantee> guarantees, Function<K, KeyHistory<V>> keys) {
    this.name = name;
    this.guarantees = guarantees;
    this.keys = keys;
  }

  /// Begins a write that replaces the values of a key.
  ///
  /// @param value the new value, which must differ from all other values written to this key
  public Update<V> write(K key, V value) {
    return replace(key, value);
  }

  /// Begins a deletion of the values of a key.
  public Update<V> delete(K key) {
    return replace(key, null);
  }

  /// Begins a write that replaces nothing, such as an increment or an addition to a grow-only set.
  ///
  /// @param value the added value, which must differ from all other values written to this key
  public Update<V> add(K key, V value) {
    return keys.apply(key).begin(view(key), value, new BitSet()).replaces(List.of());
  }

  /// Records that the store is allowed to lose this value. The permission covers only this value. A
  /// deletion, in contrast, would also allow reads to omit the older values that it replaced.
  public Update<V> discard(K key, V value) {
    return keys.apply(key).discard(view(key), value);
  }

  private Update<V> replace(K key, @Nullable V value) {
    View view = view(key);
    BitSet past = new BitSet();
    if (guarantees.contains(MONOTONIC_WRITES)) {
      view.fromUpdates().addTo(past);
    }
    if (guarantees.contains(WRITES_FOLLOW_READS)) {
      view.fromReads().addTo(past);
    }
    Update<V> update = keys.apply(key).begin(view, value, past);
    inferredUpdates.removeIf(earlier -> !earlier.isPending());
    inferredUpdates.add(update);
    return update;
  }

  /// Begins a read of a key.
  public Read<V> read(K key) {
    KeyHistory<V> history = keys.apply(key);
    View view = view(key);
    Knowledge fromUpdates = view.fromUpdates().copy();
    Knowledge fromReads = view.fromReads().copy();
    return values -> {
      BitSet found = history.identify(values, name);
      history.checkOrder(found, name);
      BitSet superseded = history.past(found);
      if (guarantees.contains(READ_YOUR_WRITES)) {
        // Do not expect writes that an earlier read has already shown to be superseded.
        fromUpdates.written().andNot(fromReads.superseded());
        Kind kind = Kind.READ_YOUR_WRITES;
        superseded.or(history.checkReflects(found, fromUpdates, name, kind, kind));
      }
      if (guarantees.contains(MONOTONIC_READS)) {
        Kind kind = Kind.MONOTONIC_READS;
        superseded.or(history.checkReflects(found, fromReads, name, kind, kind));
      }
      view.fromReads().written().or(found);
      view.fromReads().superseded().or(superseded);
    };
  }

  /// Stops checking the session's guarantees, even for operations that are already in flight. Call
  /// this after a fault under which the protocol does not promise these guarantees, such as the
  /// loss of the session's replica. Acknowledged updates must still survive; see
  /// [Update#indeterminate].
  public void end() {
    guarantees.clear();
    inferredUpdates.stream().filter(Update::isPending).forEach(Update::dropInferredPast);
  }

  private View view(K key) {
    return views.computeIfAbsent(key, _ -> new View(name, new Knowledge(), new Knowledge()));
  }
}
