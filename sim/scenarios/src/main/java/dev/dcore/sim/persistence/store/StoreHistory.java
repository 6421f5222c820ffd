package dev.dcore.sim.persistence.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.SessionId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The model of a key-value store for crash tests: all writes and acknowledgements, across the
/// restarts of one data directory. It checks that:
///
/// - after each recovery, the content is the result of a prefix of the writes, which includes every
///   acknowledged write and no refused one;
/// - a key with a time to live (TTL) survives until the store has been open for that long, and
///   eventually expires;
/// - a replica applies its log without gaps, and an applied entry never changes.
@Internal
public final class StoreHistory {
  /// The prefix of the keys with a TTL. Each is written only once.
  private static final String TTL_PREFIX = "t";

  /// One write.
  ///
  /// @param ticket the request's id, which a retry reuses
  /// @param value the new value, or null for a deletion
  record Write(long ticket, String key, @Nullable String value) {}

  /// The expected content of a key.
  ///
  /// @param version the number of writes since the key was created
  record Version(String value, int version) {}

  /// A key with a TTL.
  ///
  /// @param endsNanos the earliest time at which the key may expire, measured like `openNanos` as
  ///   the total time that the store has been open
  private record TtlKey(String value, long endsNanos) {}

  /// The writes without a TTL, in order. Refused ones are removed.
  private final List<Write> writes = new ArrayList<>();

  /// The TTL keys that were acknowledged or recovered, and so must exist until they expire.
  private final Map<String, TtlKey> requiredTtlKeys = new TreeMap<>();

  private final Map<Long, String> ttlKeysByTicket = new TreeMap<>();

  /// The TTL keys that may exist.
  private final Map<String, TtlKey> possibleTtlKeys = new TreeMap<>();

  /// The checksum of each applied log entry, by index.
  private final SortedMap<Long, Long> applied = new TreeMap<>();

  private SessionId session = SessionId.NONE;

  /// The number of leading `writes` that must survive a crash.
  private int acknowledged;

  /// The last applied log index that the storage engine had on disk at the latest recovery. It
  /// stays 0 if the state is kept in memory.
  private long recoveredIndex;

  /// The total time for which the store has been open.
  private long openNanos;

  private long lastTicket;

  long nextTicket() {
    return ++lastTicket;
  }

  void onRequested(long ticket, String key, @Nullable String value) {
    writes.add(new Write(ticket, key, value));
  }

  void onRequestedWithTtl(long ticket, String value, long ttlNanos) {
    ttlKeysByTicket.put(ticket, TTL_PREFIX + ticket);
    possibleTtlKeys.put(TTL_PREFIX + ticket, new TtlKey(value, openNanos + ttlNanos));
  }

  /// Records the retry of an unanswered write, which may or may not have taken effect.
  void onRetried(Write retry) {
    if (writes.stream().noneMatch(each -> each.ticket() == retry.ticket())) {
      writes.add(retry);
    }
  }

  static String ttlKey(long ticket) {
    return TTL_PREFIX + ticket;
  }

  /// Adds to the time for which the store has been open.
  void onOpenFor(long nanos) {
    openNanos += nanos;
  }

  /// Records that a write was acknowledged.
  void onWritten(long ticket) {
    String expiring = ttlKeysByTicket.remove(ticket);
    TtlKey known = expiring == null ? null : possibleTtlKeys.get(expiring);
    if (expiring != null && known != null) {
      requiredTtlKeys.put(expiring, known);
    }
    int index = indexOf(ticket);
    if (index >= 0) {
      acknowledged = index + 1;
    }
  }

  /// Records that a write was refused, and so will never take effect.
  void onRefused(long ticket) {
    String expiring = ttlKeysByTicket.remove(ticket);
    if (expiring != null) {
      possibleTtlKeys.remove(expiring);
    }
    int index = indexOf(ticket);
    if (index >= 0) {
      writes.remove(index);
    }
  }

  /// Returns the writes without a TTL whose outcome is unknown, in order.
  List<Write> unanswered() {
    return List.copyOf(writes.subList(acknowledged, writes.size()));
  }

  /// Returns the client's session, which outlives the store's process.
  SessionId session() {
    return session;
  }

  void onSession(SessionId opened) {
    session = opened;
  }

  /// Records that the storage engine recovered a state that includes the log up to this index.
  /// [#onApplied] then accepts the next index even if it has not seen this one. Such a gap is
  /// possible because entries that are applied while the disk is full may go unreported.
  void onStateRecovered(long index) {
    recoveredIndex = index;
  }

  /// Checks an entry that a replica has applied.
  void onApplied(long index, long checksum) {
    Long previous = applied.putIfAbsent(index, checksum);
    require(previous == null || previous == checksum, "entry " + index + " has changed");
    require(
        applied.firstKey() == index
            || applied.containsKey(index - 1)
            || recoveredIndex == index - 1,
        "entry " + index + " does not follow the one that was applied last");
  }

