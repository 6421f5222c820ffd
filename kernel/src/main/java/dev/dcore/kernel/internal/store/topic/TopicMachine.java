package dev.dcore.kernel.internal.store.topic;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.Metered;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine of durable topics. Messages are numbered consecutively, and retained until
/// every subscriber has handled them, unless the owner sets a [limit][TopicRecord.Retention].
///
/// A *subscriber* ([TopicSubscriber]) is a named position in a topic: the number of the next
/// message to read. One consumer at a time, the *reader*, holds a lease on a subscriber. The reader
/// is *dismissed* (its lease is revoked) if the subscriber is moved or deleted, or if the store is
/// restored from a backup.
///
/// This class applies [TopicCommand]s, answers [TopicQuestion]s, and returns [TopicAnswer]s.
/// [TopicMessages] encodes them all.
///
/// Version 2 of the state machine adds three rules:
///
/// - Message numbers jump ahead after a restore, so that none is used twice.
/// - A dismissed reader blocks other readers until it has stopped.
/// - The duration of a long lease is recorded, because a restored store has to wait that long
///   before it admits a new reader.
///
/// A store switches to version 2 only when it needs to, because a replica that knows only version 1
/// stops when it reaches the [#upgrade] command.
public final class TopicMachine implements StateMachine, Metered {
  /// This state machine's name. It cannot clash with a user's state machine, because their names
  /// cannot start with a dot.
  public static final String NAME = ".topic";

  /// The maximum total size of the messages in one command; the same as for a value in the store.
  public static final int BODIES_BYTES_MAX = 512 << 10;

  /// The maximum number of messages in one command. Applying this many takes about a millisecond.
  public static final int BODIES_MAX = 1_000;

  /// The lowest size limit that can be set for a topic. It leaves room for the largest possible
  /// message.
  public static final long KEEP_BYTES_MIN = 1L << 20;

  /// The error message for a command that requires an [#upgrade] first. The error code is
  /// [ErrorCode#UNSUPPORTED].
  static final String NEEDS_UPGRADE =
      "topics must be upgraded after a restore or to revoke a reader's lease; retry through"
          + " an agent of a newer release";

  /// The encoded upgrade command: a single type code that [TopicMessages#COMMANDS] does not use.
  private static final byte[] UPGRADE = {7};

  /// The maximum total size of an answer with more than one batch.
  private static final long ANSWER_BYTES_MAX = 1 << 20;

  /// The most topics and subscribers in one answer. A longer list of subscribers is truncated.
  private static final int LISTED_MAX = 1_000;

  /// Returns the name to watch for a topic's events. The watch fires when a message is published,
  /// and when a subscriber is moved or loses its reader.
  ///
  /// @param subscriber the name prefix of the subscribers to report; empty for all
  public static String watched(String topic, String subscriber) {
    return topic + '\0' + subscriber;
  }

  /// The command that changes a store's topics to version 2.
  public static byte[] upgrade() {
    return UPGRADE.clone();
  }

  @Override
  public int version() {
    return 2;
  }

  @Override
  public int versionOf(byte[] command) {
    boolean skips = command.length > 0 && command[0] == TopicMessages.SKIP;
    return skips || Arrays.equals(command, UPGRADE) ? 2 : 1;
  }

  @Override
  public byte[] meteredKinds() {
    return new byte[] {TopicState.BATCH, TopicState.TOPIC};
  }

