package dev.dcore.kernel.internal.storage;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Implements the disk access for [SlotPair] and [SlotTurns], each of which keeps one value in two
/// files, called *slots*.
///
/// Loading reads both slots, and picks the intact one with the higher ordinal (write counter). An
/// unreadable slot counts as corrupt. Writing updates the slots in the order that the caller gives,
/// and syncs each slot before it writes the next.
final class Slots {
  private final int magic;

  /// The slot being read: -1 before the load, and 2 after it.
  private int slotBeingRead = -1;

  private @Nullable SlotImage newest;
  private int newestSlot = 1;
  private boolean storeInterrupted;
  private final boolean[] sawBytes = new boolean[2];

  /// The remaining operations of the write in progress.
  private final ArrayDeque<SlotPairEffect> pendingOperations = new ArrayDeque<>();

  private boolean writing;

  /// @param magic the magic number that identifies the kind of value in the files
  Slots(int magic) {
    this.magic = magic;
  }

  void load(Effects<SlotPairEffect> effects) {
    Invariant.check(slotBeingRead < 0, "the slots must be loaded only once");
    slotBeingRead = 0;
    effects.add(new SlotPairEffect.ReadSlot(0));
  }

  /// Handles the result of reading a slot. After the first slot, it requests the second.
  ///
  /// @param nonEmpty true if the slot has data, or if that is unknown because the read failed
  /// @return whether both slots have been read
  boolean onRead(byte[] bytes, boolean nonEmpty, Effects<SlotPairEffect> effects) {
    Invariant.check(reading(), "no read is in flight");
    sawBytes[slotBeingRead] = nonEmpty;
    SlotImage image = SlotImage.decode(magic, bytes);
    SlotImage firstImage = newest;
    storeInterrupted =
        firstImage != null && (image == null ? !nonEmpty : image.ordinal() != firstImage.ordinal());
    if (image != null && (firstImage == null || image.ordinal() > firstImage.ordinal())) {
      newest = image;
      newestSlot = slotBeingRead;
    }
    if (slotBeingRead++ == 0) {
      effects.add(new SlotPairEffect.ReadSlot(1));
      return false;
    }
    return true;
  }

  /// Returns whether the slot's file was non-empty or unreadable when it was loaded.
  boolean sawBytes(int slot) {
    return sawBytes[slot];
  }

  /// Returns the newest intact slot's content, or null if neither is intact.
  @Nullable SlotImage newest() {
    return newest;
  }

  /// Returns whether the last write stopped after the first slot: both slots are intact but differ,
  /// or the second was never written.
  boolean storeInterrupted() {
    return storeInterrupted;
  }

  /// Returns the slot of [#newest], or 1 if there is none, so that slot 0 is written first.
  int newestSlot() {
    return newestSlot;
  }

  boolean reading() {
    return slotBeingRead == 0 || slotBeingRead == 1;
  }

  /// Returns whether both slots have been read and no write is in progress.
  boolean idle() {
    return slotBeingRead == 2 && !writing;
  }

  /// Writes and syncs these slots in order.
  ///
  /// @param syncDirectory whether to sync their directory afterwards
  void write(
      SlotImage image, boolean syncDirectory, Effects<SlotPairEffect> effects, int... slots) {
    byte[] bytes = image.encode(magic);
    for (int slot : slots) {
      pendingOperations.add(new SlotPairEffect.WriteSlot(slot, bytes));
      pendingOperations.add(new SlotPairEffect.SyncSlot(slot));
    }
    if (syncDirectory) {
      pendingOperations.add(new SlotPairEffect.SyncDirectory());
    }
    writing = true;
    effects.add(pendingOperations.remove());
  }

  /// Handles the completion of a disk operation of the current write, and starts the next
  /// operation.
  ///
  /// @return whether the write is complete
  boolean onDone(Effects<SlotPairEffect> effects) {
    Invariant.check(writing, "no write is in flight");
    if (pendingOperations.isEmpty()) {
      writing = false;
      return true;
    }
    effects.add(pendingOperations.remove());
    return false;
  }

  /// Abandons the write.
  void onFailed(String reason, Effects<SlotPairEffect> effects) {
    pendingOperations.clear();
    writing = false;
    effects.add(new SlotPairEffect.StoreFailed(reason));
  }
}
