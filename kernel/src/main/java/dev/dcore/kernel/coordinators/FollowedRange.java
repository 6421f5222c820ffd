package dev.dcore.kernel.coordinators;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvWatch;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// One range of a [Controller], from its scan to the end of its watch.
final class FollowedRange {
  final KeyRange keys;

  /// The revision at which each page of the scan was read, indexed by the page's last key. The
  /// final page is not included. The scan already reflects changes up to that revision, so their
  /// watch events are skipped.
  final TreeMap<byte[], Long> pages = new TreeMap<>(Arrays::compareUnsigned);

  /// The revision of the final page.
  long lastPageRevision;

  FollowedRange(KeyRange keys) {
    this.keys = keys;
  }

  /// Returns the revision at which the scan read a key.
  long revisionOf(byte[] key) {
    Map.Entry<byte[], Long> page = pages.ceilingEntry(key);
    return page == null ? lastPageRevision : page.getValue();
  }

  KvWatch watch() {
    return new KvWatch(keys, revisionOf(keys.from()) + 1);
  }
}
