package dev.dcore.node.internal.etcd;

import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import dev.dcore.kernel.internal.store.etcd.WatchRequest.Create;
import dev.dcore.kernel.internal.store.watch.FeedMessages;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.node.internal.base.LastResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Converts a batch of store changes to etcd watch events. Changes to dcore's reserved keys are
/// left out. Watches with the same options share the resulting lists, so the cost does not grow
/// with the number of watches. Thread-safe.
final class WatchEvents {
  /// The maximum size of one fragment of a watch response. It equals etcd's default request size
  /// limit, and clients accept responses of that size too.
  private static final long FRAGMENT_BYTES_MAX = 1_536 << 10;

  /// An upper bound on the wire size of the numeric fields and framing of a key or a response.
  static final int OVERHEAD_BYTES = 64;

  /// Caches the last conversion, so that streams that receive the same notices share it.
  /// Thread-safe.
  static final class Shared {
    private final LastResult<WatchEvents> last = new LastResult<>(new WatchEvents(List.of()));

    /// Returns the events for these notices, reusing the last conversion if possible.
    ///
    /// @param revisions one [FeedMessages.Changed] notice per revision
    WatchEvents of(List<FeedMessages.Notice> revisions) {
      WatchEvents previous = last.get();
      if (previous.wasBuiltFrom(revisions)) {
        return previous;
      }
      WatchEvents events = new WatchEvents(revisions);
      return last.offer(events, events.heldBytes);
    }
  }

  private final List<FeedMessages.Notice> revisions;
  private final List<WatchEvent> allEvents = new ArrayList<>();
  private final Map<Options, List<List<WatchEvent>>> byOptions = new ConcurrentHashMap<>(2);

  /// The estimated size of all retained changes in bytes, including changes to reserved keys.
  private long heldBytes;

  private record Options(boolean noPut, boolean noDelete, boolean fragment) {}

  private WatchEvents(List<FeedMessages.Notice> revisions) {
    this.revisions = List.copyOf(revisions);
    for (FeedMessages.Notice revision : revisions) {
      for (KvChange change : ((FeedMessages.Changed) revision).changes().changes()) {
        KeyValue previous = change.previous().map(WatchEvents::keyValue).orElse(null);
        WatchEvent event = new WatchEvent(keyValue(change.item()), previous);
        heldBytes += bytes(event);
        if (!EtcdKeys.isReserved(change.item().key())) {
          allEvents.add(event);
        }
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the changes would cost as much as converting.
  private boolean wasBuiltFrom(List<FeedMessages.Notice> others) {
    boolean same = others.size() == revisions.size();
    for (int i = 0; same && i < others.size(); i++) {
      same = others.get(i) == revisions.get(i);
    }
    return same;
  }

  /// Returns the events to send to a watch, as one list per response. The result is empty if the
  /// watch filters out all events. It has several lists only if the watch allows fragmented
  /// responses.
  List<List<WatchEvent>> responsesFor(Create watch) {
    Options options = new Options(watch.noPut(), watch.noDelete(), watch.fragment());
    return byOptions.computeIfAbsent(options, this::select);
  }

  private List<List<WatchEvent>> select(Options options) {
    List<List<WatchEvent>> responses = new ArrayList<>(1);
    List<WatchEvent> events = new ArrayList<>();
    long bytes = 0;
    for (WatchEvent event : allEvents) {
      if (event.deleted() ? options.noDelete : options.noPut) {
        continue;
      }
      bytes += bytes(event);
      if (options.fragment && bytes > FRAGMENT_BYTES_MAX && !events.isEmpty()) {
        responses.add(List.copyOf(events));
        events.clear();
        bytes = bytes(event);
      }
      events.add(event);
    }
    if (!events.isEmpty()) {
      responses.add(List.copyOf(events));
    }
    return responses;
  }

  static long bytes(WatchEvent event) {
    KeyValue previous = event.prevKv();
    return bytes(event.kv()) + (previous == null ? 0 : bytes(previous));
  }

  private static long bytes(KeyValue kv) {
    return (long) OVERHEAD_BYTES + kv.key().length + kv.value().length;
  }

  static KeyValue keyValue(KvItem item) {
    long created = item.version() == 0 ? 0 : item.createRevision();
    return new KeyValue(
        item.key(), item.value(), created, item.revision(), item.version(), item.lease());
  }
}
