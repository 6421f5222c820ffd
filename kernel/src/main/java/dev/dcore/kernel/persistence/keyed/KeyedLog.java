package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.persistence.compaction.CompactionPlan;
import dev.dcore.kernel.persistence.compaction.CompactionPlanner;
import dev.dcore.kernel.persistence.compaction.CompactionPolicy;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.compaction.SegmentStats;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The on-disk part of a log-structured merge tree. It stores versions of keys in immutable, sorted
/// segments, and a manifest lists the live segments. The caller keeps the newest records in a
/// memtable, and an *addition* flushes them to a new segment. A record's *sequence* is its position
/// in the log.
///
/// ```text
///   caller's memtable --Add--> level 0 --Compact--> fewer segments, fewer versions
/// ```
///
/// Additions and compactions commit in the same way: write new segments, sync them and their
/// directory, read them back, and replace the manifest atomically. Only then does the log report
/// success and delete obsolete files. An edit of the manifest names only the segments to add and
/// remove, so an addition and a compaction can run concurrently.
///
/// Invariant: a crash at any step leaves either the old or the new set of segments.
///
/// Recovery first rewrites the manifest that it loaded, because the previous process may have
/// crashed before syncing it. Recovery then deletes unlisted segments. A listed segment that is
/// missing or too short is reported as [KeyedLogEffect.Corrupt].
@Internal
public final class KeyedLog implements Protocol<KeyedLogInput, KeyedLogEffect> {
  private enum Stage {
    NEW,
    LOADING,
    LISTING,
    REWRITING_MANIFEST,
    SYNCING_PARENT,
    OPEN,
    FAILED
  }

  private final KeyedLogConfig config;
  private final JobRunner<SegmentWriter> addition =
      new JobRunner<>(Lane.ADDITION, JobRunner.UNTHROTTLED);
  private final JobRunner<Compaction> compaction;
  private final JobRunner<Scan> scan = new JobRunner<>(Lane.SCAN, JobRunner.UNTHROTTLED);
  private final JobRunner<Job> cleaning = new JobRunner<>(Lane.CLEANING, JobRunner.UNTHROTTLED);

  /// Files that no manifest lists, to be deleted once no scan is running.
  private final ArrayDeque<String> garbage = new ArrayDeque<>();

  private KeyedFiles files = new KeyedFiles(new LogIdentity(0, 0));
  private ManifestStore manifest = new ManifestStore(empty(files));
  private Stage stage = Stage.NEW;

  /// Whether no manifest existed when the log was opened.
  private boolean fresh;

  private boolean cancelled;
  private boolean scanPaused;

  /// Greater than every segment id in the manifest or the directory.
  private long nextId = 1;

  /// The low-water mark, which never decreases. Compactions keep enough history to read the state
  /// as of this sequence or any later one.
  private long lowWater;

  /// The last sequence that the current addition will flush.
  private long addingThrough;

  public KeyedLog(KeyedLogConfig config) {
    this.config = config;
    this.compaction = new JobRunner<>(Lane.COMPACTION, config.compactionBytesPerSecond());
  }

  /// Returns whether a compaction is in progress.
  public boolean compacting() {
    return compaction.job() != null;
  }

  /// Returns the segments of the durable manifest.
  public List<SegmentStats> segments() {
    return manifest.durable().segments().stream().map(KeyedSegment::stats).toList();
  }

  @Override
  public void step(long nowNanos, KeyedLogInput input, Effects<KeyedLogEffect> effects) {
    switch (input) {
      case KeyedLogInput.Open(LogIdentity identity) -> onOpen(identity, effects);
      case KeyedLogInput.Add(List<KeyedRecord> records, long through) -> onAdd(records, through);
      case KeyedLogInput.Compact(CompactionPlanner planner, long logicalNanos) ->
          onCompact(planner, logicalNanos, effects);
      case KeyedLogInput.CancelCompaction _ -> cancelled = compaction.job() != null;
      case KeyedLogInput.Passed(long to) -> lowWater = Math.max(lowWater, to);
      case KeyedLogInput.Replaced(long segment, long bytes) ->
          manifest.addDeadBytes(segment, bytes);
      case KeyedLogInput.Scan _ -> onScan();
      case KeyedLogInput.ScanOn _, KeyedLogInput.Wake _ -> {}
      case KeyedLogInput.Operated(Lane lane, FileResult result) ->
          onFileResult(lane, result, effects);
    }
    if (stage == Stage.OPEN) {
      driveAll(nowNanos, input instanceof KeyedLogInput.ScanOn, effects);
    }
  }

  /// Like the input [KeyedLogInput.Compact], for any policy.
  public void compact(
      long nowNanos, CompactionPolicy policy, long logicalNanos, Effects<KeyedLogEffect> effects) {
    onCompact(policy, logicalNanos, effects);
    driveAll(nowNanos, false, effects);
  }

