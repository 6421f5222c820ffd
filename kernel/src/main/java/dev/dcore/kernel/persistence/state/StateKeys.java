package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The key layout of a [StateStore] in its storage backend. It is the same in every backend and in
/// checkpoints. The first byte of a backend key is its *kind*. A version's *position* is the index
/// of the log entry that wrote it. Below, `:8` is a length in bytes, `~` inverts all bits, and the
/// value is given in parentheses.
///
/// ```text
/// 00                                        the log position and totals    (StateMeta)
/// 01 key                                    the newest version of a key    (StateRecord)
/// 02 escaped key, 00 01, ~position:8        a replaced version, newest first (StateRecord)
/// 03 replaced at:8, position:8, key         the garbage index: versions to discard
/// 04 expires at:8, key                      the expiry index                         (empty)
/// 05                                        the journal's metadata         (JournalMeta)
/// 06 position:8, kind:1, key                the version that a change replaced (StateRecord)
/// 07 escaped key, 00 01, ~position:8        sparse index into 06, newest first       (kind:1)
/// 08                                        the journal summary's header   (SummaryMeta)
/// 09 key or prefix                          a deletion trimmed from the journal (JournalSummary)
/// ```
///
/// Kinds 05 to 07 form the [Journal], an undo log that holds the history of all keys under one
/// prefix. In its entries, `kind:1` is the type of the change. The value of a kind 06 entry is
/// empty if the key did not exist before the change. Kinds 08 and 09 summarise the entries that the
/// journal has discarded.
///
/// Once the journal has been started, the keys that it covers get no new entries of kinds 02 and
/// 03. The value of a kind 03 entry is the number of bytes that the version counts towards the
/// history's size limit, or empty if the entry is older than the journal.
///
/// Numbers are big endian and non-negative, so byte order equals numeric order. Escaping replaces
/// each byte 00 with 00 FF, which keeps the versions of one key contiguous.
///
/// Invariant: in the garbage index, a tombstone follows all older versions of its key, because a
/// tombstone is indexed as if it had been replaced at its own position. Garbage collection in index
/// order can therefore stop anywhere without resurrecting a deleted key.
final class StateKeys {
  static final byte[] META = {0};
  static final byte CURRENT = 1;
  static final byte HISTORY = 2;
  static final byte GARBAGE = 3;
  static final byte EXPIRY = 4;
  static final byte[] JOURNAL_META = {5};
  static final byte JOURNAL = 6;
  static final byte JOURNAL_INDEX = 7;
  static final byte[] SUMMARY_META = {8};
  static final byte DELETION = 9;

  private static final int GARBAGE_KEY_OFFSET = 17;
  private static final int EXPIRY_KEY_OFFSET = 9;
  private static final int JOURNAL_KEY_OFFSET = 10;

  private StateKeys() {}

  static byte[] current(byte[] key) {
    return Bytes.prefixed(CURRENT, key);
  }

  /// Returns the exclusive upper bound for a scan of current versions that ends before the key
  /// `to`. If `to` is null, the scan includes the last key.
  static byte[] currentEnd(byte @Nullable [] to) {
    return to == null ? new byte[] {CURRENT + 1} : current(to);
  }

  static byte[] keyOfCurrent(byte[] current) {
    return Bytes.unprefixed(current);
  }

  /// Returns the backend key of one version of `key`.
  ///
  /// @param kind [#HISTORY] or [#JOURNAL_INDEX]. The following methods accept the same two kinds
  static byte[] version(byte kind, byte[] key, long position) {
    byte[] bytes = versionPrefix(kind, key, Long.BYTES);
    Bytes.putLong(bytes, bytes.length - Long.BYTES, ~position);
    return bytes;
  }

  /// Returns the lower bound for a scan of versions that starts at `key`.
  static byte[] versionsFrom(byte kind, byte[] key) {
    byte[] prefix = versionPrefix(kind, key, 0);
    return Arrays.copyOf(prefix, prefix.length - 2);
  }

  /// Returns the exclusive upper bound for a scan of versions that ends before the key `to`. If
  /// `to` is null, the scan includes the last key.
  static byte[] versionsTo(byte kind, byte @Nullable [] to) {
    return to == null ? new byte[] {(byte) (kind + 1)} : versionsFrom(kind, to);
  }

