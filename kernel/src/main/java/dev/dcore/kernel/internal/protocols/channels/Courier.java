package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DeadLetter;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.KvOp;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The service behind reliable messages. It delivers each message at least once, in order per
/// sender, receiver and channel. The values that a handler writes are saved atomically with the
/// record that the message was handled, so those writes happen exactly once.
///
/// `Outbox` is the sending side and `Inbox` the receiving side. The nested [Question] records are
/// the requests that other threads submit to the node's event loop.
public final class Courier implements Service {
  /// The largest message body. With its metadata, it fits in one write of [DurableKeys].
  public static final int BODY_BYTES_MAX = 512 << 10;

  static final String SUBJECT = "delivery";

  /// Receives a node's incoming messages. It is called on the event loop, and must not block.
  @FunctionalInterface
  public interface Application {
    /// Handles a batch of messages, and reports progress with [Handled]. Nothing more arrives from
    /// that sender on that channel until the batch has ended.
    void receive(Arrival arrival);
  }

  /// A batch of messages from one sender on one channel.
  ///
  /// @param ticket the id of the batch, which the application passes back in [Handled]
  /// @param items the messages, in order
  /// @param failures how many times handlers have failed on the first message
  public record Arrival(long ticket, Member from, String channel, List<Item> items, int failures) {}

  /// Saves the application's progress on an [Arrival]. The answer is an empty string once the
  /// progress is durable. If saving fails, the answer is an error message, and the batch has ended.
  /// Edits are refused if they would exceed the limit on stored values.
  ///
  /// @param through the sequence number of the last handled message, or 0 if none was handled
  /// @param edits the values that the handlers wrote
  /// @param ended whether the application is done with the batch. Any unhandled messages are then
  ///   redelivered
  /// @param failed the sequence number of the message whose handler failed, or 0 if none failed
  /// @param reason why the remaining messages were not handled, or an empty string
  public record Handled(
      long ticket, long through, List<Edit> edits, boolean ended, long failed, String reason)
      implements Question<String> {}

  /// Reads the values that a channel's handlers have written.
  public record Read(String channel, KeyRange range, int limit) implements Question<List<Entry>> {
    /// Reads a single key.
    public static Read ofKey(String channel, byte[] key) {
      return new Read(channel, KvOp.only(key), 1);
    }
  }

  /// Sends messages to one member. The request is answered once the messages are durable on the
  /// sender.
  ///
  /// @param to the name or id of a current or future member
  /// @param timeoutNanos how long until unhandled messages become dead letters
  /// @param messages supplies the messages, without sequence numbers, and is called on the event
  ///   loop. Each body must be at most [#BODY_BYTES_MAX] bytes long
  public record Send(String channel, String to, long timeoutNanos, Supplier<List<Item>> messages)
      implements Question<Sent> {}

  /// The result of a [Send].
  ///
  /// @param number the first message's sequence number, or 0 if the messages were refused
  public record Sent(long number, Refusal refusal) {
    Sent(ErrorCode code, String reason) {
      this(0, new Refusal(code, reason));
    }
  }

  /// Waits until a message has been handled or has become a dead letter. For a dead letter, the
  /// answer says why delivery failed. The answer is an empty string if the message was handled, or
  /// if its dead letter has been removed.
  public record Await(long number) implements Question<String> {}

  /// Asks for a one-sentence description of a message's status. The answer is empty for an unknown
  /// number.
  public record Explain(long number) implements Question<String> {}

  /// Lists the dead letters whose numbers are above `after`.
  public record ListDead(long after, int limit) implements Question<List<DeadLetter>> {}

  /// Retries a dead letter if `again` is set, and otherwise deletes it. The answer is the message's
  /// sequence number, which is a new one after a retry. It is 0 if there is no such dead letter.
  public record Revive(long number, boolean again) implements Question<Long> {}

  /// Asks how much space the pending messages and the channels' values take.
  public record Measure() implements Question<List<Occupancy>> {}

  private final Host host;
  private final DurableKeys keys;

  /// The callers whose messages are not durable yet.
  private final Set<Consumer<Sent>> senders = new LinkedHashSet<>();

  /// Why the storage cannot write for now; null if it can.
  private @Nullable String pauseReason;

  private final Outbox outbox;
  private final Inbox inbox;
  private boolean loaded;

