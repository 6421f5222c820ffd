package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.SlotFiles;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.internal.storage.SlotPairInput;
import dev.dcore.kernel.service.DurableValue;
import java.util.ArrayList;
import java.util.List;

/// Stores a single value durably for a service, in the two files `service-NAME.0` and
/// `service-NAME.1`.
///
/// Invariant: a save's callback runs only when its value, or a later one, is durable. At most one
/// write is in flight, and saves that arrive meanwhile are coalesced. A failed write is never
/// retried. It halts the node if a callback depends on it; otherwise the next save reopens the
/// files.
final class SavedValue implements DurableValue {
  private static final String PREFIX = "service-";
  private static final int MAGIC = 0x44435356;

  private final Loop loop;
  private final EffectQueue<Runnable> queue;
  private final String name;
  private final Runnable onLoaded;
  private final SharedDisk disk;
  private SlotFiles files;
  private byte[] value = {};
  private boolean loaded;
  private boolean saving;
  private boolean dirty;

  /// Whether the last write failed.
  private boolean failed;

  /// The callbacks of the saves that are waiting for the next write.
  private List<Runnable> waiting = new ArrayList<>();

  /// The callbacks of the write in flight.
  private List<Runnable> inFlight = List.of();

  /// Creates the value without loading it.
  ///
  /// @param onLoaded a callback that runs when the saved value has been loaded
  SavedValue(
      Loop loop, EffectQueue<Runnable> queue, SharedDisk disk, String name, Runnable onLoaded) {
    this.loop = loop;
    this.queue = queue;
    this.name = name;
    this.onLoaded = onLoaded;
    this.disk = disk;
    this.files = newFiles();
  }

  private SlotFiles newFiles() {
    int bytesMax = SlotPair.HEADER_BYTES + BYTES_MAX;
    SlotPair slots = new SlotPair(MAGIC, bytesMax);
    return new SlotFiles(disk, slots, PREFIX + name, bytesMax, this::onResult);
  }

  void load() {
    files.step(loop.nowNanos(), new SlotPairInput.Load());
  }

  private void onLoaded() {
    loaded = true;
    onLoaded.run();
  }

  @Override
  public byte[] get() {
    requireLoaded();
    return value;
  }

  private void requireLoaded() {
    if (!loaded) {
      throw new IllegalStateException(
          "a service can read and save its values only from start() on, not in its constructor");
    }
  }

  @Override
  public void save(byte[] next, Runnable onSaved) {
    set(next);
    waiting.add(onSaved);
    writeIfIdle();
  }

  @Override
  public void saveIfPossible(byte[] next) {
    set(next);
    writeIfIdle();
  }

  private void set(byte[] next) {
    requireLoaded();
    if (next.length > BYTES_MAX) {
      throw new IllegalArgumentException("a value can have at most " + BYTES_MAX + " bytes");
    }
    value = next;
    dirty = true;
  }

  private void onFailed(String reason) {
    failed = true;
    saving = false;
    if (!loaded || !inFlight.isEmpty() || !waiting.isEmpty()) {
      loop.halt(PREFIX + name + " cannot be saved: " + reason);
    }
  }

  private void writeIfIdle() {
    if (dirty && !saving) {
      saving = true;
      dirty = false;
      inFlight = waiting;
      waiting = new ArrayList<>();
      if (failed) {
        failed = false;
        files = newFiles();
        load();
      } else {
        files.step(loop.nowNanos(), new SlotPairInput.Store(value));
      }
    }
  }

  private void onResult(long nowNanos, SlotPairEffect.Result result) {
    switch (result) {
      case SlotPairEffect.Empty _, SlotPairEffect.Loaded _, SlotPairEffect.Damaged _ when loaded ->
          files.step(nowNanos, new SlotPairInput.Store(value));
      case SlotPairEffect.Empty _ -> onLoaded();
      // The loaded value may exist only in the page cache, if the previous process crashed before
      // its sync. Write it again to make it durable before the service uses it.
      case SlotPairEffect.Loaded(byte[] last) -> {
        value = last;
        files.step(nowNanos, new SlotPairInput.Store(last));
      }
      case SlotPairEffect.Damaged _ ->
          loop.halt("both copies of " + PREFIX + name + " are damaged: restore one of them");
      case SlotPairEffect.Stored _ when !loaded -> onLoaded();
      case SlotPairEffect.Stored _ -> {
        saving = false;
        inFlight.forEach(queue::handle);
        writeIfIdle();
      }
      case SlotPairEffect.StoreFailed(String reason) -> onFailed(reason);
    }
  }
}