  private int indexOf(long ticket) {
    for (int i = writes.size() - 1; i >= acknowledged; i--) {
      if (writes.get(i).ticket() == ticket) {
        return i;
      }
    }
    return -1; // Not found.
  }

  /// Checks the content after a recovery. The writes that produced it count as acknowledged from
  /// now on.
  void onOpened(List<Entry> found) {
    SortedMap<String, Version> content = content(found);
    requireTtlKeys(content);
    int prefix = prefix(found, acknowledged);
    require(
        prefix >= 0,
        "the content matches no prefix of the writes; it differs from the acknowledged state in "
            + difference(contentAfter(acknowledged), withoutTtlKeys(found)));
    writes.subList(prefix, writes.size()).clear();
    acknowledged = prefix;
    ttlKeysByTicket.clear();
    possibleTtlKeys.keySet().retainAll(requiredTtlKeys.keySet());
  }

  /// Returns whether the entries result from a prefix of the writes that includes every
  /// acknowledged one. Keys with a TTL are ignored.
  boolean hasAllAcknowledged(List<Entry> found) {
    return prefix(found, acknowledged) >= 0;
  }

  /// Returns whether the entries result from any prefix of the writes.
  boolean matchesAnyPrefix(List<Entry> found) {
    return prefix(found, 0) >= 0;
  }

  /// Returns how many of the writes must be applied, in order, to produce these entries. The result
  /// is the smallest such number that is at least `minLength`, or -1 if there is none.
  private int prefix(List<Entry> found, int minLength) {
    SortedMap<String, Version> content = withoutTtlKeys(found);
    SortedMap<String, Version> expected = contentAfter(minLength);
    int prefix = minLength;
    while (!expected.equals(content) && prefix < writes.size()) {
      apply(expected, writes.get(prefix));
      prefix++;
    }
    return expected.equals(content) ? prefix : -1;
  }

  /// Checks a read of the whole store while no write is in flight.
  void onRead(List<Entry> found) {
    SortedMap<String, Version> content = withoutTtlKeys(found);
    SortedMap<String, Version> expected = contentAfter(acknowledged);
    require(
        expected.equals(content),
        "a read differs from the acknowledged state in " + difference(expected, content));
  }

  private static SortedMap<String, Version> content(List<Entry> found) {
    SortedMap<String, Version> content = new TreeMap<>();
    found.forEach(
        each -> content.put(text(each.key()), new Version(text(each.value()), each.version())));
    return content;
  }

  /// Returns the content without the keys that have a TTL.
  private static SortedMap<String, Version> withoutTtlKeys(List<Entry> found) {
    SortedMap<String, Version> content = content(found);
    content.keySet().removeIf(key -> key.startsWith(TTL_PREFIX));
    return content;
  }

  /// Checks that every key with a TTL has expired.
  void onAllExpired(List<Entry> found) {
    for (Entry entry : found) {
      require(!text(entry.key()).startsWith(TTL_PREFIX), text(entry.key()) + " did not expire");
    }
    requiredTtlKeys.clear();
  }

  private void requireTtlKeys(SortedMap<String, Version> content) {
    requiredTtlKeys.forEach(
        (key, expiring) ->
            require(
                expiring.endsNanos() <= openNanos || content.containsKey(key),
                key + " expired early"));
    requiredTtlKeys.keySet().retainAll(content.keySet());
    content.forEach(
        (key, stored) -> {
          TtlKey expiring = possibleTtlKeys.get(key);
          require(
              !key.startsWith(TTL_PREFIX)
                  || (expiring != null && expiring.value().equals(stored.value())),
              key + " should not exist, or has the wrong value");
          if (expiring != null) {
            requiredTtlKeys.put(key, expiring);
          }
        });
  }

  private SortedMap<String, Version> contentAfter(int count) {
    SortedMap<String, Version> content = new TreeMap<>();
    writes.subList(0, count).forEach(each -> apply(content, each));
    return content;
  }

  private static void apply(SortedMap<String, Version> content, Write each) {
    String value = each.value();
    if (value == null) {
      content.remove(each.key());
    } else {
      Version previous = content.get(each.key());
      content.put(each.key(), new Version(value, previous == null ? 1 : previous.version() + 1));
    }
  }

  private static String difference(
      SortedMap<String, Version> expected, SortedMap<String, Version> found) {
    SortedMap<String, String> different = new TreeMap<>();
    expected.forEach(
        (key, stored) -> {
          if (!stored.equals(found.get(key))) {
            different.put(key, "expected " + stored + ", found " + found.get(key));
          }
        });
    found.forEach(
        (key, stored) -> {
          if (!expected.containsKey(key)) {
            different.put(key, "expected nothing, found " + stored);
          }
        });
    return different.toString();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