  /// Returns how many bytes of the record's value count towards a quota. Only messages count. Topic
  /// and subscriber records hold just a few numbers, and are exempt so that a reader can still save
  /// its position when the quota is used up.
  @Override
  public long meteredBytes(Entry record) {
    return record.key()[0] == TopicState.BATCH ? record.value().length : 0;
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    if (Arrays.equals(command, UPGRADE)) {
      return TopicMessages.ANSWERS.encode(new TopicState(state).upgrade());
    }
    TopicCommand decoded =
        TopicMessages.COMMANDS.decodeOrThrow(command, "a command to a topic", UnknownCommand::new);
    TopicState topics = new TopicState(state);
    return TopicMessages.ANSWERS.encode(
        switch (decoded) {
          case TopicCommand.Publish publish -> topics.publish(publish);
          case TopicCommand.Follow follow -> topics.follow(follow);
          case TopicCommand.Ack ack -> topics.ack(ack);
          case TopicCommand.Move move -> topics.move(move);
          case TopicCommand.Skip skip -> topics.skip(skip);
          case TopicCommand.Keep keep -> topics.keep(keep);
          case TopicCommand.Trim(String topic) -> topics.trim(topic);
          case TopicCommand.Delete delete -> topics.delete(delete);
        });
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    TopicQuestion question =
        TopicMessages.QUESTIONS.decodeOrThrow(query, "a topic query", UnknownQuery::new);
    return TopicMessages.ANSWERS.encode(
        switch (question) {
          case TopicQuestion.Messages(String topic, long from) -> messages(topic, from, state);
          case TopicQuestion.Find(String topic, long atMillis) -> find(topic, atMillis, state);
          case TopicQuestion.Topics(String after) -> topics(after, state);
        });
  }

  /// Validates the topic name in a query, and returns the topic, or null if it does not exist.
  private static @Nullable TopicRecord findQueriedTopic(String name, StateHistory state)
      throws UnknownQuery {
    String refusal = NamedRules.name("a topic's name", name);
    if (!refusal.isEmpty()) {
      throw new UnknownQuery(refusal);
    }
    return TopicState.find(state, name);
  }

  private static TopicAnswer messages(String name, long from, StateHistory state)
      throws UnknownQuery {
    TopicRecord topic = findQueriedTopic(name, state);
    if (topic == null) {
      return new TopicAnswer.Messages(0, 1, 1, List.of());
    }
    List<TopicBatch> batches = new ArrayList<>();
    long[] bytesLeft = {ANSWER_BYTES_MAX};
    state.walk(
        TopicState.batchesFrom(name, Math.max(from, topic.first())),
        Order.ASCENDING,
        Integer.MAX_VALUE,
        entry -> {
          bytesLeft[0] -= entry.value().length;
          if (bytesLeft[0] >= 0 || batches.isEmpty()) {
            batches.add(TopicState.read(TopicMessages.BATCH, entry.value()));
          }
          return bytesLeft[0] > 0;
        });
    return new TopicAnswer.Messages(
        topic.born(), topic.first(), topic.next(), withGaps(name, from, batches, state));
  }

  /// Marks each gap that a restore left in the message numbers by inserting an empty batch.
  private static List<TopicBatch> withGaps(
      String name, long from, List<TopicBatch> batches, StateHistory state) {
    List<TopicBatch> result = new ArrayList<>();
    long expected = from;
    for (TopicBatch batch : batches) {
      long adjusted =
          batch.first() > expected
              ? TopicGaps.of(state, name).relativeTo(batch.first(), expected)
              : expected;
      if (adjusted > expected) {
        result.add(new TopicBatch(adjusted, batch.atMillis(), batch.keptNanos(), List.of()));
      }
      result.add(batch);
      expected = batch.next();
    }
    return result;
  }

  /// Finds the number of the first message published at or after the given time. It uses a binary
  /// search, which works because the batches' timestamps never decrease.
  private static TopicAnswer find(String name, long atMillis, StateHistory state)
      throws UnknownQuery {
    TopicRecord topic = findQueriedTopic(name, state);
    if (topic == null) {
      return new TopicAnswer.Found(1);
    }
    long from = topic.first();
    long to = topic.next();
    while (from < to) {
      long middle = from + (to - from) / 2;
      List<Entry> found = state.list(TopicState.batchesFrom(name, middle), 1, Order.ASCENDING);
      TopicBatch batch = TopicState.read(TopicMessages.BATCH, found.getFirst().value());
      if (batch.atMillis() < atMillis) {
        from = batch.next();
      } else {
        to = Math.min(middle, batch.first()); // The middle may be in a gap.
      }
    }
    return new TopicAnswer.Found(from);
  }