  // ------------------------------------------------------------------------------------- opening

  private void onOpen(LogIdentity identity, Effects<KeyedLogEffect> effects) {
    Invariant.check(stage == Stage.NEW, "the log must be opened only once");
    stage = Stage.LOADING;
    files = new KeyedFiles(identity);
    manifest = new ManifestStore(empty(files));
    manifest.load(slotHandler(effects));
  }

  private void onLoaded(byte[] bytes, Effects<KeyedLogEffect> effects) {
    Manifest found = Manifest.decode(bytes);
    if (found == null) {
      fail("the manifest has an unknown format version", effects);
    } else if (!found.log().equals(files.log())) {
      fail("the files belong to another log", effects);
    } else {
      manifest.onLoaded(found);
      nextId = found.nextId();
      list(effects);
    }
  }

  private void list(Effects<KeyedLogEffect> effects) {
    stage = Stage.LISTING;
    submit(new FileOperation.List(), effects);
  }

  private void onListed(FileResult.Listed listed, Effects<KeyedLogEffect> effects) {
    List<KeyedSegment> missing = new ArrayList<>(manifest.durable().segments());
    for (var file : listed.files()) {
      if (KeyedFiles.isSegment(file.name())) {
        long id = KeyedFiles.idOf(file.name());
        nextId = Math.max(nextId, id + 1);
        if (manifest.durable().segments().stream().noneMatch(each -> each.id() == id)) {
          garbage.add(file.name());
        }
        missing.removeIf(each -> each.id() == id && each.stats().bytes() <= file.bytes());
      }
    }
    if (!missing.isEmpty()) {
      String file = files.segment(missing.getFirst().id());
      corrupt(file, "the manifest lists this segment, but it is missing or truncated", effects);
    } else if (fresh && !garbage.isEmpty()) {
      corrupt(garbage.getFirst(), "the segment exists, but the manifest is missing", effects);
    } else {
      stage = Stage.REWRITING_MANIFEST;
      manifest.store(nextId, true, slotHandler(effects));
    }
  }

  private void corrupt(String file, String reason, Effects<KeyedLogEffect> effects) {
    effects.add(new KeyedLogEffect.Corrupt(file, 0, reason));
    fail(file + ": " + reason, effects);
  }

  private void fail(String reason, Effects<KeyedLogEffect> effects) {
    boolean wasOpen = stage == Stage.OPEN;
    stage = Stage.FAILED;
    effects.add(
        wasOpen ? new KeyedLogEffect.Poisoned(reason) : new KeyedLogEffect.OpenFailed(reason));
  }

  // ------------------------------------------------------------------------------------ requests

  private void onAdd(List<KeyedRecord> records, long through) {
    Invariant.check(
        stage == Stage.OPEN && addition.job() == null,
        "the log is not open, or an addition is in progress");
    long lastFlushed = manifest.durable().through();
    Invariant.require(
        through > lastFlushed && records.stream().allMatch(each -> each.sequence() > lastFlushed),
        "sequences must be above " + lastFlushed + ", the last sequence already added");
    SegmentWriter writer = newWriter(0, CompactionPlan.NOTHING);
    records.stream().sorted(KeyedRecord::compareInSegment).forEach(writer::add);
    writer.end();
    addition.start(writer);
    addingThrough = through;
  }

  private void onCompact(
      CompactionPolicy policy, long logicalNanos, Effects<KeyedLogEffect> effects) {
    Invariant.check(
        stage == Stage.OPEN && !compacting(),
        "the log is not open, or a compaction is in progress");
    CompactionPlan plan;
    try {
      plan = policy.plan(segments(), logicalNanos);
      plan = policy instanceof CompactionPlanner ? plan : PlanCheck.checked(plan, segments());
    } catch (RuntimeException | AssertionError e) {
      Class<?> type = policy.getClass();
      boolean isNameless = type.isHidden() || type.isAnonymousClass();
      String name = isNameless ? "of " + type.getNestHost().getName() : type.getName();
      effects.add(
          new KeyedLogEffect.CompactionFailed("the compaction policy " + name + " failed: " + e));
      return;
    }
    if (plan.isNothing()) {
      effects.add(new KeyedLogEffect.NothingToCompact());
      return;
    }
    cancelled = false;
    SegmentWriter writer = newWriter(plan.outputLevel(), plan);
    compaction.start(
        new Compaction(
            files, plan, manifest.durable().segments(), writer, lowWater, config.patching()));
    effects.add(new KeyedLogEffect.CompactionStarted(plan));
  }

