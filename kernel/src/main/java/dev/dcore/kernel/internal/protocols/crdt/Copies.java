package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/// Collects full copies ([Transfer]) from several members. A copy is valid only as long as the
/// members that count are the same as when it began.
final class Copies {
  /// The pause before a failed or outdated copy is repeated.
  static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

  /// @param away whether the member had itself yet to catch up
  record Source(NodeId id, String name, boolean away) {}

  private final Transfer transfer;
  private final Counters counters;
  private final LongSupplier changes;
  private final Runnable onCopied;
  private final Set<NodeId> inProgress = new LinkedHashSet<>();
  private final Map<NodeId, Source> sources = new LinkedHashMap<>();
  private long validAt;

  /// @param changes supplies a number that changes when the copies become outdated
  Copies(Transfer transfer, Counters counters, LongSupplier changes, Runnable onCopied) {
    this.transfer = transfer;
    this.counters = counters;
    this.changes = changes;
    this.onCopied = onCopied;
  }

  /// Returns the members from which this replica has a valid copy.
  List<Source> sources() {
    dropOutdated();
    return List.copyOf(sources.values());
  }

  void clear() {
    sources.clear();
  }

  /// Starts a copy, unless there is one. It waits for the first round of anti-entropy, which
  /// fetches most data from a single member.
  ///
  /// @param rows rows that the member saves before it answers
  void request(Member member, List<Row> rows) {
    dropOutdated();
    NodeId id = member.id();
    long begunAt = validAt;
    if (counters.rounds > 0 && !sources.containsKey(id) && inProgress.add(id)) {
      transfer.copy(
          id,
          rows,
          away -> {
            inProgress.remove(id);
            if (begunAt == changes.getAsLong()) {
              sources.put(id, new Source(id, member.name(), away));
              onCopied.run();
            }
          },
          () -> inProgress.remove(id));
    }
  }

  private void dropOutdated() {
    if (validAt != changes.getAsLong()) {
      validAt = changes.getAsLong();
      sources.clear();
    }
  }
}
