package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.IdOffset;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.transport.RecordCodec;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Defines the storage layout of the [TopicMachine], and executes one command against it.
///
/// A *subscriber* ([TopicSubscriber]) is a named position in a topic. One consumer at a time, the
/// *reader*, holds a lease on it. The reader is *dismissed* (its lease is revoked) when the
/// subscriber is moved or deleted, or when the store is restored from a backup.
///
/// ```text
/// key                      value
/// g topic 00 to:8          the start of a gap in the message numbers; it ends before `to`
/// l topic 00 subscriber    the subscriber's longest lease in nanoseconds, if above the default
/// m topic 00 next:8        a TopicBatch; `next` is its last message's number plus 1
/// r topic 00 subscriber    a deleted TopicSubscriber whose reader may still be running
/// t topic 00               the TopicRecord
/// t topic 00 subscriber    a TopicSubscriber
/// u                        empty; present if version 2 of the state machine is in use
/// ```
///
/// The store's *era* is the log position at which it resumed after the last restore, or 0 if there
/// was none. Ids from before that restore are lower than the era. A subscriber's fields encode the
/// state of its reader:
///
/// ```text
/// reader > 0           the id of the active reader
/// reader < 0           the negated id of a dismissed reader that may still be running
/// reader == 0          there is no reader
/// untilNanos == -era   the last reader stopped after the last restore
/// ```
///
/// The limits below affect the results of commands, so they must be the same on all replicas.
final class TopicState {
  /// The maximum number of batches or subscribers that one command removes. Removing this many
  /// takes a few milliseconds.
  static final int REMOVED_MAX = 1_000;

  /// A command stops removing batches after this many bytes.
  static final long REMOVED_BYTES_MAX = 8L << 20;

  /// The default lease of a reader. After a restore, a new reader waits at least this long for a
  /// previous reader that may still be running.
  static final long DEFAULT_LEASE_NANOS = 30_000_000_000L;

  static final byte BATCH = 'm';
  static final byte TOPIC = 't';

  private static final byte LEASE = 'l';
  private static final byte[] UPGRADED = {'u'};

  private final StateWriter state;

  TopicState(StateWriter state) {
    this.state = state;
  }

  // ---------------------------------------------------------------------------------------- layout

  private static byte[] batchKey(String topic, long next) {
    return Bytes.joined(NamedRules.keys(BATCH, topic), Bytes.ofLong(next));
  }

  private static byte[] subscriberKey(String topic, String name) {
    return Bytes.joined(NamedRules.keys(TOPIC, topic), Bytes.utf8(name));
  }

  private static byte[] leaseKey(String topic, String subscriber) {
    return Bytes.joined(NamedRules.keys(LEASE, topic), Bytes.utf8(subscriber));
  }

  /// Whether this is the key of a topic's own record.
  static boolean isTopic(byte[] key) {
    return key[0] == TOPIC && key[key.length - 1] == 0;
  }

  /// Extracts the topic's name from the key of a topic or a subscriber.
  static String topic(byte[] key) {
    int end = 1;
    while (key[end] != 0) {
      end++;
    }
    return new String(key, 1, end - 1, StandardCharsets.UTF_8);
  }

  /// Returns the range of a topic's batches, starting with the batch that contains this message.
  static KeyRange batchesFrom(String topic, long number) {
    byte @Nullable [] end = KeyRange.ofPrefix(NamedRules.keys(BATCH, topic)).to();
    return new KeyRange(batchKey(topic, number + 1), end);
  }

  /// Returns the memory that an entry uses.
  static long size(Entry entry) {
    return entry.key().length + entry.value().length + (long) StoreLimits.KEY_OVERHEAD_BYTES;
  }

  // ----------------------------------------------------------------------------------------- reads

  static <T> T read(RecordCodec<T> codec, byte[] value) {
    return codec.decodeOwn(value, "a topic");
  }

  static @Nullable TopicRecord find(StateReader state, String topic) {
    byte[] found = state.get(NamedRules.keys(TOPIC, topic));
    return found == null ? null : read(TopicMessages.TOPIC, found);
  }

  static @Nullable TopicSubscriber find(StateReader state, String topic, String subscriber) {
    byte[] found = state.get(subscriberKey(topic, subscriber));
    return found == null ? null : read(TopicMessages.SUBSCRIBER, found);
  }

