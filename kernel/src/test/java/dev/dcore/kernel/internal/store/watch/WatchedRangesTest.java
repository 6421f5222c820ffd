package dev.dcore.kernel.internal.store.watch;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WatchedRangesTest {
  private final WatchedRanges ranges = new WatchedRanges();

  @Test
  void onlyKeysOutsideAllWatchedRangesAreRuledOut() {
    assertEquals(List.of(), candidates());
    ranges.add(new Watcher(1, KeyRange.ofPrefix(utf8("c")), 1));
    assertEquals(List.of("c"), candidates());
    ranges.add(new Watcher(2, KeyRange.ofPrefix(utf8("b")), 1));
    assertEquals(List.of("b", "c"), candidates());
    ranges.add(new Watcher(3, KeyRange.ofPrefix(utf8("d")), 1));
    assertEquals(List.of("b", "c", "d"), candidates());
    ranges.add(new Watcher(4, new KeyRange(utf8("c"), null), 1));
    assertEquals(List.of("b", "c", "d", "e"), candidates());
    ranges.add(new Watcher(5, KeyRange.ofPrefix(utf8("a")), 1));
    assertEquals(List.of("a", "b", "c", "d", "e"), candidates());
  }

  private List<String> candidates() {
    return Stream.of("a", "b", "c", "d", "e").filter(key -> ranges.mayWatch(utf8(key))).toList();
  }
}
