package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.protocols.channels.Shipment.Receipt;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.store.StoreLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The receiving side of the [Courier]. It passes messages to the application in order and drops
/// duplicates. The number of the last handled message is saved atomically with the values that the
/// handlers wrote.
///
/// A sender transmits a batch of messages as a *shipment*. Its new messages go to the application
/// as an *arrival*. The reply, a *receipt*, tells the sender how far the handlers have got.
///
/// ```text
/// key                                        value
/// w sender:16 channel:length+text to:text    the number of the last handled message, then its
///                                            generation unless that is 0
/// k channel:length+text key                  a value written by the channel's handlers
/// ```
final class Inbox {
  private static final byte LAST_HANDLED_PREFIX = 'w';
  private static final byte VALUE_PREFIX = 'k';

  /// A sender gets a receipt within this time, even if the handlers are still busy.
  private static final long RECEIPT_NANOS = Duration.ofSeconds(1).toNanos();

  /// Number of values read at a time when summing their sizes at startup. It is small because one
  /// value may be half a megabyte.
  private static final int PAGE_VALUES = 32;

  /// The receiver's state for one [Route]. A route is the ordered sequence of messages from one
  /// sender on one channel.
  private static final class RouteState {
    final byte[] key;
    final String channel;
    // The sequence number of the latest shipment, used to reject stale ones.
    long sequence;
    // The number of the last message that was handled and saved.
    long handled;
    // The highest generation that was handled and saved, and that of the latest arrival.
    long generation;
    long arrivedGeneration;

    /// The id of the arrival that the application is handling, or 0 if there is none.
    long ticket;

    /// Whether that arrival contains exactly one message.
    boolean single;

    /// Whether the last write was refused for exceeding `valueBytesMax`. Messages are then
    /// delivered one at a time, so that only messages whose handlers add data are refused.
    boolean full;

    // Replies to the latest shipment; null once the reply has been sent.
    @Nullable Consumer<Outcome> reply;

    RouteState(byte[] key, String channel, byte @Nullable [] saved) {
      this.key = key;
      this.channel = channel;
      this.handled = saved == null ? 0 : Bytes.getLong(saved, 0);
      this.generation =
          saved == null || saved.length == Long.BYTES ? 0 : Bytes.getLong(saved, Long.BYTES);
    }
  }

  private record RouteId(NodeId sender, String channel, String to) {}

  private final DurableKeys keys;
  private final Courier.Application application;
  private final Timers<Long> timers;
  private final Map<RouteId, RouteState> routes = new LinkedHashMap<>();
  private final Map<Long, RouteState> routesByTicket = new LinkedHashMap<>();
  private final long valueBytesMax;
  private long valueBytes;
  private long lastTicket;

  /// Why the storage has failed, or null. After a failure shipments are refused, because handlers
  /// would otherwise see the same messages again and again.
  private @Nullable String storageFailure;

  /// @param valueBytesMax the maximum total size of all channels' values, which are held in memory
  Inbox(Host host, DurableKeys keys, Courier.Application application, long valueBytesMax) {
    this.valueBytesMax = valueBytesMax;
    this.keys = keys;
    this.application = application;
    this.timers =
        host.timers(
            ticket -> {
              RouteState route = routesByTicket.get(ticket);
              if (route != null) {
                answer(route, 0, "");
              }
            });
  }

  /// Measures the stored values. Call this once the storage is open.
  void load() {
    KeyRange rest = KeyRange.ofPrefix(new byte[] {VALUE_PREFIX});
    while (true) {
      List<Entry> page = keys.read().list(rest, PAGE_VALUES, OrderedView.Order.ASCENDING);
      if (page.isEmpty()) {
        return;
      }
      page.forEach(each -> valueBytes += size(each.key(), each.value()));
      rest = rest.after(page.getLast().key());
    }
  }