  /// Whether a reader holds an unexpired lease on the subscriber.
  ///
  /// @param subscriber the subscriber's name, or an empty string for any subscriber of the topic
  static boolean hasLeasedReader(StateReader state, String topic, String subscriber) {
    if (!subscriber.isEmpty()) {
      TopicSubscriber found = find(state, topic, subscriber);
      return found != null && found.untilNanos() > state.nowNanos();
    }
    KeyRange range = KeyRange.ofPrefix(NamedRules.keys(TOPIC, topic));
    return state.list(range, REMOVED_MAX, Order.DESCENDING).stream()
        .filter(each -> !isTopic(each.key()))
        .anyMatch(
            each -> read(TopicMessages.SUBSCRIBER, each.value()).untilNanos() > state.nowNanos());
  }

  /// Returns the lowest number of a retained message that is at least `number`, or empty if there
  /// is no such message yet.
  static OptionalLong retainedFrom(StateReader state, String topic, long number) {
    return state.list(batchesFrom(topic, number), 1, Order.ASCENDING).stream()
        .mapToLong(batch -> Math.max(number, read(TopicMessages.BATCH, batch.value()).first()))
        .findFirst();
  }

  /// Returns the subscriber that is furthest behind, or null if the topic has none.
  static @Nullable TopicSubscriber slowest(StateReader state, String topic) {
    byte[] own = NamedRules.keys(TOPIC, topic);
    return state
        .list(KeyRange.ofPrefix(own).after(own), Integer.MAX_VALUE, Order.ASCENDING)
        .stream()
        .map(each -> read(TopicMessages.SUBSCRIBER, each.value()))
        .min(Comparator.comparingLong(TopicSubscriber::next))
        .orElse(null);
  }

  /// Whether a stored batch has a message that the subscriber has not handled.
  static boolean isUnhandled(Entry batch, TopicSubscriber subscriber) {
    return subscriber.next() < Bytes.getLong(batch.key(), batch.key().length - Long.BYTES);
  }

  static boolean isUpgraded(StateReader state) {
    return state.get(UPGRADED) != null;
  }

  /// Returns the store's era, or 0 under version 1 of the state machine, which ignores restores.
  private long era() {
    return state.version() < 2 ? 0 : state.era();
  }

  private TopicRecord findOrCreate(String topic) {
    TopicRecord found = find(state, topic);
    return found == null ? TopicRecord.createdAt(IdOffset.uniqueId(state)) : found;
  }

  // ---------------------------------------------------------------------------------------- writes

  TopicAnswer upgrade() {
    var _ = state.overwrite(UPGRADED, new byte[0]);
    return new TopicAnswer.Changed(true, false);
  }

  TopicAnswer publish(TopicCommand.Publish publish) {
    String name = publish.topic();
    TopicRecord topic = withRoomFor(publish, findOrCreate(name));
    long at = Math.max(topic.newestMillis(), publish.atMillis());
    long first = Math.max(topic.next(), era() + 1);
    if (first > topic.next()) {
      TopicGaps.add(state, name, topic.next(), first);
    }
    TopicBatch batch = new TopicBatch(first, at, state.nowNanos(), publish.bodies());
    Entry stored = state.overwrite(batchKey(name, batch.next()), TopicMessages.BATCH.encode(batch));
    write(name, trimmed(name, topic.withBatch(batch, size(stored))));
    return new TopicAnswer.Published(batch.first());
  }

  /// Removes handled messages if a quota has no room for a publish. A quota below the default
  /// retention would otherwise stay full after the subscribers have caught up.
  private TopicRecord withRoomFor(TopicCommand.Publish publish, TopicRecord topic) {
    String name = publish.topic();
    // A transaction may have published other messages before this one.
    long charge =
        TopicRoom.chargeOf(publish) + state.written().stream().mapToLong(TopicState::size).sum();
    long shortfall = TopicRoom.quotaShortfall(name, topic, charge, state);
    TopicSubscriber slowest = shortfall == 0 ? null : slowest(state, name);
    return slowest == null
        ? topic
        : removeBatchesWhile(
            name,
            topic,
            rest ->
                topic.bytes() - rest.bytes() < shortfall && hasHandledOldest(name, rest, slowest));
  }

  /// Sets the topic's retention time and size limit.
  TopicAnswer keep(TopicCommand.Keep keep) {
    TopicRecord topic = findOrCreate(keep.topic());
    var limits =
        topic.retention().with(keep, StoreVersion.of(state) >= StoreVersion.UNREAD_MESSAGES_KEPT);
    write(keep.topic(), trimmed(keep.topic(), topic.withRetention(limits)));
    return new TopicAnswer.Changed(true, false);
  }

