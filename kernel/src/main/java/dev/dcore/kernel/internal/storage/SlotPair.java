package dev.dcore.kernel.internal.storage;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A small durable value, kept in two checksummed files called *slots* ([SlotImage]). It is
/// separate from the log, so that a node with a corrupt log still knows its identity.
///
/// Invariant: a completed update survives any crash, and the corruption of either slot. An update
/// writes and syncs one slot, then the other, and then syncs the directory. Neither slot's sync can
/// be saved: a power loss can tear two concurrent writes, and one slot alone can be corrupted.
///
/// Recovery rules:
///
/// - The intact slot with the higher ordinal (write counter) wins.
/// - If one slot is corrupt, the next update overwrites that slot first, so that a crash cannot
///   leave both invalid.
/// - If an update was interrupted between the slots, the newer slot may be readable but unsynced.
///   The next update overwrites that slot first, which preserves the older, durable one.
/// - If neither slot is intact and both have data, the value is lost: [SlotPairEffect.Damaged].
/// - If neither is intact and one is empty, no update ever completed: [SlotPairEffect.Empty].
public final class SlotPair implements Protocol<SlotPairInput, SlotPairEffect> {
  /// The default size limit of a slot: one sector.
  public static final int SLOT_BYTES_MAX = 512;

  /// The size of a slot excluding the value.
  public static final int HEADER_BYTES = SlotImage.HEADER_BYTES;

  private static final int MAGIC = 0x44435350;

  private final int bytesMax;
  private final Slots slots;
  private long ordinal;

  /// The slot to overwrite second. It holds the copy that must survive if a crash tears the first
  /// write.
  private int lastSlot = 1;

  private boolean failed;

  private boolean syncsDirectoryOnce;

  /// Whether an update has completed since the load, so that the names of both files are durable.
  private boolean stored;

  /// Creates a pair for a value that fits one sector.
  public SlotPair() {
    this(MAGIC, SLOT_BYTES_MAX);
  }

  /// @param magic identifies files of this kind
  /// @param bytesMax the maximum size of a slot, including its header
  public SlotPair(int magic, int bytesMax) {
    this.bytesMax = bytesMax;
    this.slots = new Slots(magic);
  }

  /// Creates a pair for a value that fits one sector, and that syncs the directory only in its
  /// first update. That sync is needed even if both files exist, since their names may not be
  /// durable.
  public static SlotPair syncingDirectoryOnce() {
    SlotPair pair = new SlotPair();
    pair.syncsDirectoryOnce = true;
    return pair;
  }

  /// Encodes the initial content of a slot, for a caller that writes the files itself.
  public static byte[] first(byte[] value) {
    return new SlotImage(1, value).encode(MAGIC);
  }

  /// Encodes the initial content of both slot files, for a caller that writes the files itself.
  ///
  /// @return the content of each file, by name
  public static SortedMap<String, byte[]> first(List<String> names, byte[] value) {
    SortedMap<String, byte[]> files = new TreeMap<>();
    names.forEach(name -> files.put(name, first(value)));
    return files;
  }

  /// Decodes the value of slots that the caller has read itself.
  ///
  /// @param slots the content of both files; empty for a missing file
  /// @return null if neither slot is intact
  public static byte @Nullable [] newest(List<byte[]> slots) {
    SlotImage newest = null;
    for (byte[] slot : slots) {
      SlotImage image = SlotImage.decode(MAGIC, slot);
      if (image != null && (newest == null || image.ordinal() > newest.ordinal())) {
        newest = image;
      }
    }
    return newest == null ? null : newest.value();
  }

  @Override
  public void step(long nowNanos, SlotPairInput input, Effects<SlotPairEffect> effects) {
    switch (input) {
      case SlotPairInput.Load _ -> slots.load(effects);
      case SlotPairInput.Store(byte[] value) -> onStore(value, effects);
      case SlotPairInput.ReadDone(byte[] bytes) -> onRead(bytes, bytes.length > 0, effects);
      case SlotPairInput.Done _ -> onDone(effects);
      case SlotPairInput.Failed _ when slots.reading() -> onRead(new byte[0], true, effects);
      case SlotPairInput.Failed(String reason) -> {
        failed = true;
        slots.onFailed(reason, effects);
      }
    }
  }

  private void onRead(byte[] bytes, boolean nonEmpty, Effects<SlotPairEffect> effects) {
    if (!slots.onRead(bytes, nonEmpty, effects)) {
      return;
    }
    SlotImage newest = slots.newest();
    lastSlot = slots.storeInterrupted() ? 1 - slots.newestSlot() : slots.newestSlot();
    if (newest != null) {
      ordinal = newest.ordinal();
      effects.add(new SlotPairEffect.Loaded(newest.value()));
    } else if (slots.sawBytes(0) && slots.sawBytes(1)) {
      effects.add(new SlotPairEffect.Damaged());
    } else {
      effects.add(new SlotPairEffect.Empty());
    }
  }

  private void onStore(byte[] value, Effects<SlotPairEffect> effects) {
    Invariant.check(
        slots.idle() && !failed,
        "cannot store before loading, during another store, or after a failure");
    Invariant.check(HEADER_BYTES + value.length <= bytesMax, "the value is too large for its slot");
    ordinal++;
    boolean syncDirectory = !(syncsDirectoryOnce && stored);
    slots.write(new SlotImage(ordinal, value), syncDirectory, effects, 1 - lastSlot, lastSlot);
  }

  private void onDone(Effects<SlotPairEffect> effects) {
    if (slots.onDone(effects)) {
      stored = true;
      effects.add(new SlotPairEffect.Stored());
    }
  }
}
