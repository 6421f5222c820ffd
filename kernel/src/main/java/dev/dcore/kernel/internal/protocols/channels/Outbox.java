package dev.dcore.kernel.internal.protocols.channels;

import static dev.dcore.kernel.internal.protocols.channels.OutboxKeys.DEAD;
import static dev.dcore.kernel.internal.protocols.channels.OutboxKeys.UNSURE;
import static dev.dcore.kernel.internal.protocols.channels.OutboxKeys.WAITING;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.protocols.channels.Route.Batch;
import dev.dcore.kernel.internal.protocols.channels.Shipment.Receipt;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.service.DeadLetter;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The sending side of the [Courier]. It numbers messages, saves them in batches, sends them in
/// order, and deletes them once the receiver has handled them. Messages that expire or keep failing
/// become dead letters. A dead letter is *unsure* if the receiver may have handled it anyway.
///
/// A [Route] is the queue for one receiver and channel. It sends its messages in requests called
/// [Shipment]s, one request at a time. The receiver answers with a *receipt*, which names the last
/// message that it has handled. If no receipt arrives, the next shipment is an empty *probe* that
/// only asks for a receipt. This way, nothing is sent twice to a running receiver.
///
/// The first shipment after this node starts is also a probe, for two reasons. First, a stored
/// batch is deleted only as a whole, so part of it may already have been handled. Second, the
/// receipt reveals whether the data directory was replaced by an older copy: the receiver then
/// reports a message number or a [generation][Route#generation] that this node has no record of.
///
/// A member can be addressed by name or by id, so it has two routes per channel. To preserve order,
/// only the route with the lower pending message number may send.
final class Outbox {
  private static final byte[] NOTHING = {};