  private static TopicAnswer topics(String after, StateHistory state) {
    KeyRange allTopics = KeyRange.ofPrefix(new byte[] {TopicState.TOPIC});
    byte[] from = KeyRange.ofPrefix(NamedRules.keys(TopicState.TOPIC, after)).to();
    KeyRange rest =
        after.isEmpty() || from == null ? allTopics : new KeyRange(from, allTopics.to());
    List<Entry> found = state.list(rest, LISTED_MAX + 1, Order.ASCENDING);
    List<TopicAnswer.Listed> topics = new ArrayList<>();
    List<TopicSubscriber> subscribers = new ArrayList<>();
    for (Entry entry : found.reversed()) {
      if (TopicState.isTopic(entry.key())) {
        TopicRecord topic = TopicState.read(TopicMessages.TOPIC, entry.value());
        topics.add(toListing(TopicState.topic(entry.key()), topic, subscribers.reversed(), state));
        subscribers.clear();
      } else {
        subscribers.add(TopicState.read(TopicMessages.SUBSCRIBER, entry.value()));
      }
    }
    boolean more = found.size() > LISTED_MAX;
    // The last topic's subscribers may be cut off, so leave that topic for the next page. The list
    // is in reverse order, so it is at index 0.
    List<TopicAnswer.Listed> completeTopics =
        more && topics.size() > 1 ? topics.subList(1, topics.size()) : topics;
    return new TopicAnswer.Topics(completeTopics.reversed(), more);
  }

  private static TopicAnswer.Listed toListing(
      String name, TopicRecord topic, List<TopicSubscriber> subscribers, StateHistory state) {
    // Adjust the numbers for gaps, so that subtracting one from `topic.next()` gives a message
    // count.
    TopicGaps gaps = TopicGaps.of(state, name);
    List<TopicSubscriber> result = new ArrayList<>();
    for (TopicSubscriber each : subscribers) {
      long next = gaps.relativeTo(topic.next(), each.next());
      result.add(new TopicSubscriber(each.name(), next, each.reader(), each.untilNanos()));
    }
    TopicRecord shown = topic.withFirst(gaps.relativeTo(topic.next(), topic.first()));
    // Before command version 8, the default limits remove unread messages too.
    if (StoreVersion.of(state) >= StoreVersion.UNREAD_MESSAGES_KEPT) {
      shown = shown.withRetention(topic.retention().ownersOnly());
    }
    return new TopicAnswer.Listed(name, shown, result);
  }

  // -------------------------------------------------------------------------------------- refusals

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  @Override
  public Refusal codedRefusal(byte[] command, StateReader state) {
    if (Arrays.equals(command, UPGRADE)) {
      return Refusal.NONE;
    }
    TopicCommand decoded;
    try {
      decoded = TopicMessages.COMMANDS.decode(command);
    } catch (MalformedFrame e) {
      return new Refusal(
          ErrorCode.UNSUPPORTED, "a command to a topic cannot be read: " + e.reason());
    }
    Refusal name = invalid(NamedRules.name("a topic's name", decoded.topic()));
    if (!name.isEmpty()) {
      return name;
    }
    if (needsUpgrade(decoded, state)) {
      return new Refusal(ErrorCode.UNSUPPORTED, NEEDS_UPGRADE);
    }

    return switch (decoded) {
      case TopicCommand.Publish publish -> refusal(publish, state);
      case TopicCommand.Follow follow -> {
        Refusal time = invalid(NamedRules.time("a reader's lease", 0, follow.nanos()));
        yield time.isEmpty() ? subscriberRefusal(follow.topic(), follow.subscriber(), state) : time;
      }
      case TopicCommand.Ack ack ->
          invalid(NamedRules.name("a subscriber's name", ack.subscriber()));
      case TopicCommand.Move move -> subscriberRefusal(move.topic(), move.subscriber(), state);
      case TopicCommand.Skip skip -> refusal(skip, state);
      case TopicCommand.Keep keep -> refusal(keep, state);
      case TopicCommand.Trim _, TopicCommand.Delete _ -> Refusal.NONE;
    };
  }

