package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableKeys.Edit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The on-disk state of the [Outbox]. Messages are numbered in ascending order. Each is sent on a
/// [Route], which is a channel to one receiver.
///
/// ```text
/// key       value
/// e         the epoch: all messages in these files have higher numbers; 0 if missing
/// n         the number of the last message
/// t         the time on the OutboxClock; 0 if missing
/// o number  a batch of pending messages on one route, starting at this number
/// d number  a dead letter
/// u number  marks a dead letter that the receiver may have handled
/// s route   the route's limit: no message with a higher number was sent on it
/// s         the limit of routes without their own key; added at load if missing
/// g route   the route's generation; 0 if missing
/// x number  the first of the skipped numbers that end with this one
/// ```
///
/// Messages that arrive during a write are saved together in the next write (group commit). Those
/// on the same route are stored as a batch under one key.
///
/// Receivers remember message numbers even if the sender loses its files, so numbers must not be
/// reused. New files therefore start numbering at an epoch that exceeds all earlier numbers. The
/// epoch is derived from the node's boot number.
///
/// Route limits reveal that the files were replaced by an older copy: in that case the receiver has
/// handled a number above the limit. To avoid a write per message, the limit is set to infinity
/// (*lifted*) before the route's first message is sent. When the node restarts, it lowers the limit
/// to the last assigned number before it assigns any new one.
final class OutboxKeys {
  static final byte WAITING = 'o';
  static final byte DEAD = 'd';
  static final byte UNSURE = 'u';

  private static final byte SKIPPED = 'x';
  private static final byte[] GENERATION = {'g'};
  private static final byte[] EPOCH = {'e'};
  private static final byte[] LAST = {'n'};
  private static final byte[] SENT = {'s'};
  private static final byte[] TIME = {'t'};

  private static final long UNLIMITED = Long.MAX_VALUE;

  /// Message numbers reserved per boot: enough for 100,000 messages a second for almost four
  /// months.
  private static final long NUMBERS_PER_BOOT = 1_000_000_000_000L;

  /// Caps the boot number used for the epoch, so that message numbers do not overflow a `long`.
  private static final long BOOTS_MAX = 9_000_000;

  /// Maximum size of a batch. It is small enough that one write can turn all of a batch's messages
  /// into dead letters. A batch stays on disk until all its messages are handled.
  private static final int BATCH_BYTES_MAX = 64 << 10;

  /// The maximum size of the new messages in one write, unless a single message is larger.
  private static final int NEW_BYTES_MAX = Courier.BODY_BYTES_MAX;

  /// The number of small edits that fit in one write.
  private static final int EDITS_MAX = 10_000;

  /// Maximum number of route limits per write. Lower than [#EDITS_MAX] because these keys are long.
  private static final int LIMITS_MAX = 100;

  /// Messages that are waiting to be saved. They fit in one write.
  ///
  /// @param number the original number if this is a single message being retried, or 0 to assign
  ///   new numbers
  /// @param extraEdits edits to apply in the same write
  private record Unsaved(
      StoredBatch messages,
      int bytes,
      long number,
      List<Edit> extraEdits,
      Consumer<Courier.Sent> saved) {}

  /// A batch that is being assembled for one key.
  private static final class Draft {
    final List<Unsaved> parts = new ArrayList<>();
    int bytes;

    Draft(Unsaved first) {
      parts.add(first);
      bytes = first.bytes();
    }

    /// Adds the messages if they can join this batch, and returns whether they did.
    boolean add(Unsaved next) {
      Unsaved first = parts.getFirst();
      bytes += next.bytes();
      return first.number() == 0
          && next.number() == 0
          && first.messages().timeoutNanos() == next.messages().timeoutNanos()
          && bytes <= BATCH_BYTES_MAX
          && parts.add(next);
    }
  }

  private final DurableKeys keys;
  private final Consumer<List<StoredBatch>> onBatchesSaved;
  private final Deque<Unsaved> unsaved = new ArrayDeque<>();

  /// Maps the last number of each range that [#skipThrough] has skipped to its first.
  private final NavigableMap<Long, Long> skipped = new TreeMap<>();

  private boolean saving;
  private long epoch;
  private long last;
  private long lastNumberAtStartup;

  /// @param onBatchesSaved receives saved batches in number order, before their senders are
  ///   notified
  OutboxKeys(DurableKeys keys, Consumer<List<StoredBatch>> onBatchesSaved) {
    this.keys = keys;
    this.onBatchesSaved = onBatchesSaved;
  }