  TopicAnswer trim(String name) {
    TopicRecord topic = find(state, name);
    if (topic == null || !topic.needsTrim(state.nowNanos())) {
      return new TopicAnswer.Changed(false, false);
    }
    TopicRecord trimmed = trimmed(name, topic);
    write(name, trimmed);
    return new TopicAnswer.Changed(
        trimmed.first() != topic.first(), trimmed.needsTrim(state.nowNanos()));
  }

  /// Removes the messages that exceed the topic's retention, and records which subscriber, if any,
  /// keeps the rest from being removed. Before command version 8, no subscriber does.
  private TopicRecord trimmed(String name, TopicRecord topic) {
    long now = state.nowNanos();
    TopicSubscriber slowest =
        topic.exceedsRetention(now) && StoreVersion.of(state) >= StoreVersion.UNREAD_MESSAGES_KEPT
            ? laggardOrSlowest(name, topic)
            : null;
    Predicate<TopicRecord> isHeldBack =
        rest -> slowest != null && !hasHandledOldest(name, rest, slowest);
    TopicRecord left =
        removeBatchesWhile(
            name,
            topic,
            rest ->
                rest.exceedsOwnersLimit(now)
                    || (rest.exceedsRetention(now) && !isHeldBack.test(rest)));
    return left.withLaggard(
        slowest != null && left.exceedsRetention(now) && isHeldBack.test(left)
            ? slowest.name()
            : "");
  }

  /// Like [#slowest], but reads only the known laggard as long as no message can be removed.
  private @Nullable TopicSubscriber laggardOrSlowest(String name, TopicRecord topic) {
    TopicSubscriber laggard = topic.laggard().isEmpty() ? null : find(state, name, topic.laggard());
    return laggard == null
            || topic.needsTrim(state.nowNanos())
            || hasHandledOldest(name, topic, laggard)
        ? slowest(state, name)
        : laggard;
  }

  /// Whether the topic has messages, and the subscriber has handled the oldest batch of them.
  private boolean hasHandledOldest(String name, TopicRecord topic, TopicSubscriber subscriber) {
    if (subscriber.next() <= topic.first()) {
      return false;
    }
    List<Entry> oldest = state.list(batchesFrom(name, topic.first()), 1, Order.ASCENDING);
    return !oldest.isEmpty() && !isUnhandled(oldest.getFirst(), subscriber);
  }

  /// Removes the messages that were kept only for a subscriber that has just changed.
  private void onSubscriberChanged(String name, String subscriber) {
    TopicRecord topic = find(state, name);
    if (topic != null && topic.laggard().equals(subscriber)) {
      TopicRecord trimmed = trimmed(name, topic);
      if (!trimmed.equals(topic)) {
        write(name, trimmed);
      }
    }
  }

  /// Removes the oldest batches while `condition` holds, up to the limits per command.
  private TopicRecord removeBatchesWhile(
      String name, TopicRecord topic, Predicate<TopicRecord> condition) {
    TopicRecord remaining = topic;
    for (int i = 0;
        i < REMOVED_MAX
            && topic.bytes() - remaining.bytes() < REMOVED_BYTES_MAX
            && condition.test(remaining);
        i++) {
      remaining = removeOldestBatch(name, remaining);
    }
    return remaining;
  }

  private TopicRecord removeOldestBatch(String name, TopicRecord topic) {
    List<Entry> oldest = state.list(batchesFrom(name, topic.first()), 2, Order.ASCENDING);
    Invariant.check(!oldest.isEmpty(), "a topic with messages must have a batch");
    Entry removed = oldest.getFirst();
    Invariant.check(state.erase(removed.key()), "a batch that was just listed must exist");
    TopicBatch next =
        oldest.size() == 1 ? null : read(TopicMessages.BATCH, oldest.getLast().value());
    return topic.withoutBatch(
        read(TopicMessages.BATCH, removed.value()),
        size(removed),
        next == null ? 0 : next.keptNanos());
  }

