package dev.dcore.sim.leaderless;

import dev.dcore.sim.crdt.Session;
import dev.dcore.sim.crdt.Update;
import dev.dcore.sim.leaderless.Data.Row;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The one way in which a value may vanish although its disk survives: its writer is retired while
/// its member is unknown to the roster. That needs a forgotten member or a lost disk.
///
/// The history gets a pending deletion for each value that is at risk. The deletion stands if the
/// member reports that it has discarded updates or was forgotten. Otherwise it is rejected in the
/// end, so a silent discard is a lost update. If the member lost its disk after the write, the
/// report must come from a member that had the value.
final class Discards {
  private record Written(Replica author, Row row, long value) {}

  private record Pending(Written written, Update<Long> deletion) {}

  private final Session<Row, Long> session;
  private final Set<String> forgotten = new LinkedHashSet<>();
  private final Set<String> warned = new LinkedHashSet<>();
  private final List<Written> safe = new ArrayList<>();
  private final List<Pending> pending = new ArrayList<>();

  /// Values whose author has lost its disk since.
  private final Set<Written> orphans = new LinkedHashSet<>();

  private boolean diskLost;
  private boolean retired;

  Discards(Session<Row, Long> session) {
    this.session = session;
  }

  /// Returns whether the roster may ever have lacked the member.
  boolean isExposed(Replica member) {
    return diskLost || forgotten.contains(member.name());
  }

  void onForgotten(String member) {
    forgotten.add(member);
    warned.remove(member);
  }

  /// The warning also covers what the member writes before it has enrolled again.
  void onWarned(Replica member) {
    warned.add(member.name());
    pending.removeIf(
        each ->
            orphans.contains(each.written)
                && member.hasHeard(each.written.row, each.written.value));
    onReported(member);
  }

  /// A member that has lost its disk cannot report anything about it.
  void onDiskLost(Replica member) {
    diskLost = true;
    safe.stream().filter(each -> each.author == member).forEach(orphans::add);
    onReported(member);
  }

  void onWriting(Replica author, Row row, long value) {
    Written written = new Written(author, row, value);
    if (retired && isExposed(author)) {
      endanger(written);
    } else {
      safe.add(written);
    }
  }

  /// A value that has reached the retiring member is not at risk.
  void onRetired(Replica by) {
    retired = true;
    for (Written each : List.copyOf(safe)) {
      if (isExposed(each.author) && !by.hasHeard(each.row, each.value)) {
        safe.remove(each);
        endanger(each);
      }
    }
  }

  void onReported(Replica member) {
    pending.removeIf(each -> each.written.author == member);
  }

  void rejectUnreported() {
    pending.forEach(each -> each.deletion.rejected());
    pending.clear();
  }

  private void endanger(Written written) {
    Update<Long> deletion = session.delete(written.row).replaces(List.of(written.value));
    if (!warned.contains(written.author.name())) {
      pending.add(new Pending(written, deletion));
    }
  }
}