  private static final long RECEIPT_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofMillis(50).toNanos(), Duration.ofSeconds(5).toNanos());

  /// The new delivery timeout that a dead letter gets when it is retried.
  private static final long RETRY_TIMEOUT_NANOS = Duration.ofDays(1).toNanos();

  /// The most messages that expire in one step, so that a mass expiry does not stall other traffic.
  private static final int EXPIRED_MAX = 500;

  private static final long EXPIRED_BACKOFF_NANOS = Duration.ofMillis(5).toNanos();
  private static final long TRACE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /// Controls how dead letters count towards `bytesMax`. When a new message is checked against that
  /// limit, normally only the dead letters of its own route count. Once the total size of all dead
  /// letters reaches this multiple of `bytesMax`, all of them count.
  private static final int DEAD_BYTES_FACTOR = 4;

  /// A message becomes a dead letter after this many handler failures: about 20 s with backoff.
  private static final int FAILURES_MAX = 10;

  private final Host host;
  private final OutboxKeys keys;
  private final OutboxClock clock;
  private final DeadMessages dead;
  private final long bytesMax;

  /// The timer for the next batch to expire. There is only one, so its key is always `true`.
  private final Timers<Boolean> deadline;

  private final Timers<Route.Name> backoffs;
  private final Choice jitter;
  private final Map<Route.Name, Route> routes = new LinkedHashMap<>();

  /// The forgotten receivers that still have a route.
  private final Set<String> forgotten = new TreeSet<>();

  /// The routes that may not send yet, because the same member's other route has earlier messages.
  private final Set<Route> blockedRoutes = new LinkedHashSet<>();

  /// The pending batches of all routes, by key.
  private final NavigableMap<Long, Batch> batchesByKey = new TreeMap<>();

  private final TreeSet<Batch> byDeadline = new TreeSet<>(Batch.BY_DUE);
  private final Map<Long, List<Consumer<String>>> waitersByNumber = new LinkedHashMap<>();
  private long bytes;
  private long boot;
  private long shipmentSequence;

  /// @param bytesMax the maximum total size of the stored messages
  Outbox(Host host, DurableKeys keys, long bytesMax) {
    this.host = host;
    this.keys = new OutboxKeys(keys, this::onSaved);
    this.clock = new OutboxClock(host, this.keys, () -> !byDeadline.isEmpty());
    this.dead = new DeadMessages(this.keys);
    this.bytesMax = bytesMax;
    this.jitter = host.choices().choice("delivery-rest");
    this.deadline = host.timers(_ -> onDeadline());
    this.backoffs =
        host.timers(
            name -> {
              Route route = route(name);
              route.backingOff = false;
              advance(route);
            });
  }

  void start(NodeIdentity self) {
    boot = self.boot();
    // Shipment sequence numbers must increase even across restarts, so that the receiver can reject
    // stale shipments.
    shipmentSequence = boot << 32;
  }

  /// Resumes the deliveries that were pending before a restart. Call this once the storage is open.
  void load() {
    keys.load(boot);
    clock.load();
    for (Entry entry : keys.list(WAITING, 0, Integer.MAX_VALUE)) {
      StoredBatch messages = StoredBatch.read(entry.value());
      Batch batch = add(OutboxKeys.number(entry), messages, clock.resume(messages));
      batch.route.sent = Math.min(batch.last, batch.route.highest);
    }
    dead.load(this::route);
    List.copyOf(routes.values()).forEach(this::advance);
  }

  /// Cancels the backoff of the routes to a member that has joined or is reachable again.
  void onReachable(Member member) {
    forgotten.remove(member.name());
    forgotten.remove(member.id().toString());
    for (Route route : List.copyOf(routes.values())) {
      String to = route.name.to();
      if (to.equals(member.name()) || to.equals(member.id().toString())) {
        route.backingOff = false;
        backoffs.cancel(route.name);
        advance(route);
      }
    }
  }

  /// Expires the messages that are pending for these receivers. Later messages wait as usual,
  /// because a future member may take the name.
  void onWrittenOff(Set<String> receivers) {
    for (Batch batch : batchesByKey.values()) {
      if (receivers.contains(batch.route.name.to())) {
        byDeadline.remove(batch);
        batch.dueNanos = host.nowNanos();
        batch.writtenOff = true;
        byDeadline.add(batch);
        deadline.set(true, 0);
      }
    }
  }

  /// Deletes the routes to these receivers. A route that still has messages or dead letters is left
  /// for a later call.
  void forget(Set<String> receivers) {
    forgotten.addAll(receivers);
    routes.values().removeIf(route -> forgotten.contains(route.name.to()) && route.isUnused());
    keys.deleteRoutes(name -> forgotten.contains(name.to()) && !routes.containsKey(name));
    forgotten.retainAll(new TreeSet<>(routes.keySet().stream().map(Route.Name::to).toList()));
  }

  // ------------------------------------------------------------------------------ the application

  /// Saves messages for delivery, and passes their numbers to `answer` as soon as they are durable.
  void send(Courier.Send send, Consumer<Courier.Sent> answer) {
    List<Item> items = send.messages().get();
    try {
      MemberName.require("the receiver's name", send.to());
    } catch (IllegalArgumentException e) {
      answer.accept(new Courier.Sent(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
      return;
    }
    StoredBatch messages =
        new StoredBatch(
            send.channel(), send.to(), send.timeoutNanos(), "", items, clock.nowNanos());
    boolean countPerRoute = dead.bytes() < DEAD_BYTES_FACTOR * bytesMax;
    long used = bytes + (countPerRoute ? route(messages).deadBytes : dead.bytes());
    if (used + messages.bytes() > bytesMax) {
      answer.accept(
          new Courier.Sent(
              ErrorCode.STORE_FULL,
              "pending messages and dead letters on this node use "
                  + used
                  + " bytes; the limit is "
                  + bytesMax));
      return;
    }
    save(messages, 0, List.of(), answer);
  }

  private void save(
      StoredBatch messages, long number, List<Edit> extraEdits, Consumer<Courier.Sent> saved) {
    bytes += messages.bytes();
    keys.save(
        messages,
        number,
        extraEdits,
        sent -> {
          // Release the reservation. Saved messages are counted as part of their batch.
          bytes -= messages.bytes();
          saved.accept(sent);
        });
  }

  private void onSaved(List<StoredBatch> batches) {
    batches.forEach(each -> add(each.items().getFirst().number(), each, host.nowNanos()));
    batches.forEach(each -> giveUpReused(route(each)));
    batches.forEach(each -> advance(route(each)));
  }

  /// Calls `answer` once the outcome of a message is known. The argument is an empty string if the
  /// message was handled, and otherwise the reason why it was not.
  void await(long number, Consumer<String> answer) {
    if (pendingBatch(number) != null) {
      waitersByNumber.computeIfAbsent(number, _ -> new ArrayList<>()).add(answer);
    } else if (!keys.wasAssigned(number)) {
      answer.accept("there is no message " + number);
    } else {
      answer.accept(dead.reason(number));
    }
  }

  private void notifyWaiters(long number, String reason) {
    List<Consumer<String>> answers =
        waitersByNumber.isEmpty() ? null : waitersByNumber.remove(number);
    if (answers != null) {
      answers.forEach(each -> each.accept(reason));
    }
  }

  /// Returns the batch that contains this message, or null if the message is not pending.
  private @Nullable Batch pendingBatch(long number) {
    Map.Entry<Long, Batch> found = batchesByKey.floorEntry(number);
    Batch batch = found == null ? null : found.getValue();
    return batch != null && batch.next <= number && number <= batch.last ? batch : null;
  }

  /// Describes a message's status in one sentence. Empty if no message ever had this number.
  String explain(long number) {
    Batch batch = pendingBatch(number);
    if (batch == null) {
      String reason = dead.reason(number);
      return !keys.wasAssigned(number)
          ? ""
          : reason.isEmpty() ? "it was handled or deleted" : "it is a dead letter: " + reason;
    }
    Route route = batch.route;
    String to = route.name.to();
    long messagesAhead = route.messagesAhead(batch, number);
    String status =
        member(to) == null
            ? "it is queued here, because no member " + to + " is alive"
            : number <= route.sent
                ? "it was sent to " + to + ", which has not handled it yet"
                : "it is queued here behind " + messagesAhead + " earlier messages to " + to;
    String failures =
        messagesAhead > 0 || route.failures == 0
            ? ""
            : "; handlers have failed " + route.failures + " times";
    return status + failures + (route.lastError == null ? "" : "; last error: " + route.lastError);
  }

  /// Returns the usage of whichever is closer to its limit: the fullest route, or all dead letters.
  Occupancy occupancy() {
    long routeBytes = routes.values().stream().mapToLong(each -> each.deadBytes).max().orElse(0);
    return new Occupancy(
        "outbox_bytes", Math.max(bytes + routeBytes, dead.bytes() / DEAD_BYTES_FACTOR), bytesMax);
  }

  /// Lists the dead letters whose numbers are above `after`.
  List<DeadLetter> dead(long after, int limit) {
    return dead.list(after, limit);
  }

  /// Retries a dead letter if `retry` is set, and otherwise deletes it. Then calls `answer` with
  /// the message's number, which a retry may change, or with 0 if there is no such dead letter.
  void revive(long number, boolean retry, Consumer<Long> answer) {
    byte[] saved = keys.get(DEAD, number);
    DeadMessages.Dead letter = saved == null ? null : dead.remove(number);
    if (letter == null || saved == null) {
      answer.accept(0L);
      return;
    }
    Route route = letter.route();
    boolean unsure = route.unsure.remove(number);
    List<Edit> edits = List.of(OutboxKeys.delete(DEAD, number), OutboxKeys.delete(UNSURE, number));
    if (!retry) {
      keys.write(edits, failure -> answer.accept(failure.isEmpty() ? number : 0));
      return;
    }
    StoredBatch message = StoredBatch.read(saved);
    // Pause the route, so that later messages cannot overtake this one.
    route.pendingWrites++;
    save(
        new StoredBatch(
            message.channel(),
            message.to(),
            RETRY_TIMEOUT_NANOS,
            "",
            message.items(),
            clock.nowNanos()),
        // A message that may have been handled keeps its number, so that the receiver can
        // deduplicate it. Passing 0 assigns a new number.
        unsure ? number : 0,
        edits,
        sent -> {
          route.pendingWrites--;
          advance(route);
          answer.accept(sent.number());
        });
  }

  // --------------------------------------------------------------------------------- the receivers

  private void advance(Route route) {
    ship(route);
    if (!blockedRoutes.isEmpty()) {
      List<Route> waiting = List.copyOf(blockedRoutes);
      blockedRoutes.clear();
      waiting.forEach(this::ship);
    }
  }

  private void ship(Route route) {
    boolean idle = route.waiting.isEmpty() && route.unsure.isEmpty();
    boolean busy = route.inFlight || route.backingOff || route.pendingWrites > 0;
    Member to = idle || busy ? null : member(route.name.to());
    if (to == null) {
      return;
    }
    long sendLimit = sendLimit(route, to);
    if (route.next() > sendLimit) {
      blockedRoutes.add(route);
      return;
    }
    if (!route.needsProbe && !route.limitLifted) {
      // The disk holds a limit for each route: the highest number that may have been sent on it.
      // Comparing the probe's receipt with that limit detects an older copy of the files (see
      // OutboxKeys). That check is done now. New messages will exceed the limit, so durably remove
      // it before sending them.
      route.limitLifted = true;
      write(route, List.of(OutboxKeys.liftLimit(route.name)), () -> {});
      return;
    }
    if (!route.needsProbe && route.generation % 2 == 1) {
      route.generation++;
      write(route, List.of(OutboxKeys.putGeneration(route)), () -> {});
      return;
    }
    route.inFlight = true;
    byte[] messages = route.needsProbe ? NOTHING : gather(route, sendLimit);
    Shipment shipment =
        new Shipment(
            route.name.channel(),
            route.name.to(),
            ++shipmentSequence,
            route.next(),
            route.failures,
            messages,
            route.generation);
    host.call(
        to.id(),
        Courier.SUBJECT,
        Shipment.CODEC.encode(shipment),
        RECEIPT_TIMEOUT_NANOS,
        outcome -> onOutcome(route, outcome));
  }

  /// Returns the number of the first pending message on the member's other route (by name or by
  /// id). To preserve order, this route must not send higher numbers yet.
  private long sendLimit(Route route, Member to) {
    String alias = route.name.to().equals(to.name()) ? to.id().toString() : to.name();
    Route other = routes.get(new Route.Name(route.name.channel(), alias));
    if (other != null && other.pendingWrites > 0) {
      return 0;
    }
    return other == null || other.waiting.isEmpty() ? Long.MAX_VALUE : other.next();
  }

  private byte[] gather(Route route, long sendLimit) {
    List<byte[]> batches = new ArrayList<>();
    int size = 0;
    for (Batch batch : route.waiting.values()) {
      byte[] saved = Invariant.present(keys.get(WAITING, batch.key), "a pending batch is missing");
      if (batch.next > sendLimit || (size > 0 && size + saved.length > Shipment.BYTES_MAX)) {
        break;
      }
      batches.add(saved);
      size += saved.length;
      route.sent = batch.last;
      route.highest = Math.max(route.highest, batch.last);
    }
    return Bytes.joined(batches.toArray(byte[][]::new));
  }

  private void onOutcome(Route route, Outcome outcome) {
    route.inFlight = false;
    Receipt receipt = receipt(outcome);
    if (receipt == null) {
      route.lastError = describe(outcome);
      route.needsProbe = true;
      backOff(route, ++route.failedShipments);
      return;
    }
    route.lastError = receipt.reason().isEmpty() ? null : receipt.reason();
    boolean missedDeadLetters = receipt.generation() > route.generation;
    if (missedDeadLetters || receipt.handled() > Math.max(route.highest, route.reused)) {
      route.reused = Math.max(route.reused, receipt.handled());
      keys.skipThrough(route.reused);
      giveUpReused(route);
    }
    settle(route, receipt);
    if (missedDeadLetters && !receipt.busy()) {
      route.generation = receipt.generation() | 1;
    }
    route.needsProbe = receipt.busy();
    if (receipt.failed() > 0 && receipt.failed() == route.next()) {
      route.failures++;
      if (route.failures >= FAILURES_MAX || receipt.refused()) {
        Batch first = route.waiting.firstEntry().getValue();
        giveUp(first, first.next, receipt.reason(), false);
      } else {
        backOff(route, route.failures);
      }
    } else if (receipt.reason().isEmpty()) {
      route.failedShipments = 0;
    } else {
      backOff(route, ++route.failedShipments);
    }
    advance(route);
  }

  private static String describe(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok _ -> "the receiver's reply is malformed";
      case Outcome.Rejected(String reason) -> reason;
      case Outcome.Indeterminate(String reason) -> reason;
    };
  }

  private static @Nullable Receipt receipt(Outcome outcome) {
    if (!(outcome instanceof Outcome.Ok(byte[] body))) {
      return null;
    }
    try {
      return Receipt.CODEC.decode(body);
    } catch (MalformedFrame _) {
      return null;
    }
  }

  private void backOff(Route route, int times) {

    route.backingOff = true;
    backoffs.set(route.name, BACKOFF.pauseNanos(times, jitter::between));
  }

  /// Applies a receipt: notifies the callers that wait for the handled messages, and deletes the
  /// fully handled batches.
  private void settle(Route route, Receipt receipt) {
    long handled = receipt.handled();
    List<Edit> edits = new ArrayList<>();
    for (Batch batch : List.copyOf(route.waiting.headMap(handled, true).values())) {
      for (; batch.next <= Math.min(batch.last, handled); batch.next++) {
        route.failures = 0;
        notifyWaiters(batch.next, "");
      }
      if (batch.next > batch.last) {
        remove(batch);
        edits.add(OutboxKeys.delete(WAITING, batch.key));
      }
    }
    keys.write(edits, _ -> {});
    List<Edit> deadLetterEdits = dead.settle(route, receipt);
    if (!deadLetterEdits.isEmpty()) {
      write(route, deadLetterEdits, () -> {});
    }
  }

  /// Writes the edits, and pauses the route until they are durable.
  private void write(Route route, List<Edit> edits, Runnable saved) {
    route.pendingWrites++;
    keys.write(
        edits,
        failure -> {
          if (failure.isEmpty()) {
            route.pendingWrites--;
            saved.run();
            advance(route);
          }
        });
  }

  /// Turns pending messages into dead letters if the receiver is already past their numbers. That
  /// happens after the data directory was replaced by an older copy. The receiver would drop these
  /// messages as duplicates, and they would appear to have been handled.
  private void giveUpReused(Route route) {
    for (Batch batch : List.copyOf(route.waiting.headMap(route.reused, true).values())) {
      if (batch.next <= route.reused) {
        giveUp(batch, Math.min(batch.last, route.reused), DeadMessages.OLDER_COPY, false);
      }
    }
  }

  private void onDeadline() {
    long expired = 0;
    while (!byDeadline.isEmpty()
        && byDeadline.first().dueNanos <= host.nowNanos()
        && expired < EXPIRED_MAX) {
      Batch batch = byDeadline.first();
      expired += batch.last + 1 - batch.next;
      Route route = batch.route;
      boolean unsure = batch.key <= route.sent && (route.inFlight || route.needsProbe);
      String reason = batch.writtenOff ? " was written off" : " did not handle it in time";
      giveUp(batch, batch.last, route.name.to() + reason, unsure);
    }
    if (!byDeadline.isEmpty()) {
      long rest = byDeadline.first().dueNanos - host.nowNanos();
      deadline.set(true, Math.max(EXPIRED_BACKOFF_NANOS, rest));
    }
  }

  /// Turns a batch's pending messages into dead letters, up to and including the number `through`.
  private void giveUp(Batch batch, long through, String reason, boolean unsure) {
    Route route = batch.route;
    byte[] saved = Invariant.present(keys.get(WAITING, batch.key), "a pending batch is missing");
    StoredBatch messages = StoredBatch.read(saved);
    List<Edit> edits = new ArrayList<>();
    route.generation |= 1;
    edits.add(OutboxKeys.putGeneration(route));
    List<Long> numbers = new ArrayList<>();
    List<Item> rest = new ArrayList<>();
    for (Item item : messages.items()) {
      long number = item.number();
      if (number > through) {
        rest.add(item);
      } else if (number >= batch.next) {
        numbers.add(number);
        dead.add(route, messages.with(List.of(item), reason), unsure, edits);
        if (host.nowNanos() >= route.nextTraceNanos) {
          route.nextTraceNanos = host.nowNanos() + TRACE_INTERVAL_NANOS;
          host.trace(new DeliveryTrace.GivenUp(number, messages.to(), messages.channel(), reason));
        }
      }
    }
    batch.next = through + 1;
    if (rest.isEmpty()) {
      remove(batch);
      edits.add(OutboxKeys.delete(WAITING, batch.key));
    } else {
      edits.add(OutboxKeys.put(WAITING, batch.key, messages.with(rest, "")));
    }
    route.failures = 0;
    write(route, edits, () -> numbers.forEach(number -> notifyWaiters(number, reason)));
  }

  // ------------------------------------------------------------------------------ pending batches

  private Batch add(long key, StoredBatch messages, long startNanos) {
    clock.keepSaving();
    Batch batch = new Batch(route(messages), key, messages, startNanos);
    batchesByKey.put(batch.key, batch);
    batch.route.waiting.put(batch.key, batch);
    byDeadline.add(batch);
    bytes += batch.bytes;
    if (byDeadline.first().equals(batch)) {
      deadline.set(true, Math.max(0, batch.dueNanos - host.nowNanos()));
    }
    return batch;
  }

  private void remove(Batch batch) {
    batchesByKey.remove(batch.key);
    batch.route.waiting.remove(batch.key);
    byDeadline.remove(batch);
    bytes -= batch.bytes;
  }

  private Route route(StoredBatch messages) {
    return route(new Route.Name(messages.channel(), messages.to()));
  }

  private Route route(Route.Name name) {
    return routes.computeIfAbsent(
        name, _ -> new Route(name, keys.sentBefore(name), keys.generation(name)));
  }

  private @Nullable Member member(String nameOrId) {
    return Member.named(nameOrId, host.members());
  }
}
