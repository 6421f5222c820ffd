package dev.dcore.kernel.node;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.cluster.seeding.MembersSnapshot;
import dev.dcore.kernel.cluster.swim.Swim;
import dev.dcore.kernel.persistence.SharedDisk;
import dev.dcore.kernel.persistence.SlotFiles;
import dev.dcore.kernel.persistence.SlotPairEffect;
import dev.dcore.kernel.persistence.SlotPairInput;
import dev.dcore.kernel.persistence.SlotTurns;
import dev.dcore.kernel.runtime.RuntimeTrace;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.AddressCodec;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Keeps a [MembersSnapshot] of the members in the data directory, and reads it at the start.
/// Nothing waits for a save: changes are gathered, one save is in flight at a time, and one that
/// fails is traced and tried again later. A snapshot that cannot be read counts as none.
///
/// The snapshot's fields are followed by field 5: the seeds of [Swim#unmetSeeds].
final class MembersSnapshotter implements Part {
  static final String FILES = "members";

  /// Period of saves while important changes go on. These are on disk soon, so that a cluster that
  /// dies young finds itself again and knows which members were gone.
  static final long SAVE_SOON_NANOS = Duration.ofSeconds(2).toNanos();

  /// Period of saves while other changes go on: each writes half a MiB at most, in sequence.
  static final long SAVE_PERIOD_NANOS = Duration.ofSeconds(15).toNanos();

  private static final long NEVER = Long.MAX_VALUE;

  private record Unmet(List<Address> seeds) {}

  private static final RecordCodec<Unmet> UNMET =
      RecordCodec.<Unmet>of("unmet seeds")
          .list(5, AddressCodec.KEPT, Unmet::seeds)
          .build(in -> new Unmet(in.list(5, AddressCodec.KEPT)));

  private final SlotTurns slots = new SlotTurns(MembersSnapshot.MAGIC);
  private final SlotFiles files;
  private final Swim swim;
  private final Consumer<MembersSnapshot> onLoaded;
  private final Loop loop;
  private boolean changed;
  private boolean matters;
  private long earliestNanos = Long.MIN_VALUE;
  private long saveAtNanos = NEVER;

  MembersSnapshotter(Loop loop, SharedDisk disk, Swim swim, Consumer<MembersSnapshot> onLoaded) {
    this.swim = swim;
    this.onLoaded = onLoaded;
    this.loop = loop;
    this.files = new SlotFiles(disk, slots, FILES, MembersSnapshot.BYTES_MAX, this::onResult);
  }

  void load() {
    files.step(loop.nowNanos(), new SlotPairInput.Load());
  }

  /// A member came or went, or this node says something else of itself.
  ///
  /// @param thisMatters whether a restart without it makes a difference
  void onChange(boolean thisMatters) {
    changed = true;
    matters |= thisMatters;
    arm(loop.nowNanos());
  }

  @Override
  public long deadlineNanos() {
    return saveAtNanos;
  }

  @Override
  public void onWoken() {
    long nowNanos = loop.nowNanos();
    if (nowNanos < saveAtNanos) {
      return;
    }
    saveAtNanos = NEVER;
    List<Address> unmet = swim.unmetSeeds().stream().limit(MembersSnapshot.LIVING_MAX).toList();
    // No event tells when a node stops looking for its seeds.
    changed = !unmet.isEmpty();
    matters = false;
    earliestNanos = nowNanos + SAVE_PERIOD_NANOS;
    byte[] value = Bytes.joined(swim.snapshot().encode(), UNMET.encode(new Unmet(unmet)));
    files.step(nowNanos, new SlotPairInput.Store(value));
  }

  private void onResult(long nowNanos, SlotPairEffect result) {
    switch (result) {
      case SlotPairEffect.Empty _ -> onLoaded.accept(MembersSnapshot.EMPTY);
      case SlotPairEffect.Loaded(byte[] value) -> onLoaded.accept(read(value));
      case SlotPairEffect.Damaged _ -> {
        loop.trace(new RuntimeTrace.SnapshotIgnored("neither file is whole"));
        onLoaded.accept(MembersSnapshot.EMPTY);
      }
      case SlotPairEffect.Stored _ -> arm(nowNanos);
      case SlotPairEffect.StoreFailed(String reason) -> {
        loop.trace(new RuntimeTrace.SnapshotNotSaved(reason));
        onChange(false);
      }
      case SlotPairEffect.ReadSlot _,
          SlotPairEffect.WriteSlot _,
          SlotPairEffect.SyncSlot _,
          SlotPairEffect.SyncDirectory _ ->
          Invariant.check(false, "an operation is no result");
    }
  }

  private MembersSnapshot read(byte[] value) {
    try {
      swim.recallUnmetSeeds(UNMET.decode(value).seeds());
      return MembersSnapshot.decode(value);
    } catch (MalformedFrame e) {
      loop.trace(new RuntimeTrace.SnapshotIgnored(e.reason()));
      return MembersSnapshot.EMPTY;
    }
  }

  private void arm(long nowNanos) {
    if (changed && slots.idle()) {
      long soon = nowNanos + SAVE_SOON_NANOS;
      saveAtNanos = Math.min(saveAtNanos, matters ? soon : Math.max(soon, earliestNanos));
    }
  }
}
