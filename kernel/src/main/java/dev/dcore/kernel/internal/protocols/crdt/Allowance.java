package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Enforces the size limit of a *row* without coordination between replicas. A row holds the
/// concurrent values (*siblings*) of one key. Each replica may fill an equal fraction of
/// [Limits#ROW_BYTES_MAX], so concurrent writes still fit when they are merged. This is O'Neil's
/// escrow method (TODS 1986).
///
/// Create one instance per update, and pass it the update's changes in order.
final class Allowance {
  private final Replica replica;
  private final LocalWriter localWriter;
  private final int replicas;

  /// The bytes that the update's earlier changes add to each row.
  private final Map<Key, Integer> added = new LinkedHashMap<>();

  /// @param replicas the number of replicas among which the size limit is divided. Pass 1 for a
  ///   last-writer-wins type, whose older siblings can simply be dropped
  Allowance(Replica replica, LocalWriter localWriter, int replicas) {
    this.replica = replica;
    this.localWriter = localWriter;
    this.replicas = replicas;
  }

  /// Counts a change against the row's size limit, and returns a refusal if it does not fit.
  Refusal reserve(Key key, Change change) {
    return switch (change) {
      case Change.Put put -> {
        added.remove(key);
        yield reserve(key, put.value(), List.of());
      }
      case Change.Replace replace -> {
        List<Sibling> remainingSiblings = new ArrayList<>(replica.get(key).siblings());
        remainingSiblings.removeIf(sibling -> replace.seen().contains(sibling.dot()));
        yield reserve(key, replace.value(), remainingSiblings);
      }
      case Change.Delete _, Change.Discard _, Change.Add _ -> Refusal.NONE;
    };
  }

  private Refusal reserve(Key key, byte[] value, List<Sibling> remainingSiblings) {
    int bytesPerReplica = Limits.ROW_BYTES_MAX / replicas;
    if (Row.SIBLING_BYTES + value.length > bytesPerReplica) {
      return exceeded(
          "with %s replicas, a value of this type can have at most %s bytes, not %s"
              .formatted(replicas, bytesPerReplica - Row.SIBLING_BYTES, value.length));
    }
    int bytes = added.merge(key, Row.SIBLING_BYTES + value.length, Integer::sum);
    if (bytes + Row.bytes(remainingSiblings) > Limits.ROW_BYTES_MAX
        || bytes + Row.bytes(remainingSiblings.stream().filter(localWriter::wrote).toList())
            > bytesPerReplica) {
      return exceeded(
          "the concurrent values of a key can have at most %s bytes, and %s from each replica; read them and replace them with a single value"
              .formatted(Limits.ROW_BYTES_MAX, bytesPerReplica));
    }
    return Refusal.NONE;
  }

  private static Refusal exceeded(String reason) {
    return new Refusal(ErrorCode.LIMIT_EXCEEDED, reason);
  }
}
