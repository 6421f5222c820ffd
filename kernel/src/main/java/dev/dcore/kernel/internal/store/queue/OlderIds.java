package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/// Remembers the ids of finished jobs for [#KEPT_SECONDS] after they have left the ring of
/// [QueueState], so that no amount of traffic makes the store forget an id sooner. A busy store
/// finishes millions of jobs in that time, so an id is reduced to a 112-bit hash, and takes 24
/// bytes instead of two keys.
///
/// ```text
/// key          value
/// h hash:2     a bucket: for each id, oldest first, hash:12 number:8 seconds:4
/// s            seed:8 of the hash, and the bucket:2 at which the next sweep begins.
///              Present while there is a bucket
/// ```
///
/// The seed is the log's time in nanoseconds, so a producer cannot prepare ids that collide. The
/// hash and the limits affect the results of commands, and must never change. These keys exist only
/// from command version 8 on.
final class OlderIds {
  /// Far longer than any retry of a put, and the deduplication interval of Amazon SQS.
  static final int KEPT_SECONDS = 300;

  /// The command that forgets expired ids. No table of [QueueMessages] uses its type code.
  static final byte[] SWEEP = {(byte) 127};

  static final byte[] HEADER = {'s'};

  /// The most buckets that one sweep visits, which takes a few milliseconds.
  private static final int SWEPT_MAX = 1_000;

  private static final byte BUCKET = 'h';
  private static final KeyRange BUCKETS = KeyRange.ofPrefix(new byte[] {BUCKET});
  private static final int HASH_BYTES = 12;
  private static final int SECONDS_OFFSET = HASH_BYTES + Long.BYTES;
  private static final int ID_BYTES = SECONDS_OFFSET + Integer.BYTES;

  /// The key of an id's bucket, and the rest of its hash.
  private record Hash(byte[] bucket, byte[] rest) {
    static Hash of(byte[] header, byte[] id) {
      long one = Bytes.getLong(header, 0);
      long other = ~one;
      for (byte each : id) {
        one = Mix.combine(one, each);
        other = Mix.combine(other, one);
      }
      return new Hash(
          new byte[] {BUCKET, (byte) (one >> 56), (byte) (one >> 48)},
          ByteBuffer.allocate(HASH_BYTES).putInt((int) one).putLong(other).array());
    }
  }

  private OlderIds() {}

  /// Returns the number of the finished job that had this id.
  ///
  /// @param id the id together with its queue's name
  static OptionalLong find(StateReader state, byte[] id) {
    byte[] header = state.get(HEADER);
    if (header == null) {
      return OptionalLong.empty();
    }
    Hash hash = Hash.of(header, id);
    byte[] bucket = state.get(hash.bucket);
    for (int at = 0; bucket != null && at < bucket.length; at += ID_BYTES) {
      if (Arrays.equals(bucket, at, at + HASH_BYTES, hash.rest, 0, HASH_BYTES)) {
        return OptionalLong.of(Bytes.getLong(bucket, at + HASH_BYTES));
      }
    }
    return OptionalLong.empty();
  }

  static void add(StateWriter state, byte[] id, long number) {
    byte[] header = state.get(HEADER);
    if (header == null) {
      header = Bytes.joined(Bytes.ofLong(state.nowNanos()), new byte[2]);
      var _ = state.overwrite(HEADER, header);
    }
    Hash hash = Hash.of(header, id);
    byte[] bucket = state.get(hash.bucket);
    byte[] added =
        ByteBuffer.allocate(ID_BYTES).put(hash.rest).putLong(number).putInt(seconds(state)).array();
    var _ = state.overwrite(hash.bucket, bucket == null ? added : Bytes.joined(bucket, added));
  }

  /// Forgets the expired ids of the next buckets.
  static void sweep(StateWriter state) {
    byte[] header = state.get(HEADER);
    if (header == null) {
      return;
    }
    byte[] from = {BUCKET, header[Long.BYTES], header[Long.BYTES + 1]};
    List<Entry> buckets =
        state.list(new KeyRange(from, BUCKETS.to()), SWEPT_MAX + 1, Order.ASCENDING);
    buckets.stream().limit(SWEPT_MAX).forEach(bucket -> forgetExpired(state, bucket));
    if (state.list(BUCKETS, 1, Order.ASCENDING).isEmpty()) {
      boolean _ = state.erase(HEADER);
    } else {
      byte[] next =
          buckets.size() > SWEPT_MAX ? Bytes.unprefixed(buckets.getLast().key()) : new byte[2];
      var _ = state.overwrite(HEADER, Bytes.joined(Arrays.copyOf(header, Long.BYTES), next));
    }
  }

  /// Whether the sweeps have visited some of the buckets, but not yet all.
  static boolean isSweeping(byte[] header) {
    return header[Long.BYTES] != 0 || header[Long.BYTES + 1] != 0;
  }

  private static void forgetExpired(StateWriter state, Entry bucket) {
    byte[] ids = bucket.value();
    int at = 0;
    while (at < ids.length
        && seconds(state) - Bytes.getInt(ids, at + SECONDS_OFFSET) > KEPT_SECONDS) {
      at += ID_BYTES;
    }
    if (at == ids.length) {
      boolean _ = state.erase(bucket.key());
    } else if (at > 0) {
      var _ = state.overwrite(bucket.key(), Arrays.copyOfRange(ids, at, ids.length));
    }
  }

  /// Returns the log's time. It may wrap around, which does not affect differences.
  private static int seconds(StateReader state) {
    return (int) (state.nowNanos() / 1_000_000_000);
  }
}