  /// Acquires or renews a reader's lease, and records its progress. A lease duration of 0 releases
  /// the lease. The answer has the reader id 0 if the lease is refused.
  TopicAnswer follow(TopicCommand.Follow follow) {
    String name = follow.topic();
    long now = state.nowNanos();
    TopicRecord topic = find(state, name);
    if (topic == null) {
      topic = findOrCreate(name);
      write(name, topic);
    }
    TopicSubscriber before = loadSubscriber(follow, topic);
    // Whether the caller is the subscriber's current reader.
    boolean isSame = before.reader() != 0 && before.reader() == follow.reader();
    long leaseNanos = longestLease(name, follow.subscriber());
    // After a restore, a reader that the backup does not know about may still be running. Its lease
    // duration is unknown. It is often the same program as the caller, so assume at least the
    // duration that the caller requests.
    long busyUntil = busyUntil(before, Math.max(leaseNanos, follow.nanos()));
    // Refuse if another reader may still be running. Also refuse a reader that was replaced or has
    // stopped, because its request may be stale; it must start over as a new reader.
    if (!isSame && (busyUntil > now || follow.reader() != 0)) {
      return new TopicAnswer.Place(0, before.next(), now, busyUntil);
    }
    long next = isSame ? Math.clamp(follow.next(), before.next(), topic.next()) : before.next();
    boolean releasesLease = follow.nanos() == 0;
    long reader = isSame ? before.reader() : IdOffset.uniqueId(state);
    long until = releasesLease ? 0 : now + Math.min(follow.nanos(), Long.MAX_VALUE - now);
    if (state.version() >= 2 && follow.nanos() > leaseNanos) {
      var _ = state.overwrite(leaseKey(name, follow.subscriber()), Bytes.ofLong(follow.nanos()));
    }
    write(
        name,
        new TopicSubscriber(
            follow.subscriber(), next, releasesLease ? 0 : reader, releasesLease ? -era() : until));
    return new TopicAnswer.Place(reader, next, now, until);
  }

  /// Loads the subscriber for a follow command, and updates the state of its reader. A reader from
  /// before the last restore is dismissed. If the command reports that a dismissed reader has
  /// stopped, the subscriber is freed for a new reader.
  private TopicSubscriber loadSubscriber(TopicCommand.Follow follow, TopicRecord topic) {
    String name = follow.topic();
    boolean stops = follow.reader() > 0 && follow.nanos() == 0;
    if (follow.reader() == 0) {
      inheritReader(name, follow.subscriber(), topic.first());
    } else if (stops) {
      OrphanedReaders.stopped(state, name, follow.subscriber(), follow.reader());
    }
    TopicSubscriber found = find(state, name, follow.subscriber());
    TopicSubscriber before =
        found == null ? new TopicSubscriber(follow.subscriber(), topic.first(), 0, 0) : found;
    if (before.reader() < era()) {
      // Dismiss a reader from before the restore: its position may be past the backup's messages.
      before = before.dismissed(before.next());
    }
    // Ids increase over time. If the caller's id lies between that of the stored (dismissed) reader
    // and the era, the caller started after the backup but before the restore.
    boolean startedAfterBackup = -before.reader() < follow.reader() && follow.reader() < era();
    if (stops
        && before.reader() <= 0
        && (before.reader() == -follow.reader() || startedAfterBackup)) {
      before = new TopicSubscriber(before.name(), before.next(), 0, -era());
      write(name, before);
    }
    return before;
  }

  /// Returns the time until which a reader may still be running.
  ///
  /// A restored store does not know about leases that were acquired or renewed after the backup was
  /// taken. It therefore assumes that such a lease began at the time of the restore, unless a
  /// reader has started or stopped since then.
  ///
  /// A release may be delayed, and come from a reader that was replaced before the restore. So the
  /// default lease is always waited out ([StoreVersion#READER_DELAY]). A longer one is not: it can
  /// last a year, and only a release can end it.
  ///
  /// @param leaseNanos the duration to assume for that lease
  private long busyUntil(TopicSubscriber subscriber, long leaseNanos) {
    boolean seenSinceRestore =
        Math.abs(subscriber.reader()) >= era() || subscriber.untilNanos() == -era();
    boolean distrustsRelease =
        era() > 0
            && leaseNanos <= DEFAULT_LEASE_NANOS
            && StoreVersion.of(state) >= StoreVersion.READER_DELAY;
    boolean waits = !seenSinceRestore || distrustsRelease;
    return Math.max(subscriber.untilNanos(), waits ? state.eraNanos() + leaseNanos : 0);
  }

  private long longestLease(String topic, String subscriber) {
    byte[] found = state.get(leaseKey(topic, subscriber));
    return found == null ? DEFAULT_LEASE_NANOS : Bytes.getLong(found, 0);
  }

  /// Records how long the reader of a deleted subscriber may still be running.
  private void recordOrphanedReader(String topic, TopicSubscriber deleted) {
    long leaseNanos = longestLease(topic, deleted.name());
    boolean hadLongLease = state.erase(leaseKey(topic, deleted.name()));
    long until = hadLongLease ? busyUntil(deleted, leaseNanos) : deleted.untilNanos();
    OrphanedReaders.keep(
        state, topic, new TopicSubscriber(deleted.name(), deleted.next(), deleted.reader(), until));
  }

