package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.compaction.Patching;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the latest value of every key from a fixed set of segments, in key order and in batches of
/// bounded size. It omits deleted keys and superseded versions.
final class Scan implements Job {
  private final SegmentMerge merge;
  private final KeyFold fold;
  private List<KeyedRecord> batch = new ArrayList<>();
  private long batchBytes;
  private boolean finished;

  Scan(SegmentMerge merge, @Nullable Patching patching) {
    this.merge = merge;
    // Reuse the compaction filter. These arguments tell it that no history is needed and that no
    // other segment holds older versions, so it emits only the latest values.
    this.fold = new KeyFold(Long.MAX_VALUE, _ -> false, patching, this::add);
  }

  boolean finished() {
    return finished;
  }

  @Override
  public @Nullable FileOperation next() {
    while (batchBytes < SegmentWriter.CHUNK_BYTES && !finished) {
      FileOperation read = merge.next();
      if (read != null) {
        return read;
      }
      SegmentMerge.Merged merged = merge.pop();
      if (merged == null) {
        fold.finish();
        finished = true;
      } else {
        fold.take(merged.record(), false);
      }
    }
    return null;
  }

  @Override
  public void onBytes(byte[] bytes) throws DamagedSegment {
    merge.onBytes(bytes);
  }

  List<KeyedRecord> takeBatch() {
    List<KeyedRecord> taken = batch;
    batch = new ArrayList<>();
    batchBytes = 0;
    return taken;
  }

  private void add(KeyedRecord record) {
    batch.add(record);
    batchBytes += SegmentLayout.bytes(record);
  }
}
