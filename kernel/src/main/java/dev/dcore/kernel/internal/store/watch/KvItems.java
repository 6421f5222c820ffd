package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.transport.RecordCodec;

/// The forms of a key and of a range that watches share with queries.
public final class KvItems {
  public static final RecordCodec<KeyRange> RANGE =
      RecordCodec.<KeyRange>of("range")
          .bytes(1, KeyRange::from)
          .bytes(2, range -> endOf(range))
          .flag(3, range -> range.to() == null)
          .build(in -> new KeyRange(in.bytes(1), in.flag(3) ? null : in.bytes(2)));

  public static final RecordCodec<KvItem> ITEM =
      RecordCodec.<KvItem>of("item")
          .bytes(1, KvItem::key)
          .bytes(2, KvItem::value)
          .number(3, KvItem::createRevision)
          .number(4, KvItem::revision)
          .number(5, KvItem::version)
          .number(6, KvItem::lease)
          .build(
              in ->
                  new KvItem(
                      in.bytes(1),
                      in.bytes(2),
                      in.number(3),
                      in.number(4),
                      in.integer(5),
                      in.number(6)));

  private KvItems() {}

  /// Decodes the stored record of a user key. The record must not be a tombstone.
  public static KvItem of(Entry data) {
    return new KvItem(
        KvLayout.keyOfData(data.key()),
        KvLayout.valueOfData(data),
        data.createdPosition(),
        data.position(),
        data.version(),
        KvLayout.leaseOfData(data));
  }

  private static byte[] endOf(KeyRange range) {
    byte[] to = range.to();
    return to == null ? new byte[0] : to;
  }
}
