package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.persistence.state.Entry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A lease as stored in the replicated state. Its expiry time is not stored: only the leader tracks
/// it (see `KvCompanion`).
///
/// ```text
/// offset  0     8         16     20
///         +-----+---------+------+------------+-------+
///         | ttl | granted | keys | checkpoint | owner |      big endian
///         +-----+---------+------+------------+-------+
/// ```
///
/// The `checkpoint` is a logical time of eight bytes (`LeaseCheckpoint`). It is present only if the
/// highest bit of `keys` is set.
///
/// The `owner` field is optional, and only leases created through etcd's API have it. It holds the
/// owner's name in UTF-8, so that the lease can be charged to that owner's `LeaseAllowance`.
///
/// @param ttlNanos the time to live after each renewal
/// @param granted the revision at which the lease was granted
/// @param keys the number of attached keys
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public record Lease(long id, long ttlNanos, long granted, int keys) {
  /// Lease ids from this value up are reserved for clients that may access only certain key
  /// prefixes. Such an id also identifies the client that owns the lease. Ids that the store
  /// assigns are derived from revisions, which never get this high, so the two kinds cannot
  /// collide.
  public static final long OWNED_IDS = 1L << 62;

  private static final int BYTES = 20;
  private static final int KEYS_OFFSET = 16;
  private static final int HAS_CHECKPOINT = Integer.MIN_VALUE;

  /// Returns how often a store without a logical clock saves the age of a lease that nobody renews.
  /// A restart prolongs the lease by at most this time.
  public static long checkpointIntervalNanos(long ttlNanos) {
    return Math.clamp(ttlNanos / 8, Duration.ofMinutes(1).toNanos(), Duration.ofHours(1).toNanos());
  }

  public static @Nullable Lease find(StateReader state, LeaseKind kind, long id) {
    Entry found = state.entry(kind.lease(id));
    return found == null ? null : of(found);
  }

  public static Lease of(Entry record) {
    return decode(LeaseKind.idOf(record.key()), record.value());
  }

  public byte[] encode() {
    return encode(null, null);
  }

  public byte[] encode(@Nullable Long checkpoint, @Nullable String owner) {
    ByteBuffer out = ByteBuffer.allocate(checkpoint == null ? BYTES : BYTES + Long.BYTES);
    out.putLong(ttlNanos).putLong(granted);
    if (checkpoint == null) {
      out.putInt(keys);
    } else {
      out.putInt(keys | HAS_CHECKPOINT).putLong(checkpoint);
    }
    return owner == null ? out.array() : Bytes.joined(out.array(), Bytes.utf8(owner));
  }

  public static @Nullable Long checkpointOf(Entry record) {
    boolean present = (Bytes.getInt(record.value(), KEYS_OFFSET) & HAS_CHECKPOINT) != 0;
    return present ? Bytes.getLong(record.value(), BYTES) : null;
  }

  public static @Nullable String ownerOf(Entry record) {
    int offset = checkpointOf(record) == null ? BYTES : BYTES + Long.BYTES;
    int length = record.value().length - offset;
    return length == 0 ? null : new String(record.value(), offset, length, StandardCharsets.UTF_8);
  }

  static Lease decode(long id, byte[] bytes) {
    Invariant.check(bytes.length >= BYTES, "a lease record is truncated");
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Lease(id, in.getLong(), in.getLong(), in.getInt() & ~HAS_CHECKPOINT);
  }

  public Lease withKeys(int keys) {
    return new Lease(id, ttlNanos, granted, keys);
  }
}
