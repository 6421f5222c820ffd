package dev.dcore.sim.leaderless;

import dev.dcore.sim.crdt.Session;
import dev.dcore.sim.crdt.Update;
import dev.dcore.sim.leaderless.Data.Row;
import java.util.ArrayList;
import java.util.List;

/// Tells the history checker of [CrdtScenario] which writes the replicas are allowed to *discard*,
/// that is, to lose although the writes are still on a disk.
///
/// Replicas garbage-collect (*retire*) old version vector entries. Normally they first fetch every
/// member's updates. A member is *exposed* if the others do not wait for its updates, for example
/// because they have removed it from the list of replicas (see [Exposure]). Losing a disk does not
/// in itself make a member exposed. If an exposed member's entry is retired, its unreplicated
/// writes may be discarded. All other writes must survive. So must a write that a majority has
/// acknowledged, unless that whole majority may have been exposed or have lost its disks.
///
/// A discard must never be silent. This class therefore adds only a provisional discard operation
/// to the history. It withdraws the operation at the end of the run, unless the write's author has
/// reported that it discarded updates or was removed from the list of replicas. A silent discard
/// then shows up as a lost update. If the author has lost its disk, the report must come from
/// another member that had the value.
///
/// When a write is discarded, the older value that it overwrote must normally survive. However,
/// both sides of a partition may overwrite that value and then discard each other's writes, so that
/// nothing is left. This is allowed in two cases:
///
/// - An exposed member has also retired entries.
/// - Two different authors wrote the same key, and exposed members hold both writes.
final class Discards {
  private static final class Write {
    final Replica author;
    final Row row;
    final long value;
    final Update<Long> update;
    final List<Update<Long>> discards = new ArrayList<>();

    /// Whether the author has been exposed or has lost its disk since the replicas last converged.
    boolean atRisk;

    /// Whether an exposed member held this write when the write became eligible for discarding.
    boolean heldByExposed;

    /// Whether the author has lost its disk since the write.
    boolean authorLostDisk;

    boolean reported;
    boolean onMajority;

    Write(Replica author, Row row, long value, Update<Long> update) {
      this.update = update;
      this.author = author;
      this.row = row;
      this.value = value;
    }
  }

  private final Session<Row, Long> session;
  private final Exposure exposure;
  private final List<Write> writes = new ArrayList<>();
  private boolean anyRetired;
  private boolean retiredOnBothSides;

  Discards(Session<Row, Long> session, Exposure exposure) {
    this.session = session;
    this.exposure = exposure;
  }

  void onWriting(Replica author, Row row, long value, Update<Long> update) {
    Write write = new Write(author, row, value, update);
    writes.add(write);
    write.atRisk = exposure.isExposed(author);
    write.reported = exposure.hasReportedRemoval(author);
    if (anyRetired && write.atRisk) {
      allowDiscard(write);
    }
  }

  void onAcknowledgedByMajority(List<Update<Long>> updates) {
    writes.forEach(each -> each.onMajority |= updates.contains(each.update));
  }

  void onExposed(Replica member) {
    writesBy(member).forEach(each -> each.atRisk = true);
  }

  /// Records the loss of a member's disk. The member can no longer report its discards, so they
  /// count as reported.
  void onDiskLost(Replica member) {
    onExposed(member);
    onReported(member);
    writesBy(member).forEach(each -> each.authorLostDisk = true);
  }

  /// Records that a member has retired entries. Each at-risk write that this member has not seen
  /// may now be discarded.
  void onRetired(Replica retiringMember) {
    anyRetired = true;
    retiredOnBothSides |= exposure.isExposed(retiringMember);
    for (Write each : writes) {
      if (each.atRisk && !retiringMember.hasObserved(each.row, each.value)) {
        allowDiscard(each);
      }
    }
  }

  /// Records that a member has reported its own removal from the list of replicas.
  void onRemovalReported(Replica member) {
    for (Write each : writes) {
      boolean held =
          each.author == member
              || (each.authorLostDisk && member.hasObserved(each.row, each.value));
      each.reported |= held && each.atRisk;
    }
  }

  /// Records that a member has reported discarding updates.
  void onReported(Replica member) {
    writesBy(member).forEach(each -> each.reported |= !each.discards.isEmpty());
  }

  /// Records that all replicas have converged.
  void onConverged() {
    writes.forEach(each -> each.atRisk = false);
    retiredOnBothSides = false;
  }

  /// Withdraws the provisional discards that no member has reported, or that no exception covers.
  ///
  /// @param majoritiesAreIntact see [CrdtCluster#majoritiesAreIntact]
  void rejectUnexcused(boolean majoritiesAreIntact) {
    writes.stream()
        .filter(each -> !each.reported || (each.onMajority && majoritiesAreIntact))
        .forEach(each -> each.discards.forEach(Update::rejected));
    writes.clear();
  }

  private List<Write> writesBy(Replica author) {
    return writes.stream().filter(each -> each.author == author).toList();
  }

  private void allowDiscard(Write write) {
    write.heldByExposed |=
        exposure.anyExposed(
            each -> each == write.author || each.hasObserved(write.row, write.value));
    boolean contested =
        write.heldByExposed
            && writes.stream()
                .filter(each -> each.author != write.author && each.row.equals(write.row))
                .anyMatch(each -> each.atRisk && each.heldByExposed);
    // Unlike a discard, a deletion also allows the overwritten value to be lost.
    write.discards.add(
        retiredOnBothSides || contested
            ? session.delete(write.row).replaces(List.of(write.value))
            : session.discard(write.row, write.value));
  }
}
