package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import java.util.Optional;

/// The encoding of watch requests and notices. Types and field numbers are append-only.
public final class WatchMessages {
  private static final RecordCodec<KvEvent> EVENT =
      RecordCodec.<KvEvent>of("event")
          .record(1, KvItems.ITEM, KvEvent::item)
          .build(in -> new KvEvent(in.record(1, KvItems.ITEM)));

  private static final RecordCodec<WatchNotice.Events> EVENTS =
      RecordCodec.<WatchNotice.Events>of("events")
          .number(1, WatchNotice.Events::revision)
          .list(2, EVENT, WatchNotice.Events::events)
          .build(in -> new WatchNotice.Events(in.number(1), in.list(2, EVENT)));

  public static final MessageTable.Typed<WatchNotice> NOTICES =
      new MessageTable.Builder<WatchNotice>()
          .add(1, WatchNotice.Events.class, EVENTS)
          .plain(2, "resync", WatchNotice.Resync.class)
          .typed();

  static final RecordCodec<KvWatch> WATCH =
      RecordCodec.plain("watch", KvWatch.class, KvItems.RANGE);

  /// The request that begins a watch.
  public static final MessageTable.Typed<KvWatch> WATCHES =
      new MessageTable.Builder<KvWatch>().add(1, KvWatch.class, WATCH).typed();

  private static final RecordCodec<KvChange> CHANGE =
      RecordCodec.<KvChange>of("change")
          .record(1, KvItems.ITEM, KvChange::item)
          .list(2, KvItems.ITEM, each -> each.previous().map(List::of).orElse(List.of()))
          .build(
              in ->
                  new KvChange(
                      in.record(1, KvItems.ITEM),
                      in.has(2)
                          ? Optional.of(in.list(2, KvItems.ITEM).getFirst())
                          : Optional.empty()));

  static final RecordCodec<KvUpdate.Changes> CHANGES =
      RecordCodec.<KvUpdate.Changes>of("changes")
          .number(1, KvUpdate.Changes::revision)
          .list(2, CHANGE, KvUpdate.Changes::changes)
          .build(in -> new KvUpdate.Changes(in.number(1), in.list(2, CHANGE)));

  /// The encoding of the updates for a watch with `WatchOptions`. If the watch asks for neither
  /// previous values nor progress reports, the bytes are identical to those of [#NOTICES]. A single
  /// watch relies on that.
  public static final MessageTable.Typed<KvUpdate> UPDATES =
      new MessageTable.Builder<KvUpdate>()
          .add(1, KvUpdate.Changes.class, CHANGES)
          .plain(2, "resync", KvUpdate.Resync.class)
          .plain(3, "progress", KvUpdate.Progress.class)
          .typed();

  private WatchMessages() {}
}
