package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A partition of the replicated state, consisting of all keys with a given prefix. The top-level
/// prefixes are disjoint, so a state machine can never touch sessions or system records.
///
/// The `in` methods add the prefix to a key, and the `out` methods strip it.
public record KeySpace(byte[] prefix) {
  /// The first byte of the keys of client sessions. It sorts after all other prefixes.
  public static final byte SESSIONS_PREFIX = 's';

  /// The replica's own records, such as the allowed command version.
  public static final KeySpace SYSTEM = new KeySpace(new byte[] {'c'});

  /// The bookkeeping of automatic compaction: [VersionRetention] and [JournalRetention].
  public static final KeySpace RETENTION = new KeySpace(new byte[] {'h'});

  public static final KeySpace MACHINE = new KeySpace(new byte[] {'k'});
  public static final KeySpace SESSIONS = new KeySpace(new byte[] {SESSIONS_PREFIX});

  public byte[] in(byte[] key) {
    return prefix.length == 1 ? Bytes.prefixed(prefix[0], key) : Bytes.joined(prefix, key);
  }

  public KeyRange in(KeyRange range) {
    byte[] to = range.to();
    return new KeyRange(in(range.from()), to == null ? KeyRange.ofPrefix(prefix).to() : in(to));
  }

  public Entry in(Entry entry) {
    return entry.withKey(in(entry.key()));
  }

  public Entry out(Entry prefixed) {
    return prefixed.withKey(
        Arrays.copyOfRange(prefixed.key(), prefix.length, prefixed.key().length));
  }

  public List<Entry> out(List<Entry> prefixedEntries) {
    List<Entry> entries = new ArrayList<>(prefixedEntries.size());
    for (Entry prefixed : prefixedEntries) {
      entries.add(out(prefixed));
    }
    return entries;
  }
}