  /// Creates the service, and registers its request handlers with the host.
  ///
  /// @param bytesMax the maximum total size of pending outgoing messages. The same limit applies
  ///   separately to the values that handlers have written
  public Courier(Host host, Application application, long bytesMax) {
    this.host = host;
    this.keys = host.keys("messages");
    this.outbox = new Outbox(host, keys, bytesMax);
    this.inbox = new Inbox(host, keys, application, bytesMax);
    host.answer(
        Measure.class,
        (_, answer) -> answer.accept(List.of(outbox.occupancy(), inbox.occupancy())));
    host.serve(SUBJECT, this::onShipment);
    keys.onPause(this::onPause);
    host.answer(Send.class, this::onSend);
    host.answer(
        Await.class,
        (awaited, answer) -> whenOpen(() -> outbox.await(awaited.number(), answer), answer));
    host.answer(
        Explain.class,
        (explain, answer) ->
            whenOpen(() -> answer.accept(outbox.explain(explain.number())), answer));
    host.answer(
        ListDead.class,
        (list, answer) ->
            whenOpen(
                () -> answer.accept(outbox.dead(list.after(), list.limit())),
                _ -> answer.accept(List.of())));
    host.answer(
        Revive.class,
        (revive, answer) ->
            whenOpen(
                () -> outbox.revive(revive.number(), revive.again(), answer),
                _ -> answer.accept(0L)));
    host.answer(Read.class, this::read);
    host.answer(Handled.class, this::handled);
    host.answer(Fate.Notice.class, (notice, _) -> onWrittenOff(notice));
  }

  @Override
  public void start(NodeIdentity self) {
    outbox.start(self);
    // If an earlier run created the storage, load it now so that pending messages are sent.
    if (keys.kept()) {
      whenOpen(() -> {}, _ -> {});
    }
  }

  @Override
  public void onMember(MemberEvent event) {
    switch (event.kind()) {
      case JOINED, REVIVED, RESTARTED, REFUTED -> {
        if (loaded) {
          outbox.onReachable(event.member());
        }
      }
      case SUSPECTED, UPDATED, DIED, LEFT, REAPED, REPLACED -> {}
    }
  }

  private void onSend(Send send, Consumer<Sent> answer) {
    if (pauseReason != null) {
      answer.accept(new Sent(ErrorCode.FAILED_PRECONDITION, pauseReason));
      return;
    }
    senders.add(answer);
    Consumer<Sent> once =
        sent -> {
          if (senders.remove(answer)) {
            answer.accept(sent);
          }
        };
    whenOpen(
        () -> outbox.send(send, once),
        reason -> once.accept(new Sent(ErrorCode.UNAVAILABLE, reason)));
  }

  /// A full disk may delay a write for hours, so callers do not wait for it.
  private void onPause(Optional<String> reason) {
    pauseReason = reason.orElse(null);
    if (reason.isPresent()) {
      Sent unknown =
          new Sent(ErrorCode.INDETERMINATE, reason.get() + "; the message may be sent later");
      List<Consumer<Sent>> waiting = List.copyOf(senders);
      senders.clear();
      waiting.forEach(each -> each.accept(unknown));
    }
  }

  /// What prevents duplicates is kept for as long as the write-off is remembered, because the
  /// member may yet return.
  private void onWrittenOff(Fate.Notice notice) {
    if (!loaded && !keys.kept()) {
      return;
    }
    whenOpen(
        () -> {
          if (notice.forgotten()) {
            inbox.forget(notice.id());
            outbox.forget(notice.aliases());
          } else {
            outbox.onWrittenOff(notice.aliases());
          }
        },
        _ -> {});
  }

  /// Executes a [Read] directly, for an application that runs on the node's event loop.
  public void read(Read read, Consumer<List<Entry>> answer) {
    whenOpen(() -> answer.accept(inbox.written(read)), _ -> answer.accept(List.of()));
  }

  /// Executes a [Handled] request directly, for an application that runs on the node's event loop.
  public void handled(Handled handled, Consumer<String> saved) {
    inbox.handled(handled, saved);
  }

  /// Runs `action` once the storage is open and loaded, or passes the failure to `onFailure`.
  private void whenOpen(Runnable action, Consumer<String> onFailure) {
    if (loaded) {
      action.run();
      return;
    }
    keys.open(
        failure -> {
          if (!failure.isEmpty()) {
            onFailure.accept(failure);
            return;
          }
          if (!loaded) {
            loaded = true;
            inbox.load();
            outbox.load();
          }
          action.run();
        });
  }

  /// Handles a batch of messages from another node's outbox.
  private void onShipment(NodeId from, byte[] body, Consumer<Outcome> answer) {
    Member sender = host.member(from);
    Shipment shipment;
    List<Item> items;
    try {
      shipment = Shipment.CODEC.decode(body);
      items = StoredBatch.CODEC.decode(shipment.messages()).items();
    } catch (MalformedFrame e) {
      answer.accept(
          new Outcome.Rejected(
              ErrorCode.INVALID_ARGUMENT, "the messages cannot be read: " + e.reason()));
      return;
    }
    if (sender == null) {
      answer.accept(
          new Outcome.Rejected(ErrorCode.UNAVAILABLE, "the sender is not a known member"));
      return;
    }
    if (pauseReason != null) {
      answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, pauseReason));
      return;
    }
    whenOpen(
        () -> inbox.receive(sender, shipment, items, answer),
        failure -> answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, failure)));
  }
}