  private void onScan() {
    Invariant.check(stage == Stage.OPEN, "cannot scan a log that is not open");
    if (scanPaused) {
      scan.stop();
      scanPaused = false;
    }
    SegmentMerge merge = new SegmentMerge(files, manifest.durable().segments(), List.of());
    scan.start(new Scan(merge, config.patching()));
  }

  private SegmentWriter newWriter(int level, CompactionPlan plan) {
    return new SegmentWriter(files, () -> nextId++, level, plan.cuts(), config.segmentBytesMax());
  }

  // --------------------------------------------------------------------------------- completions

  /// Passes the result of a file operation to the job that requested it. The lane identifies that
  /// job.
  private void onFileResult(Lane lane, FileResult result, Effects<KeyedLogEffect> effects) {
    switch (lane) {
      case MANIFEST -> onManifest(result, effects);
      case ADDITION -> onAddition(addition.onResult(result, effects), effects);
      case COMPACTION -> onCompaction(compaction.onResult(result, effects), effects);
      case SCAN -> onScan(scan.onResult(result, effects), effects);
      // Ignore a failed deletion, because the next recovery will remove the file.
      case CLEANING -> cleaning.onResult(new FileResult.Done(), effects);
    }
  }

  private void onManifest(FileResult result, Effects<KeyedLogEffect> effects) {
    switch (stage) {
      case LOADING, REWRITING_MANIFEST, OPEN -> manifest.onResult(result, slotHandler(effects));
      case SYNCING_PARENT, LISTING -> {
        switch (result) {
          case FileResult.Failed(String reason) -> fail(reason, effects);
          case FileResult.Listed listed -> onListed(listed, effects);
          case FileResult.Done _, FileResult.Bytes _ -> {
            stage = Stage.OPEN;
            effects.add(new KeyedLogEffect.Opened(manifest.durable().through(), segments()));
          }
        }
      }
      case NEW, FAILED -> {}
    }
  }

  private void onAddition(FileResult.@Nullable Failed failure, Effects<KeyedLogEffect> effects) {
    if (failure != null) {
      discardOutputs(Invariant.present(addition.job(), "no addition is in progress"));
      addition.stop();
      effects.add(new KeyedLogEffect.AddFailed(failure.reason()));
    }
  }

  private void onCompaction(FileResult.@Nullable Failed failure, Effects<KeyedLogEffect> effects) {
    if (failure != null) {
      abortCompaction();
      effects.add(new KeyedLogEffect.CompactionFailed(failure.reason()));
      return;
    }
    Compaction current = Invariant.present(compaction.job(), "no compaction is in progress");
    if (!current.mergeFinished()) {
      effects.add(current.progress());
    }
  }

  private void onScan(FileResult.@Nullable Failed failure, Effects<KeyedLogEffect> effects) {
    if (failure != null) {
      scan.stop();
      effects.add(new KeyedLogEffect.ScanFailed(failure.reason()));
    }
  }

  // ----------------------------------------------------------------------------- manifest updates

  /// Returns a handler for the effects of the manifest store, which keeps two copies of the
  /// manifest in files called slots.
  private Effects<SlotPairEffect> slotHandler(Effects<KeyedLogEffect> effects) {
    return effect -> onSlotEffect(effect, effects);
  }

  private void onSlotEffect(SlotPairEffect effect, Effects<KeyedLogEffect> effects) {
    switch (effect) {
      case SlotPairEffect.ReadSlot(int slot) ->
          submit(new FileOperation.ReadWhole(files.manifest(slot), Manifest.BYTES_MAX), effects);
      case SlotPairEffect.WriteSlot(int slot, byte[] bytes) ->
          submit(new FileOperation.Write(files.manifest(slot), 0, bytes), effects);
      case SlotPairEffect.SyncSlot(int slot) ->
          submit(new FileOperation.Sync(files.manifest(slot)), effects);
      case SlotPairEffect.SyncDirectory _ -> submit(new FileOperation.SyncDirectory(), effects);
      case SlotPairEffect.Loaded(byte[] bytes) -> onLoaded(bytes, effects);
      case SlotPairEffect.Empty _ -> {
        fresh = true;
        list(effects);
      }
      case SlotPairEffect.Damaged _ ->
          corrupt(files.manifest(0), "neither copy of the manifest is intact", effects);
      case SlotPairEffect.Stored _ -> onStored(effects);
      case SlotPairEffect.StoreFailed(String reason) -> fail(reason, effects);
    }
  }

  private static void submit(FileOperation operation, Effects<KeyedLogEffect> effects) {
    effects.add(new KeyedLogEffect.Operate(Lane.MANIFEST, operation));
  }