  Occupancy occupancy() {
    return new Occupancy("channel_value_bytes", valueBytes, valueBytesMax);
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) key.length + value.length + StoreLimits.KEY_OVERHEAD_BYTES;
  }

  /// Handles a shipment (a batch from a sender): skips duplicates and passes the rest to the
  /// application.
  ///
  /// @param items the shipment's decoded messages
  void receive(Member from, Shipment shipment, List<Item> items, Consumer<Outcome> answer) {
    if (storageFailure != null) {
      answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, storageFailure));
      return;
    }
    RouteId name = new RouteId(from.id(), shipment.channel(), shipment.to());
    RouteState route = routes.computeIfAbsent(name, this::loadRoute);
    if (shipment.sequence() <= route.sequence) {
      answer.accept(
          new Outcome.Rejected(ErrorCode.CONFLICT, "the sender has sent a later request"));
      return;
    }
    route.sequence = shipment.sequence();
    route.reply = answer;
    if (route.ticket != 0) {
      timers.set(route.ticket, RECEIPT_NANOS);
      return;
    }
    int first = 0;
    long next = Math.max(route.handled + 1, shipment.next());
    while (first < items.size() && items.get(first).number() < next) {
      first++;
    }
    if (first == items.size()) {
      answer(route, 0, "");
      return;
    }
    route.ticket = ++lastTicket;
    route.arrivedGeneration = shipment.generation();
    routesByTicket.put(route.ticket, route);
    timers.set(route.ticket, RECEIPT_NANOS);
    List<Item> unhandled = items.subList(first, route.full ? first + 1 : items.size());
    route.single = unhandled.size() == 1;
    application.receive(
        new Courier.Arrival(
            route.ticket, from, shipment.channel(), unhandled, shipment.failures()));
  }

  /// Deletes the record of what was handled from a sender.
  void forget(NodeId sender) {
    routes.keySet().removeIf(route -> route.sender().equals(sender));
    KeyRange range = KeyRange.ofPrefix(senderPrefix(sender));
    for (Entry each : keys.read().list(range, Integer.MAX_VALUE, OrderedView.Order.ASCENDING)) {
      keys.write(List.of(new Edit(each.key(), null)), _ -> {});
    }
  }

  private static byte[] senderPrefix(NodeId sender) {
    return Bytes.prefixed(
        LAST_HANDLED_PREFIX, Bytes.joined(Bytes.ofLong(sender.high()), Bytes.ofLong(sender.low())));
  }

  private RouteState loadRoute(RouteId name) {
    byte[] routeName = Bytes.utf8(name.channel().length() + " " + name.channel() + name.to());
    byte[] key = Bytes.joined(senderPrefix(name.sender()), routeName);
    return new RouteState(key, name.channel(), keys.read().get(key));
  }

  /// Saves the application's progress on an arrival.
  ///
  /// @param saved receives an empty string once the progress is durable, or the reason for a
  ///   failure
  void handled(Courier.Handled handled, Consumer<String> saved) {
    RouteState route = routesByTicket.get(handled.ticket());
    if (route == null) {
      saved.accept("the messages were already handled");
      return;
    }
    if (handled.through() <= route.handled && handled.edits().isEmpty()) {
      end(route, handled);
      saved.accept("");
      return;
    }
    List<Edit> edits = new ArrayList<>();
    long growth = 0;
    for (Edit edit : handled.edits()) {
      byte[] key = valueKey(route.channel, edit.key());
      edits.add(new Edit(key, edit.value()));
      growth += size(key, edit.value()) - size(key, keys.read().get(key));
    }
    route.full = growth > 0 && valueBytes + growth > valueBytesMax;
    if (route.full) {
      String reason =
          "the values of the receiver's channels would exceed "
              + valueBytesMax
              + " bytes: delete some values in a handler, or give the receiver a larger heap";
      refuse(route, handled.through(), reason);
      saved.accept(reason);
      return;
    }
    valueBytes += growth;
    long through = Math.max(route.handled, handled.through());
    long generation = Math.max(route.generation, route.arrivedGeneration);
    byte[] number = Bytes.ofLong(through);
    byte[] progress = generation == 0 ? number : Bytes.joined(number, Bytes.ofLong(generation));
    edits.add(new Edit(route.key, progress));
    keys.write(
        edits,
        failure -> {
          storageFailure = failure.isEmpty() ? null : failure;
          if (failure.isEmpty()) {
            route.handled = through;
            route.generation = generation;
            end(route, handled);
          }
          saved.accept(failure);
        });
  }

  /// Ends an arrival because its handlers' writes would exceed the size limit. Those writes are
  /// discarded. The receipt blames a specific message only if the arrival contained no other.
  private void refuse(RouteState route, long number, String reason) {
    release(route);
    answer(
        route,
        new Receipt(
            route.handled,
            false,
            route.single ? number : 0,
            reason,
            route.single,
            route.generation));
  }

  private void end(RouteState route, Courier.Handled handled) {
    if (handled.ended()) {
      release(route);
      answer(route, handled.failed(), handled.reason());
    }
  }

  private void release(RouteState route) {
    routesByTicket.remove(route.ticket);
    timers.cancel(route.ticket);
    route.ticket = 0;
  }

  /// Sends a receipt. `failed` is the number of the message whose handler failed. If none did, it
  /// is 0 and the reason is empty.
  private static void answer(RouteState route, long failed, String reason) {
    answer(
        route,
        new Receipt(route.handled, route.ticket != 0, failed, reason, false, route.generation));
  }

  private static void answer(RouteState route, Receipt receipt) {
    Consumer<Outcome> reply = route.reply;
    route.reply = null;
    if (reply != null) {
      reply.accept(new Outcome.Ok(Receipt.CODEC.encode(receipt)));
    }
  }

  /// Reads the values that a channel's handlers have written.
  List<Entry> written(Courier.Read read) {
    byte[] to = read.range().to();
    byte[] from = valueKey(read.channel(), read.range().from());
    KeyRange channelRange = KeyRange.ofPrefix(valueKey(read.channel(), new byte[0]));
    KeyRange range =
        new KeyRange(from, to == null ? channelRange.to() : valueKey(read.channel(), to));
    int prefix = channelRange.from().length;
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : keys.read().list(range, read.limit(), OrderedView.Order.ASCENDING)) {
      entries.add(entry.withKey(Arrays.copyOfRange(entry.key(), prefix, entry.key().length)));
    }
    return entries;
  }

  /// Returns the storage key for a value that a channel's handler writes.
  private static byte[] valueKey(String channel, byte[] key) {
    return Bytes.joined(
        new byte[] {VALUE_PREFIX}, Bytes.utf8(channel.length() + " " + channel), key);
  }
}