  /// Loads or initializes the counters. Call this once the storage is open.
  void load(long boot) {
    byte[] number = keys.read().get(LAST);
    if (number == null) {
      epoch = Math.min(boot - 1, BOOTS_MAX) * NUMBERS_PER_BOOT;
      last = epoch;
      byte[] encodedEpoch = Bytes.ofLong(epoch);
      keys.write(List.of(new Edit(EPOCH, encodedEpoch), new Edit(LAST, encodedEpoch)), _ -> {});
    } else {
      byte[] encodedEpoch = keys.read().get(EPOCH);
      epoch = encodedEpoch == null ? 0 : Bytes.getLong(encodedEpoch, 0);
      last = Bytes.getLong(number, 0);
    }
    lastNumberAtStartup = last;
    for (Entry each : list(SKIPPED, 0, Integer.MAX_VALUE)) {
      skipped.put(number(each), Bytes.getLong(each.value(), 0));
    }
    lowerLimits();
  }

  long savedNanos() {
    byte[] time = keys.read().get(TIME);
    return time == null ? 0 : Bytes.getLong(time, 0);
  }

  void saveTime(long nanos) {
    write(List.of(new Edit(TIME, Bytes.ofLong(nanos))), _ -> {});
  }

  private void lowerLimits() {
    List<Edit> edits = new ArrayList<>();
    if (keys.read().get(SENT) == null) {
      edits.add(new Edit(SENT, Bytes.ofLong(lastNumberAtStartup)));
    }
    KeyRange limits = KeyRange.ofPrefix(SENT);
    for (Entry each : keys.read().list(limits, Integer.MAX_VALUE, OrderedView.Order.ASCENDING)) {
      if (Bytes.getLong(each.value(), 0) == UNLIMITED) {
        edits.add(new Edit(each.key(), Bytes.ofLong(lastNumberAtStartup)));
      }
    }
    for (int from = 0; from < edits.size(); from += LIMITS_MAX) {
      write(edits.subList(from, Math.min(edits.size(), from + LIMITS_MAX)), _ -> {});
    }
  }

  /// Returns the highest message number that this node may have sent on a route before its last
  /// restart.
  long sentBefore(Route.Name route) {
    byte[] routeLimit = keys.read().get(routeKey(SENT, route));
    byte[] saved = routeLimit == null ? keys.read().get(SENT) : routeLimit;
    // Cap the result, because the write that lowered the limit at startup may not be visible yet.
    return saved == null
        ? lastNumberAtStartup
        : Math.min(lastNumberAtStartup, Bytes.getLong(saved, 0));
  }

  /// Returns an edit that sets the route's limit to infinity until the node restarts.
  static Edit liftLimit(Route.Name route) {
    return new Edit(routeKey(SENT, route), Bytes.ofLong(UNLIMITED));
  }

  long generation(Route.Name route) {
    byte[] saved = keys.read().get(routeKey(GENERATION, route));
    return saved == null ? 0 : Bytes.getLong(saved, 0);
  }

  static Edit putGeneration(Route route) {
    return new Edit(routeKey(GENERATION, route.name), Bytes.ofLong(route.generation));
  }

  void deleteRoutes(Predicate<Route.Name> obsolete) {
    deleteRoutes(SENT, obsolete);
    deleteRoutes(GENERATION, obsolete);
  }

  private void deleteRoutes(byte[] kind, Predicate<Route.Name> obsolete) {
    KeyRange routes = KeyRange.ofPrefix(kind).after(kind);
    for (Entry each : keys.read().list(routes, Integer.MAX_VALUE, OrderedView.Order.ASCENDING)) {
      if (obsolete.test(routeOf(each.key()))) {
        write(List.of(new Edit(each.key(), null)), _ -> {});
      }
    }
  }

  private static Route.Name routeOf(byte[] routeKey) {
    String text = new String(routeKey, StandardCharsets.UTF_8);
    int start = text.indexOf(' ') + 1;
    int end = start + Integer.parseInt(text.substring(SENT.length, start - 1));
    return new Route.Name(text.substring(start, end), text.substring(end));
  }

  private static byte[] routeKey(byte[] kind, Route.Name route) {
    String channel = route.channel();
    return Bytes.joined(kind, Bytes.utf8(channel.length() + " " + channel + route.to()));
  }

  /// Ensures that new messages get numbers above this one. These files know nothing about the
  /// messages that had the skipped numbers.
  void skipThrough(long number) {
    if (number > last) {
      skipped.put(number, last + 1);
      Edit range = new Edit(key(SKIPPED, number), Bytes.ofLong(last + 1));
      last = number;
      write(List.of(range, new Edit(LAST, Bytes.ofLong(last))), _ -> {});
    }
  }

  /// Whether this number has been assigned in the current epoch.
  boolean wasAssigned(long number) {
    Map.Entry<Long, Long> gap = skipped.ceilingEntry(number);
    return epoch < number && number <= last && (gap == null || number < gap.getValue());
  }

  // --------------------------------------------------------------------------------------- writes