  /// If a subscriber of this name was deleted and its reader may still be running, recreates the
  /// subscriber with that reader marked as dismissed. A new reader then has to wait for it.
  private void inheritReader(String name, String subscriber, long first) {
    TopicSubscriber deleted = OrphanedReaders.take(state, name, subscriber);
    if (deleted != null) {
      write(name, deleted.dismissed(first));
    }
  }

  /// Advances a subscriber past a message, without renewing the lease. A reader from before a
  /// restore is rejected, even in version 1.
  TopicAnswer ack(TopicCommand.Ack ack) {
    TopicRecord topic = find(state, ack.topic());
    TopicSubscriber before = find(state, ack.topic(), ack.subscriber());
    if (topic == null || before == null) {
      return new TopicAnswer.Changed(false, false);
    }
    boolean isCurrentReader =
        ack.reader() == before.reader() && ack.reader() >= Math.max(1, state.era());
    boolean unhandled = before.next() <= ack.number() && ack.number() < topic.next();
    if (isCurrentReader && unhandled) {
      write(ack.topic(), before.withNext(ack.number() + 1));
    }
    return new TopicAnswer.Changed(isCurrentReader && unhandled, false);
  }

  TopicAnswer move(TopicCommand.Move move) {
    TopicRecord topic = findOrCreate(move.topic());
    long next = Math.clamp(move.next(), topic.first(), topic.next());
    write(move.topic(), topic);
    inheritReader(move.topic(), move.subscriber(), next);
    TopicSubscriber before = find(state, move.topic(), move.subscriber());
    write(
        move.topic(),
        before == null || state.version() < 2
            ? new TopicSubscriber(move.subscriber(), next, 0, 0)
            : before.dismissed(next));
    return new TopicAnswer.Changed(true, false);
  }

  /// Skips the subscriber's next message and dismisses its reader. Also upgrades to version 2, in
  /// which a dismissed reader blocks other readers until it has stopped.
  TopicAnswer skip(TopicCommand.Skip skip) {
    var _ = upgrade();
    TopicSubscriber before = find(state, skip.topic(), skip.subscriber());
    if (before == null
        || !retainedFrom(state, skip.topic(), before.next())
            .equals(OptionalLong.of(skip.number()))) {
      return new TopicAnswer.Changed(false, false);
    }
    write(skip.topic(), before.dismissed(skip.number() + 1));
    return new TopicAnswer.Changed(true, false);
  }

  TopicAnswer delete(TopicCommand.Delete delete) {
    String name = delete.topic();
    OrphanedReaders.forgetExpired(state);
    if (!delete.subscriber().isEmpty()) {
      TopicSubscriber found = find(state, name, delete.subscriber());
      if (found != null) {
        recordOrphanedReader(name, found);
      }
      boolean existed = state.erase(subscriberKey(name, delete.subscriber()));
      onSubscriberChanged(name, delete.subscriber());
      return new TopicAnswer.Changed(existed, false);
    }
    TopicRecord topic = find(state, name);
    if (topic == null) {
      return new TopicAnswer.Changed(false, false);
    }
    topic = removeBatchesWhile(name, topic, TopicRecord::hasMessages);
    if (!topic.hasMessages()) {
      // In descending order, the topic's own key is deleted last.
      List<Entry> rest =
          state.list(
              KeyRange.ofPrefix(NamedRules.keys(TOPIC, name)), REMOVED_MAX, Order.DESCENDING);
      for (Entry each : rest) {
        Invariant.check(state.erase(each.key()), "a key that was just listed must exist");
        if (!isTopic(each.key())) {
          recordOrphanedReader(name, read(TopicMessages.SUBSCRIBER, each.value()));
        }
      }
      if (isTopic(rest.getLast().key())) {
        TopicGaps.of(state, name).erase(state);
        return new TopicAnswer.Changed(true, false);
      }
    }
    write(name, topic.withLaggard(""));
    // The deletion is incomplete, so tell the caller to repeat the command.
    return new TopicAnswer.Changed(true, true);
  }

  private void write(String name, TopicRecord topic) {
    var _ = state.overwrite(NamedRules.keys(TOPIC, name), TopicMessages.TOPIC.encode(topic));
  }

  private void write(String topic, TopicSubscriber subscriber) {
    byte[] key = subscriberKey(topic, subscriber.name());
    var _ = state.overwrite(key, TopicMessages.SUBSCRIBER.encode(subscriber));
    onSubscriberChanged(topic, subscriber.name());
  }
}