  /// Whether the store must switch to version 2 before running this command. Always false while any
  /// voter supports only version 1.
  private static boolean needsUpgrade(TopicCommand command, StateReader state) {
    if (TopicState.isUpgraded(state) || !NamedMachines.votersKnow(state, NAME, 2)) {
      return false;
    }
    return switch (command) {
      // The era is positive if the store has been restored from a backup.
      case TopicCommand.Publish _ -> state.era() > 0;
      // A long lease must be recorded.
      case TopicCommand.Follow follow ->
          state.era() > 0 || follow.nanos() > TopicState.DEFAULT_LEASE_NANOS;
      // These two would dismiss the reader.
      case TopicCommand.Move move ->
          TopicState.hasLeasedReader(state, move.topic(), move.subscriber());
      case TopicCommand.Delete delete ->
          TopicState.hasLeasedReader(state, delete.topic(), delete.subscriber());
      case TopicCommand.Ack _, TopicCommand.Skip _, TopicCommand.Keep _, TopicCommand.Trim _ ->
          false;
    };
  }

  private static Refusal refusal(TopicCommand.Publish publish, StateReader state) {
    long bytes = 0;
    for (byte[] body : publish.bodies()) {
      bytes += body.length;
    }
    if (bytes > BODIES_BYTES_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "the message has " + bytes + " bytes; the limit is " + BODIES_BYTES_MAX);
    }
    if (publish.bodies().isEmpty() || publish.bodies().size() > BODIES_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED, "1 to " + BODIES_MAX + " messages can be published at once");
    }
    if (publish.atMillis() < 0) {
      return invalid("a message's time must not be before 1970");
    }
    Refusal full = TopicRoom.capacityRefusal(publish.topic(), bytes, 2, state);
    return full.isEmpty() ? TopicRoom.quotaRefusal(publish, state) : full;
  }

  private static Refusal subscriberRefusal(String topic, String subscriber, StateReader state) {
    Refusal refusal = invalid(NamedRules.name("a subscriber's name", subscriber));
    // Messages may fill only three quarters of the store. Subscribers may use all of it, so that a
    // topic can still be read when there is no room for more messages.
    boolean full = state.heldBytes() + 2L * StoreLimits.KEY_OVERHEAD_BYTES > state.heldBytesMax();
    return refusal.isEmpty() && full && TopicState.find(state, topic, subscriber) == null
        ? new Refusal(
            ErrorCode.STORE_FULL,
            "the store has no room for more subscribers: reduce topic retention, or delete keys")
        : refusal;
  }

  private static Refusal refusal(TopicCommand.Skip skip, StateReader state) {
    Refusal name = invalid(NamedRules.name("a subscriber's name", skip.subscriber()));
    if (!name.isEmpty()) {
      return name;
    }
    TopicRecord topic = TopicState.find(state, skip.topic());
    TopicSubscriber subscriber = TopicState.find(state, skip.topic(), skip.subscriber());
    String messagePrefix = "the topic \"" + skip.topic() + "\" has no ";
    if (topic == null || subscriber == null) {
      return new Refusal(
          ErrorCode.NOT_FOUND, messagePrefix + "subscriber \"" + skip.subscriber() + "\"");
    }
    if (skip.number() < 1 || skip.number() >= topic.next()) {
      return new Refusal(ErrorCode.NOT_FOUND, messagePrefix + "message " + skip.number());
    }
    long next =
        TopicState.retainedFrom(state, skip.topic(), subscriber.next()).orElse(topic.next());
    return next >= skip.number()
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.FAILED_PRECONDITION,
            "the subscriber's next message is %s, so it cannot skip %s yet"
                .formatted(next, skip.number()));
  }

  private static Refusal refusal(TopicCommand.Keep keep, StateReader state) {
    if (keep.bytes() != 0 && keep.bytes() < KEEP_BYTES_MIN) {
      return invalid("a topic's size limit must be at least " + KEEP_BYTES_MIN + " bytes");
    }
    Refusal refusal = invalid(NamedRules.time("a topic's retention time", 0, keep.nanos()));
    return refusal.isEmpty() && TopicState.find(state, keep.topic()) == null
        ? TopicRoom.capacityRefusal(keep.topic(), 0, 1, state)
        : refusal;
  }

  private static Refusal invalid(String message) {
    return new Refusal(ErrorCode.INVALID_ARGUMENT, message);
  }

  @Override
  public Companion companion() {
    return new TopicCompanion();
  }
}