  /// Queues messages for the next write.
  ///
  /// @param number the original number of a retried message, or 0 to assign new numbers
  /// @param extraEdits edits to apply in the same write
  /// @param saved a callback that receives the first message's number, or the reason for a failure
  void save(
      StoredBatch messages, long number, List<Edit> extraEdits, Consumer<Courier.Sent> saved) {
    unsaved.add(new Unsaved(messages, messages.bytes(), number, extraEdits, saved));
    save();
  }

  private void save() {
    if (saving || unsaved.isEmpty()) {
      return;
    }
    List<Draft> drafts = drafts();
    List<StoredBatch> batches = drafts.stream().map(this::numbered).toList();
    List<Edit> edits = new ArrayList<>();
    batches.forEach(list -> edits.add(put(WAITING, list.items().getFirst().number(), list)));
    drafts.forEach(draft -> draft.parts.forEach(part -> edits.addAll(part.extraEdits())));
    edits.add(new Edit(LAST, Bytes.ofLong(last)));
    saving = true;
    boolean attempted = !keys.isStopped();
    keys.write(
        edits,
        failure -> {
          saving = false;
          if (failure.isEmpty()) {
            onBatchesSaved.accept(batches);
          }
          for (int i = 0; i < batches.size(); i++) {
            long number = batches.get(i).items().getFirst().number();
            for (Unsaved part : drafts.get(i).parts) {
              part.saved().accept(toResult(number, failure, attempted));
              number += part.messages().items().size();
            }
          }
          save();
        });
  }

  /// Converts the result of a write into a result for the sender. An empty `failure` means success.
  /// A write that was attempted and failed is indeterminate: if it reached the disk, the message is
  /// sent after a restart.
  private static Courier.Sent toResult(long number, String failure, boolean attempted) {
    if (failure.isEmpty()) {
      return new Courier.Sent(number, Refusal.NONE);
    }
    return new Courier.Sent(
        attempted ? ErrorCode.INDETERMINATE : ErrorCode.FAILED_PRECONDITION, failure);
  }

  /// Dequeues the messages for one write, and groups them into batches.
  private List<Draft> drafts() {
    Map<Route.Name, Draft> open = new LinkedHashMap<>();
    List<Draft> drafts = new ArrayList<>();
    int bytes = 0;
    boolean byId = false;
    for (Unsaved next = unsaved.peek(); next != null; next = unsaved.peek()) {
      bytes += next.bytes();
      if (bytes > NEW_BYTES_MAX && !drafts.isEmpty()) {
        break;
      }
      Route.Name name = new Route.Name(next.messages().channel(), next.messages().to());
      if (byId != (NodeId.parse(name.to()) != null)) {
        // Start new batches whenever the addressing switches between names and ids. A name and an
        // id may denote the same member, and that member's messages must be numbered in order.
        byId = !byId;
        open.clear();
      }
      Draft draft = open.get(name);
      if (draft == null || !draft.add(next)) {
        draft = new Draft(next);
        open.put(name, draft);
        drafts.add(draft);
      }
      unsaved.remove();
    }
    return drafts;
  }

  private StoredBatch numbered(Draft draft) {
    List<Item> items = new ArrayList<>();
    for (Unsaved part : draft.parts) {
      for (Item item : part.messages().items()) {
        long number = part.number() == 0 ? ++last : part.number();
        items.add(new Item(number, item.name(), item.body()));
      }
    }
    // The batch takes the time of its newest part, so that no message expires early.
    return draft.parts.getLast().messages().with(items, "");
  }

  /// Writes the edits in chunks.
  ///
  /// @param saved a callback that receives the last chunk's error message, or an empty string on
  ///   success. It is not called if there are no edits
  void write(List<Edit> edits, Consumer<String> saved) {
    for (int from = 0; from < edits.size(); from += EDITS_MAX) {
      int to = Math.min(edits.size(), from + EDITS_MAX);
      keys.write(List.copyOf(edits.subList(from, to)), to == edits.size() ? saved : _ -> {});
    }
  }

  static Edit put(byte kind, long number, StoredBatch messages) {
    return new Edit(key(kind, number), StoredBatch.CODEC.encode(messages));
  }

  static Edit delete(byte kind, long number) {
    return new Edit(key(kind, number), null);
  }

  // ---------------------------------------------------------------------------------------- reads

  byte @Nullable [] get(byte kind, long number) {
    return keys.read().get(key(kind, number));
  }

  /// Lists up to `limit` entries of one kind, in ascending order of their numbers.
  ///
  /// @param from the lowest message number to include
  List<Entry> list(byte kind, long from, int limit) {
    KeyRange range = new KeyRange(key(kind, from), new byte[] {(byte) (kind + 1)});
    return keys.read().list(range, limit, OrderedView.Order.ASCENDING);
  }

  static long number(Entry entry) {
    return Bytes.getLong(entry.key(), 1);
  }

  static byte[] key(byte kind, long number) {
    return Bytes.prefixed(kind, Bytes.ofLong(number));
  }
}
