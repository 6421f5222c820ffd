package dev.dcore.kernel.node;

import dev.dcore.kernel.persistence.SharedDisk;
import dev.dcore.kernel.persistence.SlotFiles;
import dev.dcore.kernel.persistence.SlotPairEffect;
import dev.dcore.kernel.persistence.SlotPairInput;
import dev.dcore.kernel.persistence.SlotTurns;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.voters.Seniority;
import dev.dcore.kernel.voters.VotersTrace;
import java.util.function.Consumer;

/// Keeps the voters' [Seniority] in the files `seniority.0` and `seniority.1`, so that it survives
/// a restart of the whole cluster.
///
/// Invariant: the files are only a hint. Nothing waits for a save, and neither damage nor a full
/// disk stops the node.
final class SeniorityFile {
  private static final int MAGIC = 0x4443534e;

  /// Several times the size of the largest record, which has about a hundred ids.
  static final int VALUE_BYTES_MAX = 8 << 10;

  private final SlotTurns slots = new SlotTurns(MAGIC);
  private final SlotFiles files;
  private final Host host;
  private final Consumer<Seniority> onLoaded;
  private Seniority latest;
  private boolean dirty;

  /// @param initial the value to load if none was saved
  SeniorityFile(Host host, SharedDisk disk, Seniority initial, Consumer<Seniority> onLoaded) {
    this.host = host;
    this.latest = initial;
    this.onLoaded = onLoaded;
    this.files = new SlotFiles(disk, slots, "seniority", 2 * VALUE_BYTES_MAX, this::onResult);
  }

  void load() {
    files.step(host.nowNanos(), new SlotPairInput.Load());
  }

  /// Saves the value, and returns whether it differs from the previous one.
  boolean save(Seniority next) {
    boolean differs = !next.equals(latest);
    latest = next;
    dirty |= differs;
    writeIfIdle();
    return differs;
  }

  private void writeIfIdle() {
    if (dirty && slots.idle()) {
      dirty = false;
      files.step(host.nowNanos(), new SlotPairInput.Store(latest.encode()));
    }
  }

  private void onResult(long nowNanos, SlotPairEffect result) {
    if (result instanceof SlotPairEffect.Stored) {
      writeIfIdle();
    } else if (result instanceof SlotPairEffect.StoreFailed(String reason)) {
      host.trace(new VotersTrace.SeniorityNotKept(reason));
    } else {
      read(result);
      onLoaded.accept(latest);
    }
  }

  private void read(SlotPairEffect result) {
    if (result instanceof SlotPairEffect.Damaged) {
      host.trace(new VotersTrace.SeniorityNotKept("both files are damaged"));
    } else if (result instanceof SlotPairEffect.Loaded(byte[] value)) {
      try {
        latest = Seniority.decode(value);
      } catch (MalformedFrame e) {
        host.trace(new VotersTrace.SeniorityNotKept(e.reason()));
      }
    }
  }
}