  private void onStored(Effects<KeyedLogEffect> effects) {
    List<ManifestStore.Edit> done = manifest.onStored();
    if (stage == Stage.REWRITING_MANIFEST) {
      stage = Stage.SYNCING_PARENT;
      submit(new FileOperation.SyncParent(), effects);
      return;
    }
    for (ManifestStore.Edit edit : done) {
      edit.removed().forEach(id -> garbage.add(files.segment(id)));
      if (edit.lane() == Lane.ADDITION) {
        addition.stop();
        effects.add(new KeyedLogEffect.Added(edit.through()));
      } else {
        Compaction current = Invariant.present(compaction.job(), "no compaction is in progress");
        List<SegmentStats> outputs = edit.added().stream().map(KeyedSegment::stats).toList();
        compaction.stop();
        // A cancellation after the commit has no effect.
        cancelled = false;
        effects.add(new KeyedLogEffect.Compacted(current.plan(), outputs, current.progress()));
      }
    }
  }

  private void driveAll(long nowNanos, boolean resumeScan, Effects<KeyedLogEffect> effects) {
    if (cancelled && !compaction.inFlight() && !manifest.hasPendingEdit(Lane.COMPACTION)) {
      abortCompaction();
      effects.add(new KeyedLogEffect.CompactionCancelled());
    }
    if (!manifest.hasPendingEdit(Lane.ADDITION) && addition.drive(nowNanos, effects)) {
      List<KeyedSegment> added =
          Invariant.present(addition.job(), "no addition is in progress").outputs();
      manifest.add(new ManifestStore.Edit(Lane.ADDITION, List.of(), added, addingThrough));
    }
    if (!manifest.hasPendingEdit(Lane.COMPACTION) && drive(compaction, nowNanos, effects)) {
      Compaction ready = Invariant.present(compaction.job(), "no compaction is in progress");
      List<KeyedSegment> outputs = ready.writer().outputs();
      manifest.add(new ManifestStore.Edit(Lane.COMPACTION, ready.plan().inputs(), outputs, 0));
    }
    for (ManifestStore.Edit refused : manifest.store(nextId, false, slotHandler(effects))) {
      refuse(refused, effects);
    }
    driveScan(nowNanos, resumeScan, effects);
    clean(nowNanos, effects);
  }

  /// Advances a compaction or scan, and fails it on an exception. These jobs call the user's
  /// `Patching` function. If that function throws, the job has lost the records of a key, and
  /// cannot continue.
  private boolean drive(JobRunner<?> runner, long nowNanos, Effects<KeyedLogEffect> effects) {
    try {
      return runner.drive(nowNanos, effects);
    } catch (RuntimeException | Error e) {
      String reason =
          e instanceof OutOfMemoryError
              ? "the process ran out of memory; increase its heap size: "
              : "the versions of a key cannot be merged: ";
      var failure = new FileResult.Failed(reason + e);
      if (runner.equals(scan)) {
        onScan(failure, effects);
      } else {
        onCompaction(failure, effects);
      }
      return false;
    }
  }

  private void driveScan(long nowNanos, boolean resumeScan, Effects<KeyedLogEffect> effects) {
    Scan current = scan.job();
    scanPaused &= !resumeScan;
    if (current != null && !scanPaused && drive(scan, nowNanos, effects)) {
      effects.add(new KeyedLogEffect.Scanned(current.takeBatch(), current.finished()));
      scanPaused = !current.finished();
      if (current.finished()) {
        scan.stop();
      }
    }
  }

  /// Deletes the garbage, unless a scan may still read it.
  private void clean(long nowNanos, Effects<KeyedLogEffect> effects) {
    if (cleaning.job() == null && scan.job() == null && !garbage.isEmpty()) {
      ArrayDeque<String> remaining = new ArrayDeque<>(garbage);
      cleaning.start(
          () -> remaining.isEmpty() ? null : new FileOperation.Delete(remaining.remove()));
      garbage.clear();
    }
    if (cleaning.drive(nowNanos, effects)) {
      cleaning.stop();
    }
  }

  private void refuse(ManifestStore.Edit edit, Effects<KeyedLogEffect> effects) {
    var failure = new FileResult.Failed("too many segments for one manifest; compact some first");
    if (edit.lane() == Lane.ADDITION) {
      onAddition(failure, effects);
    } else {
      onCompaction(failure, effects);
    }
  }

  private void abortCompaction() {
    discardOutputs(Invariant.present(compaction.job(), "no compaction is in progress").writer());
    compaction.stop();
    cancelled = false;
  }

  /// Schedules the deletion of an abandoned job's output files.
  private void discardOutputs(SegmentWriter writer) {
    garbage.addAll(writer.createdFiles());
  }

  private static Manifest empty(KeyedFiles files) {
    return new Manifest(files.log(), 1, 0, List.of());
  }
}
