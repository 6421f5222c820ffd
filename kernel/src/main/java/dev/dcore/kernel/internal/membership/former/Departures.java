package dev.dcore.kernel.internal.membership.former;

import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The latest [Departure] of each former member. Of two records, the higher incarnation wins, then
/// the later stage, and then the greater age. Each change has a version, so that a peer can be sent
/// only what it lacks.
final class Departures {
  /// This many records fit into the file of the member list, and into one message. Beyond that, the
  /// oldest are dropped.
  static final int KEPT_MAX = 2_048;

  /// Members notice a departure at slightly different times. Such a difference is not passed on.
  private static final long AGE_SLACK_NANOS = Duration.ofSeconds(10).toNanos();

  /// @param atNanos when the departure had the age that it states
  private record Row(Departure departure, long atNanos, long version) {}

  private final LongSupplier clock;
  private final Map<NodeId, Row> rows = new LinkedHashMap<>();
  private long version;

  /// Departures before this time were dropped for lack of room. Accepting them again would keep
  /// them circulating.
  private long horizonNanos = Long.MIN_VALUE;

  Departures(LongSupplier clock) {
    this.clock = clock;
  }

  long version() {
    return version;
  }

  @Nullable Departure get(NodeId id) {
    Row row = rows.get(id);
    return row == null ? null : current(row);
  }

  List<Departure> all() {
    return rows.values().stream().map(this::current).toList();
  }

  /// Returns at most [#KEPT_MAX] records that changed after this version, the most recent departure
  /// first.
  List<Departure> changedAfter(long known) {
    return rows.values().stream()
        .filter(row -> row.version > known)
        .map(this::current)
        .sorted(Comparator.comparingLong(Departure::ageNanos))
        .limit(KEPT_MAX)
        .toList();
  }

  /// Returns how long ago the member's record last changed.
  long unchangedNanos(NodeId id) {
    Row row = rows.get(id);
    return row == null ? 0 : clock.getAsLong() - row.atNanos;
  }

  /// Stores the record if it wins, and returns whether it did.
  boolean merge(Departure next) {
    Departure known = get(next.id());
    boolean wins =
        known == null ? clock.getAsLong() - next.ageNanos() > horizonNanos : wins(next, known);
    if (wins) {
      put(next);
      trim();
    }
    return wins;
  }

  /// Stores the record under a new version, so that it is sent again.
  void put(Departure next) {
    rows.put(next.id(), new Row(next, clock.getAsLong(), ++version));
  }

  void remove(NodeId id) {
    rows.remove(id);
  }

  private static boolean wins(Departure next, Departure known) {
    int order =
        Comparator.comparingLong(Departure::incarnation)
            .thenComparing(Departure::stage)
            .compare(next, known);
    return order == 0 ? next.ageNanos() - known.ageNanos() > AGE_SLACK_NANOS : order > 0;
  }

  /// Drops records in batches, because a partition of a large cluster adds thousands at once.
  private void trim() {
    if (rows.size() > KEPT_MAX + KEPT_MAX / 4) {
      List<Departure> surplus =
          all().stream()
              .sorted(Comparator.comparingLong(Departure::ageNanos))
              .skip(KEPT_MAX)
              .toList();
      horizonNanos = clock.getAsLong() - surplus.getFirst().ageNanos();
      surplus.forEach(each -> remove(each.id()));
    }
  }

  private Departure current(Row row) {
    return row.departure.olderBy(clock.getAsLong() - row.atNanos);
  }
}