  static long positionOfVersion(byte[] version) {
    return ~Bytes.getLong(version, version.length - Long.BYTES);
  }

  static byte[] keyOfVersion(byte[] history) {
    byte[] key = new byte[history.length];
    int length = 0;
    // Unescape up to the terminator 00 01, which precedes the position.
    for (int at = 1; at < history.length - Long.BYTES - 2; at++) {
      key[length++] = history[at];
      at += history[at] == 0 ? 1 : 0;
    }
    return Arrays.copyOf(key, length);
  }

  /// Returns the exclusive upper bound for a scan of all versions of one key.
  static byte[] versionsEnd(byte kind, byte[] key) {
    byte[] end = KeyRange.successor(versionPrefix(kind, key, 0));
    return Invariant.present(end, "a version prefix must have a successor");
  }

  static byte[] journal(long position, byte kind, byte[] key) {
    byte[] bytes = new byte[JOURNAL_KEY_OFFSET + key.length];
    bytes[0] = JOURNAL;
    Bytes.putLong(bytes, 1, position);
    bytes[JOURNAL_KEY_OFFSET - 1] = kind;
    System.arraycopy(key, 0, bytes, JOURNAL_KEY_OFFSET, key.length);
    return bytes;
  }

  static byte kindOfJournal(byte[] journal) {
    return journal[JOURNAL_KEY_OFFSET - 1];
  }

  static byte[] keyOfJournal(byte[] journal) {
    return Arrays.copyOfRange(journal, JOURNAL_KEY_OFFSET, journal.length);
  }

  static byte[] deletion(byte[] key) {
    return Bytes.prefixed(DELETION, key);
  }

  static byte[] garbage(long replacedAt, long position, byte[] key) {
    byte[] bytes = new byte[GARBAGE_KEY_OFFSET + key.length];
    bytes[0] = GARBAGE;
    Bytes.putLong(bytes, 1, replacedAt);
    Bytes.putLong(bytes, 1 + Long.BYTES, position);
    System.arraycopy(key, 0, bytes, GARBAGE_KEY_OFFSET, key.length);
    return bytes;
  }

  static long positionOfGarbage(byte[] garbage) {
    return Bytes.getLong(garbage, 1 + Long.BYTES);
  }

  static byte[] keyOfGarbage(byte[] garbage) {
    return Arrays.copyOfRange(garbage, GARBAGE_KEY_OFFSET, garbage.length);
  }

  /// Returns the backend key of the version that a garbage entry refers to.
  static byte[] historyOfGarbage(byte[] garbage) {
    return version(HISTORY, keyOfGarbage(garbage), positionOfGarbage(garbage));
  }

  static byte[] expiry(long expiresAtNanos, byte[] key) {
    byte[] bytes = new byte[EXPIRY_KEY_OFFSET + key.length];
    bytes[0] = EXPIRY;
    Bytes.putLong(bytes, 1, expiresAtNanos);
    System.arraycopy(key, 0, bytes, EXPIRY_KEY_OFFSET, key.length);
    return bytes;
  }

  /// Returns the position or time with which a garbage, expiry or journal key begins.
  static long positionOrTime(byte[] key) {
    return Bytes.getLong(key, 1);
  }

  static byte[] keyOfExpiry(byte[] expiry) {
    return Arrays.copyOfRange(expiry, EXPIRY_KEY_OFFSET, expiry.length);
  }

  /// Returns the lower bound of the backend keys that start with `kind` followed by `number`.
  static byte[] from(byte kind, long number) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array();
  }

  /// Returns the exclusive upper bound of the backend keys that start with `kind` followed by
  /// `number`.
  static byte[] after(byte kind, long number) {
    return number == Long.MAX_VALUE ? new byte[] {(byte) (kind + 1)} : from(kind, number + 1);
  }

  /// @param spareBytes the number of bytes to leave free at the end
  private static byte[] versionPrefix(byte kind, byte[] key, int spareBytes) {
    int zeros = 0;
    for (byte each : key) {
      zeros += each == 0 ? 1 : 0;
    }
    byte[] bytes = new byte[1 + key.length + zeros + 2 + spareBytes];
    bytes[0] = kind;
    int at = 1;
    for (byte each : key) {
      bytes[at++] = each;
      if (each == 0) {
        bytes[at++] = (byte) 0xFF;
      }
    }
    bytes[at + 1] = 1;
    return bytes;
  }
}
