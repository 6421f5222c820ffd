package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Formats.Stored;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decodes the CRDT data in a backup, one stored key at a time, without keeping any [Row] in
/// memory. [Formats] defines the keys.
///
/// Decoding a row requires its causal context, the set of updates that it has seen. The context
/// consists of the version vector in the header, plus an additional vector for that row (see
/// [Residuals]). Keys must be read in ascending order, which puts both before the rows.
final class BackupReader {
  private final Map<Long, VersionVector> residuals = new TreeMap<>();
  private VersionVector seen = VersionVector.EMPTY;
  private byte[] previousKey = {};

  /// Decodes the next key and its value. Returns the row, or null if the key holds metadata.
  @Nullable Row read(byte[] key, byte[] value) throws MalformedFrame {
    if (Arrays.compareUnsigned(previousKey, key) >= 0) {
      throw new MalformedFrame("the backup's keys are out of order");
    }
    previousKey = key;
    if (key[0] == Key.ROW) {
      return row(key, Formats.STORED.decode(value));
    }
    if (key[0] == Formats.RESIDUAL && key.length == 1 + Long.BYTES) {
      residuals.put(Bytes.getLong(key, 1), Formats.VECTOR.decode(value));
    } else if (Arrays.equals(key, Formats.HEADER_KEY.bytes())) {
      seen = Formats.header(value).seen();
    }
    return null;
  }

  /// Returns the version vector of the replica that was backed up.
  VersionVector seen() {
    return seen;
  }

  private Row row(byte[] key, Stored stored) throws MalformedFrame {
    VersionVector residual = residuals.getOrDefault(stored.residual(), VersionVector.EMPTY);
    // The siblings are the row's concurrent values. The context must include the id ("dot") of the
    // write that created each of them.
    for (Sibling sibling : stored.siblings()) {
      if (!seen.covers(sibling.dot()) && !residual.covers(sibling.dot())) {
        throw new MalformedFrame("a row contains a write that is missing from its causal context");
      }
    }
    try {
      return new Row(Key.ofRow(key), stored.siblings(), residual.beyond(seen));
    } catch (IllegalArgumentException e) {
      throw new MalformedFrame(String.valueOf(e.getMessage()));
    }
  }
}
