package dev.dcore.kernel.internal.storage;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.Invariant;
import org.jspecify.annotations.Nullable;

/// A best-effort durable value, written alternately to two checksummed files, the *slots*
/// ([SlotImage]). It takes half the disk writes of a [SlotPair], but if the newer slot is
/// corrupted, loading returns an older value.
///
/// Invariant: a write ([SlotPairInput.Store]) never overwrites the only durable value, so a crash
/// leaves the new value or the previous one.
///
/// Recovery rules:
///
/// - The intact slot with the higher ordinal (write counter) wins.
/// - If neither slot is intact and one has data, the result is [SlotPairEffect.Damaged]. Later
///   writes proceed normally.
/// - After a failed write, the next write uses the same slot.
/// - The loaded value may be unsynced, if a process crashed while writing it. The first write
///   therefore rewrites and syncs the loaded value before touching the other slot.
public final class SlotTurns implements Protocol<SlotPairInput, SlotPairEffect> {
  private final Slots slots;
  private long ordinal;
  private int newestSlot = 1;

  /// The value that is being written.
  private byte[] pendingValue = {};

  /// The loaded value, which may not be durable yet. Null once it has been rewritten and synced.
  private @Nullable SlotImage unsynced;

  /// @param magic the magic number that identifies the type of the slot files
  public SlotTurns(int magic) {
    this.slots = new Slots(magic);
  }

  /// Returns whether a write may begin: the load has finished, and no other write is in flight.
  public boolean idle() {
    return slots.idle();
  }

  @Override
  public void step(long nowNanos, SlotPairInput input, Effects<SlotPairEffect> effects) {
    switch (input) {
      case SlotPairInput.Load _ -> slots.load(effects);
      case SlotPairInput.Store(byte[] value) -> onStore(value, effects);
      case SlotPairInput.ReadDone(byte[] bytes) -> onRead(bytes, bytes.length > 0, effects);
      case SlotPairInput.Done _ -> onDone(effects);
      case SlotPairInput.Failed _ when slots.reading() -> onRead(new byte[0], true, effects);
      case SlotPairInput.Failed(String reason) -> slots.onFailed(reason, effects);
    }
  }

  private void onRead(byte[] bytes, boolean nonEmpty, Effects<SlotPairEffect> effects) {
    if (!slots.onRead(bytes, nonEmpty, effects)) {
      return;
    }
    SlotImage newest = slots.newest();
    unsynced = newest;
    newestSlot = slots.newestSlot();
    if (newest != null) {
      ordinal = newest.ordinal();
      effects.add(new SlotPairEffect.Loaded(newest.value()));
    } else {
      boolean damaged = slots.sawBytes(0) || slots.sawBytes(1);
      effects.add(damaged ? new SlotPairEffect.Damaged() : new SlotPairEffect.Empty());
    }
  }

  private void onStore(byte[] value, Effects<SlotPairEffect> effects) {
    Invariant.check(slots.idle(), "cannot store before loading or during another store");
    pendingValue = value;
    SlotImage loaded = unsynced;
    if (loaded == null) {
      writeNext(effects);
    } else {
      slots.write(loaded, true, effects, newestSlot);
    }
  }

  private void writeNext(Effects<SlotPairEffect> effects) {
    ordinal++;
    slots.write(new SlotImage(ordinal, pendingValue), true, effects, 1 - newestSlot);
  }

  private void onDone(Effects<SlotPairEffect> effects) {
    if (!slots.onDone(effects)) {
      return;
    }
    if (unsynced != null) {
      unsynced = null;
      writeNext(effects);
      return;
    }
    newestSlot = 1 - newestSlot;
    pendingValue = new byte[0];
    effects.add(new SlotPairEffect.Stored());
  }
}
