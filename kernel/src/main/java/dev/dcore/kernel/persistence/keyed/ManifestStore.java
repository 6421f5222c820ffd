package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.internal.storage.SlotPairInput;
import java.util.ArrayList;
import java.util.List;

/// Holds a keyed log's durable [Manifest], the list of its live segments, and commits edits to it.
/// Each write saves the whole manifest to a pair of checksummed files (`SlotPair`). Only one write
/// is in flight at a time, and it includes all edits that were queued when it began.
///
/// Invariant: an edit takes effect only once the manifest that contains it is durable. An edit
/// names only the segments to add and remove. So a compaction's edit cannot drop a segment that was
/// added while the compaction ran.
final class ManifestStore {
  private static final int MAGIC = 0x44434B4D;

  /// A placeholder for the current time, which `SlotPair` ignores.
  private static final long NO_TIME = 0;

  /// A change to the manifest.
  ///
  /// @param lane the activity that made the edit: either the addition of new records, or a
  ///   compaction
  /// @param through the last log position that the segments now cover. It is ignored if the
  ///   manifest already has a higher one
  record Edit(Lane lane, List<Long> removed, List<KeyedSegment> added, long through) {}

  private final SlotPair slots = new SlotPair(MAGIC, Manifest.BYTES_MAX);
  private final List<Edit> queuedEdits = new ArrayList<>();

  /// The edits that are being written.
  private List<Edit> editsInFlight = List.of();

  private boolean busy;
  private Manifest durable;

  /// The manifest being written. It equals `durable` when no write is in flight.
  private Manifest next;

  /// @param initial the manifest of a new log
  ManifestStore(Manifest initial) {
    this.durable = initial;
    this.next = initial;
  }

  Manifest durable() {
    return durable;
  }

  /// Adopts the manifest that recovery read from disk. Its file may not have been synced, so it is
  /// known to be durable only after the next write.
  void onLoaded(Manifest manifest) {
    durable = manifest;
    next = manifest;
  }

  void add(Edit edit) {
    queuedEdits.add(edit);
  }

  /// Returns whether an edit made by this activity is queued or being written.
  boolean hasPendingEdit(Lane lane) {
    return queuedEdits.stream().anyMatch(edit -> edit.lane() == lane)
        || editsInFlight.stream().anyMatch(edit -> edit.lane() == lane);
  }

  /// Records that newer records have superseded `bytes` more bytes of a segment. The count is
  /// persisted with the next write.
  void addDeadBytes(long segment, long bytes) {
    durable = plusDeadBytes(durable, segment, bytes);
    next = plusDeadBytes(next, segment, bytes);
  }

  /// Starts writing a manifest with the queued edits, unless a write is already in flight.
  ///
  /// @param nextId a segment id that is greater than every id in use
  /// @param force whether to write the manifest even if there are no edits
  /// @return the edits that were rejected because the manifest would be too large
  List<Edit> store(long nextId, boolean force, Effects<SlotPairEffect> effects) {
    if (busy || (queuedEdits.isEmpty() && !force)) {
      return List.of();
    }
    List<Edit> refused = new ArrayList<>();
    Manifest changed = new Manifest(durable.log(), nextId, durable.through(), durable.segments());
    List<Edit> accepted = new ArrayList<>();
    for (Edit edit : queuedEdits) {
      Manifest candidate = apply(changed, edit);
      boolean fits = candidate.bytes() <= Manifest.BYTES_MAX - SlotPair.HEADER_BYTES;
      changed = fits ? candidate : changed;
      (fits ? accepted : refused).add(edit);
    }
    queuedEdits.clear();
    if (!accepted.isEmpty() || force) {
      editsInFlight = accepted;
      next = changed;
      busy = true;
      slots.step(NO_TIME, new SlotPairInput.Store(changed.encode()), effects);
    }
    return refused;
  }

  void load(Effects<SlotPairEffect> effects) {
    slots.step(NO_TIME, new SlotPairInput.Load(), effects);
  }

  void onResult(FileResult result, Effects<SlotPairEffect> effects) {
    slots.step(
        NO_TIME,
        switch (result) {
          case FileResult.Bytes(byte[] bytes) -> new SlotPairInput.ReadDone(bytes);
          case FileResult.Done _ -> new SlotPairInput.Done();
          case FileResult.Failed(String reason) -> new SlotPairInput.Failed(reason);
          case FileResult.Listed _ ->
              throw new IllegalStateException("unexpected directory listing");
        },
        effects);
  }

  /// Called when the write in flight has completed. Makes the new manifest the current one.
  ///
  /// @return the edits that are now durable
  List<Edit> onStored() {
    Invariant.check(busy, "no manifest write is in flight");
    busy = false;
    durable = next;
    List<Edit> done = editsInFlight;
    editsInFlight = List.of();
    return done;
  }

  private static Manifest apply(Manifest manifest, Edit edit) {
    List<KeyedSegment> segments = new ArrayList<>(manifest.segments());
    segments.removeIf(segment -> edit.removed().contains(segment.id()));
    Invariant.check(
        segments.size() == manifest.segments().size() - edit.removed().size(),
        "the edit removes a segment that is not in the manifest");
    segments.addAll(edit.added());
    long through = Math.max(manifest.through(), edit.through());
    return new Manifest(manifest.log(), manifest.nextId(), through, segments);
  }

  private static Manifest plusDeadBytes(Manifest manifest, long segment, long bytes) {
    return new Manifest(
        manifest.log(),
        manifest.nextId(),
        manifest.through(),
        manifest.segments().stream()
            .map(each -> each.id() == segment ? each.plusDeadBytes(bytes) : each)
            .toList());
  }
}
