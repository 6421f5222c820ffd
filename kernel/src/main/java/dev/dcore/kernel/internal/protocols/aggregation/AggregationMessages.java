package dev.dcore.kernel.internal.protocols.aggregation;

import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.internal.wire.encoding.WireReader;
import dev.dcore.kernel.internal.wire.encoding.WireWriter;
import dev.dcore.kernel.transport.RecordCodec;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Encodes and decodes the messages of [Aggregation]. Once per round, a member asks a few others
/// for the aggregates of their parts of the cluster. A reply has one series for each name under
/// which values are published. In the layout below, the numbers are field tags, and `*` marks a
/// repeated field.
///
/// ```text
/// request   1 number of rounds until the caller goes idle
/// reply     1 (name, series)*   2 maximum number of names
/// series    1 summary   2 age in nanoseconds   3 (tag, groups)*
/// groups    1 (value, summary)*
/// summary   1 members   2 sum   3 min   4 max   5 shift   6 buckets
/// buckets   (key minus the previous key as a zigzag varint, count as a varint)*
/// ```
///
/// A histogram bucket's key is the value's floating-point representation without the lowest `shift`
/// bits.
final class AggregationMessages {
  /// Maximum size of a reply that includes the per-tag groups. A larger reply is sent without them,
  /// and then always fits in a message.
  static final int REPLY_BYTES_MAX = 256 << 10;

  private static final RecordCodec<Integer> REQUEST =
      RecordCodec.<Integer>of("Request").number(1, rounds -> rounds).build(v -> v.integer(1));

  private static final RecordCodec<Summary> SUMMARY =
      RecordCodec.<Summary>of("Summary")
          .number(1, Summary::members)
          .fixed(2, each -> Double.doubleToLongBits(each.sum()))
          .fixed(3, each -> Double.doubleToLongBits(each.min()))
          .fixed(4, each -> Double.doubleToLongBits(each.max()))
          .number(5, each -> each.shift)
          .bytes(6, AggregationMessages::buckets)
          .build(AggregationMessages::summary);

  private static final RecordCodec<Map.Entry<String, Summary>> GROUP = named(SUMMARY);

  private static final RecordCodec<Map.Entry<String, Series.Groups>> TAG =
      named(
          RecordCodec.<Series.Groups>of("Groups")
              .list(1, GROUP, each -> List.copyOf(each.byValue().entrySet()))
              .build(v -> new Series.Groups(map(v.list(1, GROUP)))));

  private static final RecordCodec<Map.Entry<String, Series>> SERIES =
      named(
          RecordCodec.<Series>of("Series")
              .record(1, SUMMARY, Series::all)
              .number(2, each -> -each.sampledNanos())
              .list(3, TAG, each -> List.copyOf(each.byTag().entrySet()))
              .build(v -> new Series(v.record(1, SUMMARY), -v.number(2), map(v.list(3, TAG)))));

  /// Field 2 is the limit on names. It is never read here, but some peers assume a lower limit
  /// without it.
  private static final RecordCodec<Table> REPLY =
      RecordCodec.<Table>of("Reply")
          .list(1, SERIES, table -> List.copyOf(table.series().entrySet()))
          .number(2, _ -> Table.NAMES_MAX)
          .build(v -> new Table(map(v.list(1, SERIES))));

  private AggregationMessages() {}

  static byte[] request(int rounds) {
    return REQUEST.encode(rounds);
  }

  static int rounds(byte[] request) throws MalformedFrame {
    return REQUEST.decode(request);
  }

  /// Encodes a reply.
  ///
  /// @param table the aggregates to send. Their timestamps must be relative to the current time
  static byte[] reply(Table table) {
    byte[] whole = REPLY.encode(table);
    return whole.length <= REPLY_BYTES_MAX ? whole : REPLY.encode(table.map(Series::withoutGroups));
  }

  static Table read(byte[] reply) throws MalformedFrame {
    return REPLY.decode(reply);
  }

  private static <V> RecordCodec<Map.Entry<String, V>> named(RecordCodec<V> codec) {
    return RecordCodec.<Map.Entry<String, V>>of("Entry")
        .text(1, Map.Entry::getKey)
        .record(2, codec, Map.Entry::getValue)
        .build(v -> Map.entry(v.text(1), v.record(2, codec)));
  }

  private static <V> NavigableMap<String, V> map(List<Map.Entry<String, V>> entries) {
    NavigableMap<String, V> map = new TreeMap<>();
    entries.forEach(each -> map.put(each.getKey(), each.getValue()));
    return map;
  }

  private static byte[] buckets(Summary summary) {
    // This buffer is filled from its end, so everything is written in reverse order.
    WireWriter out = new WireWriter();
    for (int i = summary.keys.length - 1; i >= 0; i--) {
      long delta = summary.keys[i] - (i == 0 ? 0 : summary.keys[i - 1]);
      out.varint(summary.counts[i]);
      out.varint((delta << 1) ^ (delta >> (Long.SIZE - 1)));
    }
    return out.toSlice(0, 0).bytes();
  }

  private static Summary summary(RecordCodec.Values fields) {
    int members = fields.integer(1);
    double sum = Double.longBitsToDouble(fields.number(2));
    double min = Double.longBitsToDouble(fields.number(3));
    double max = Double.longBitsToDouble(fields.number(4));
    int shift = fields.integer(5);
    require(members > 0 && shift >= Summary.SHIFT_MIN && shift < Long.SIZE);
    require(Double.isFinite(sum) && Summary.accepts(min) && Summary.accepts(max) && min <= max);
    byte[] bytes = fields.bytes(6);
    long keyMax = Double.doubleToLongBits(Summary.MAGNITUDE_MAX) >>> shift;
    long[] keys = new long[Math.min(bytes.length / 2, Summary.BUCKETS_MAX)];
    long[] counts = new long[keys.length];
    int size = 0;
    try {
      for (WireReader in = new WireReader(Slice.of(bytes)); in.hasMore(); size++) {
        require(size < keys.length);
        long zigzag = in.varint();
        keys[size] = (size == 0 ? 0 : keys[size - 1]) + ((zigzag >>> 1) ^ -(zigzag & 1));
        counts[size] = in.varint();
        require(counts[size] > 0 && keys[size] >= -keyMax && keys[size] <= keyMax);
        require(size == 0 || keys[size] > keys[size - 1]);
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("a histogram is truncated", e);
    }
    require(size > 0);
    return new Summary(
        members, sum, min, max, shift, Arrays.copyOf(keys, size), Arrays.copyOf(counts, size));
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("a summary is not valid");
    }
  }
}
