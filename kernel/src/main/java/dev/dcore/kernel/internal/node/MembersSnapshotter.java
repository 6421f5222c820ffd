package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.former.FormerMembers;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.SlotFiles;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.internal.storage.SlotPairInput;
import dev.dcore.kernel.internal.storage.SlotTurns;
import dev.dcore.kernel.internal.wire.AddressCodec;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Saves a [MembersSnapshot] in the data directory and loads it at startup, so that a restarted
/// node can rejoin without its seeds.
///
/// Invariant: the snapshot is only a hint. Nothing waits for a save, and an unreadable snapshot
/// counts as empty. Changes are batched, at most one save is in flight, and a failed save is
/// retried later.
///
/// The file also lists the *unmet* seeds, which this node has never reached and is still looking
/// for ([Swim#unmetSeeds]). They are encoded as field 5, after the snapshot's own fields. The
/// records of the [FormerMembers] follow.
final class MembersSnapshotter implements Part {
  static final String FILES = "members";

  /// The delay before an urgent change is saved. It is short, so that the members are on disk even
  /// if the whole cluster crashes soon after it has formed.
  static final long SAVE_SOON_NANOS = Duration.ofSeconds(2).toNanos();

  /// The interval at which non-urgent changes are saved. Each save writes at most a MiB,
  /// sequentially.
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
  private final FormerMembers former;
  private final Consumer<MembersSnapshot> onLoaded;
  private final Loop loop;
  private boolean changed;
  private boolean urgent;
  private long nextPeriodicNanos = Long.MIN_VALUE;
  private long saveAtNanos = NEVER;

  MembersSnapshotter(
      Loop loop,
      SharedDisk disk,
      Swim swim,
      FormerMembers former,
      Consumer<MembersSnapshot> onLoaded) {
    this.former = former;
    this.swim = swim;
    this.onLoaded = onLoaded;
    this.loop = loop;
    this.files = new SlotFiles(disk, slots, FILES, MembersSnapshot.BYTES_MAX, this::onResult);
  }

  void load() {
    files.step(loop.nowNanos(), new SlotPairInput.Load());
  }

  /// Schedules a save, because the members or this node's metadata have changed.
  ///
  /// @param isUrgent whether a restart would behave differently without this change
  void onChange(boolean isUrgent) {
    changed = true;
    urgent |= isUrgent;
    scheduleSave(loop.nowNanos());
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
    // This class is not notified when a seed is finally reached, so keep saving periodically until
    // no unmet seeds remain.
    changed = !unmet.isEmpty();
    urgent = false;
    nextPeriodicNanos = nowNanos + SAVE_PERIOD_NANOS;
    byte[] value =
        Bytes.joined(swim.snapshot().encode(), UNMET.encode(new Unmet(unmet)), former.encode());
    files.step(nowNanos, new SlotPairInput.Store(value));
  }

  private void onResult(long nowNanos, SlotPairEffect.Result result) {
    switch (result) {
      case SlotPairEffect.Empty _ -> onLoaded.accept(MembersSnapshot.EMPTY);
      case SlotPairEffect.Loaded(byte[] value) -> onLoaded.accept(read(value));
      case SlotPairEffect.Damaged _ -> {
        loop.trace(new RuntimeTrace.SnapshotIgnored("both files are damaged"));
        onLoaded.accept(MembersSnapshot.EMPTY);
      }
      case SlotPairEffect.Stored _ -> scheduleSave(nowNanos);
      case SlotPairEffect.StoreFailed(String reason) -> {
        loop.trace(new RuntimeTrace.SnapshotNotSaved(reason));
        onChange(false);
      }
    }
  }

  private MembersSnapshot read(byte[] value) {
    try {
      swim.recallUnmetSeeds(UNMET.decode(value).seeds());
      former.recall(value);
      return MembersSnapshot.decode(value);
    } catch (MalformedFrame e) {
      loop.trace(new RuntimeTrace.SnapshotIgnored(e.reason()));
      return MembersSnapshot.EMPTY;
    }
  }

  private void scheduleSave(long nowNanos) {
    if (changed && slots.idle()) {
      long soon = nowNanos + SAVE_SOON_NANOS;
      saveAtNanos = Math.min(saveAtNanos, urgent ? soon : Math.max(soon, nextPeriodicNanos));
    }
  }
}
