package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;

/// Replaces the [AccessMachine]'s records of former holders by a summary of fixed size. A holder
/// has two subjects: its grant, `access/NAME`, and its mark, `access/NAME/named`.
///
/// ```text
/// key       value
/// f         a version that no folded grant exceeded, 8 bytes
/// f BLOCK   a block of the FormerHolders filter
/// ```
///
/// A grant without a record has that version if its holder is in the filter. A fold thus never
/// lowers a grant's version. Of a mark's version, it only matters whether it is 0.
final class FoldedSubjects {
  private static final String GRANT = "access/";
  private static final String MARK = "/named";
  private static final byte FOLDED = 'f';
  private static final byte[] VERSION_KEY = {FOLDED};

  /// The records that one command examines, which takes a few milliseconds. It must be the same on
  /// all replicas.
  private static final int PAGE_RECORDS = 1_000;

  private FoldedSubjects() {}

  /// Returns the version of a subject that has no record.
  static long version(StateReader state, String subject) {
    if (!subject.startsWith(GRANT)
        || !FormerHolders.mayContain(holder(subject), block -> state.get(blockKey(block)))) {
      return 0;
    }
    return subject.equals(GRANT + holder(subject)) ? number(state, VERSION_KEY) : 1;
  }

  /// Executes [AccessMachine#fold].
  static byte[] fold(StateWriter state, long upTo, Set<String> kept, byte[] after) {
    KeyRange all = KeyRange.ofPrefix(AccessMachine.key(GRANT));
    List<Entry> page =
        state.list(
            all.contains(after) ? all.after(after) : all,
            PAGE_RECORDS,
            OrderedView.Order.ASCENDING);
    List<String> holders = new ArrayList<>();
    long highest = number(state, VERSION_KEY);
    for (Entry entry : page) {
      String subject = new String(entry.key(), 1, entry.key().length - 1, StandardCharsets.UTF_8);
      String grant = GRANT + holder(subject);
      // A holder without a mark stays, because the filter would bind its certificates.
      if (!subject.equals(grant + MARK) || kept.contains(grant) || kept.contains(subject)) {
        continue;
      }
      long floor = number(state, floorKey(grant)) >> AccessMachine.FLOOR_SHIFT;
      long version = Math.max(floor, number(state, AccessMachine.key(grant)));
      if (version <= upTo) {
        highest = Math.max(highest, version);
        holders.add(holder(subject));
        erase(state, grant);
        erase(state, subject);
      }
    }
    var _ = state.overwrite(VERSION_KEY, Bytes.ofLong(highest));
    FormerHolders.bitsOf(holders).forEach((block, bits) -> addBits(state, blockKey(block), bits));
    return page.size() < PAGE_RECORDS ? new byte[0] : page.getLast().key();
  }

  private static void addBits(StateWriter state, byte[] key, BitSet bits) {
    byte[] before = state.get(key);
    if (before != null) {
      bits.or(BitSet.valueOf(before));
    }
    var _ = state.overwrite(key, bits.toByteArray());
  }

  private static void erase(StateWriter state, String subject) {
    boolean _ = state.erase(AccessMachine.key(subject));
    boolean _ = state.erase(floorKey(subject));
  }

  private static String holder(String subject) {
    String name = subject.substring(GRANT.length());
    return name.endsWith(MARK) ? name.substring(0, name.length() - MARK.length()) : name;
  }

  private static long number(StateReader state, byte[] key) {
    byte[] value = state.get(key);
    return value == null ? 0 : Bytes.getLong(value, 0);
  }

  private static byte[] floorKey(String subject) {
    return AccessMachine.key(AccessMachine.FLOOR_PREFIX + subject);
  }

  private static byte[] blockKey(String block) {
    return Bytes.prefixed(FOLDED, Bytes.utf8(block));
  }
}
