package dev.dcore.sim.crdt;

import dev.dcore.kernel.annotations.Api;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks an eventually consistent store: that replicas converge, that no acknowledged update is
/// lost, that no deleted value reappears, and that sessions get their guarantees.
///
/// ```java
/// var history = ReplicaHistory.<String, Integer>keepingConcurrentWrites();
/// var ann = history.session("ann");
/// ann.write("cart", 1).acknowledged();
/// ann.read("cart").returned(List.of(1));
/// history.settled("n1", Map.of("cart", List.of(1)));
/// history.settled("n2", Map.of("cart", List.of(1)));
/// history.check();
/// ```
///
/// The store is modelled as a map from keys to sets of values, and every write must have a unique
/// value. This model fits registers and maps directly. For a set, treat each element as a key; for
/// a counter, treat each increment as a value.
///
/// Report events in the order in which they happen. The checker flags only results that no valid
/// execution could produce, and does not have to search through possible orderings. Confined to one
/// thread.
///
/// @param <K> the type of the keys, which are compared with `equals`
/// @param <V> the type of the values, which are compared with `equals`
@Api
public final class ReplicaHistory<K, V> {
  /// Maximum number of anomalies to report. Later anomalies are mostly consequences of the first.
  private static final int ANOMALIES_MAX = 20;

  private final boolean lastWriterWins;
  private final Map<K, KeyHistory<V>> keys = new LinkedHashMap<>();
  private final Set<Anomaly> anomalies = new LinkedHashSet<>();
  private final Map<K, Set<V>> firstState = new LinkedHashMap<>();
  private final List<String> settled = new ArrayList<>();

  private ReplicaHistory(boolean lastWriterWins) {
    this.lastWriterWins = lastWriterWins;
  }

  /// Returns a history of a store in which an update supersedes only the values that its replica
  /// has seen, as in an observed-remove set or a multi-value register.
  public static <K, V> ReplicaHistory<K, V> keepingConcurrentWrites() {
    return new ReplicaHistory<>(false);
  }

  /// Returns a history of a store that resolves conflicts by timestamp. In such a store, an update
  /// may also supersede values that its replica has not seen, even values that were written later.
  public static <K, V> ReplicaHistory<K, V> lastWriterWins() {
    return new ReplicaHistory<>(true);
  }

  /// Begins a session with all four session guarantees: read your writes, monotonic reads,
  /// monotonic writes, and writes follow reads.
  public Session<K, V> session(String name) {
    return session(name, EnumSet.allOf(SessionGuarantee.class));
  }

  /// Begins a session with only these guarantees.
  public Session<K, V> session(String name, Collection<SessionGuarantee> guarantees) {
    Set<SessionGuarantee> guaranteeSet = EnumSet.noneOf(SessionGuarantee.class);
    guaranteeSet.addAll(guarantees);
    return new Session<>(name, guaranteeSet, this::key);
  }

  /// Reports the final state of a replica. Call this for every replica, once updates and faults
  /// have ended and the replicas have had time to converge.
  ///
  /// @param state the replica's values by key. Keys without a value may be omitted
  public void settled(String replica, Map<K, ? extends Collection<? extends V>> state) {
    state.keySet().forEach(this::key);
    settled.add(replica);
    keys.forEach(
        (key, history) -> {
          Collection<? extends V> found = state.get(key);
          Collection<? extends V> values = found == null ? List.of() : found;
          Set<V> distinct = new LinkedHashSet<>(values);
          Set<V> first =
              firstState.computeIfAbsent(
                  key, _ -> settled.size() == 1 ? distinct : new LinkedHashSet<>());
          if (!first.equals(distinct)) {
            history.report(
                Anomaly.Kind.DIVERGENCE,
                settled.getFirst() + " has " + first + " and " + replica + " has " + values);
          }
          history.checkSettled(values, replica);
        });
  }

  /// Returns the first anomalies so far, in the order in which they were found.
  public List<Anomaly> anomalies() {
    return List.copyOf(anomalies);
  }

  /// Fails if an anomaly has been found.
  ///
  /// @throws AssertionError if there are anomalies; the message lists them
  /// @throws IllegalStateException if there are no anomalies, but `settled` has not been called
  public void check() {
    if (!anomalies.isEmpty()) {
      throw new AssertionError(
          anomalies.stream().map(Anomaly::toString).collect(Collectors.joining("\n")));
    }
    if (settled.isEmpty()) {
      throw new IllegalStateException("no final state is known: call settled for each replica");
    }
  }

  private KeyHistory<V> key(K key) {
    return keys.computeIfAbsent(
        key, _ -> new KeyHistory<>(String.valueOf(key), lastWriterWins, this::report));
  }

  private void report(Anomaly anomaly) {
    if (anomalies.size() < ANOMALIES_MAX) {
      anomalies.add(anomaly);
    }
  }
}
