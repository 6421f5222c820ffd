package dev.dcore.kernel.internal.replica.upstream;

import static dev.dcore.kernel.internal.replica.upstream.LinkMessages.KEEP_ALIVE_NANOS;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The replica's end of the [Link]s of all members that use it. The replica serves their reads and
/// watches, and a [CallRelay] passes the other calls to the leader. Confined to the node's loop.
///
/// Requests and answers are queued, and handled together in a *round*.
///
/// Invariant: a round runs only on a replica that serves its store. Otherwise it ends all links.
public final class Downstreams {
  public static final String SUBJECT = "dcore-upstream";

  /// Travels on Raft's stream. It needs no handler, because a refusal uses the return stream too.
  public static final String KEEP_ALIVE = "dcore-keep-alive";

  /// The interval of the rounds that visit every link. It bounds how late members hear of a leader.
  private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

  /// A link's requests wait while this much of its answers is queued.
  private static final long LINK_BYTES_MAX = 4L << 20;

  /// The limit of one link's queued requests, and of all links' queued answers to large reads.
  private static final long QUEUED_BYTES_MAX = 32L << 20;

  /// The batches in flight share this much memory, but none is limited below [#SMALL_BYTES].
  private static final int FLIGHT_BYTES = 16 << 20;

  private static final int SMALL_BYTES = 16 << 10;

  /// The handshakes of fewer members delay no election.
  private static final int CROWD = 4;

  private static final Refusal ENDED = new Refusal(ErrorCode.UNAVAILABLE, "the link has ended");

  private static final Refusal NO_LEADER =
      new Refusal(ErrorCode.UNAVAILABLE, "its replica does not reach a leader");

  /// A query for a state machine that does not exist. Like any linearizable read, it is rejected
  /// only after the leader has confirmed the read index.
  private static final ClientCall EMPTY_READ =
      new ClientCall.Query(NamedMachines.request(".none", new byte[0]), true);

  private enum Timer {
    ROUND,
    TICK
  }

  private final Host host;
  private final BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica;
  private final Supplier<@Nullable StoreEra> servedEra;
  private final CallRelay relay;
  private final long silenceNanosMax;
  private final Timers<Timer> timers;
  private final Map<NodeId, Downstream> links = new TreeMap<>();

  /// The members whose links have work for the next round.
  private final Set<NodeId> due = new LinkedHashSet<>();

  private long keepAliveNanos = Long.MIN_VALUE;

  /// @param replica sends a request to this node's replica, which reports its status at once
  /// @param servedEra returns the era of the replica's state, or null if that cannot be read now
  public Downstreams(
      Host host,
      BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica,
      Supplier<@Nullable StoreEra> servedEra,
      CallRelay relay,
      long electionNanos) {
    this.host = host;
    this.replica = replica;
    this.servedEra = servedEra;
    this.relay = relay;
    this.silenceNanosMax =
        2 * (LinkMessages.HEARTBEAT_NANOS + LinkMessages.timeoutNanos(electionNanos));
    this.timers = host.timers(this::runRound);
  }

  /// Serves a request to [#SUBJECT].
  public void serve(NodeId from, byte[] body, Consumer<Outcome> answer) {
    try {
      LinkMessages.Request request = LinkMessages.REQUESTS.decode(body);
      Downstream link = links.get(from);
      if (request instanceof LinkMessages.Open) {
        answer.accept(onOpen(from, request.link()));
      } else if (request instanceof LinkMessages.Confirm) {
        onConfirm(answer);
      } else if (link == null || link.number != request.link()) {
        answer.accept(Outcome.failed(ENDED));
      } else if (request instanceof LinkMessages.Send send) {
        answer.accept(link.onSend(send));
      } else {
        link.onReceive(answer);
      }
    } catch (MalformedFrame e) {
      answer.accept(Outcome.failed(Link.unreadable(e)));
    }
  }

  private Outcome onOpen(NodeId member, long number) {
    StoreEra era = servedEra.get();
    if (era == null) {
      return Outcome.failed(obstacle());
    }
    if (links.isEmpty()) {
      timers.set(Timer.TICK, TICK_NANOS);
    }
    end(member, ENDED);
    LinkMessages.Welcome welcome = new LinkMessages.Welcome(era, status());
    links.put(member, new Downstream(member, number, welcome));
    return new Outcome.Ok(LinkMessages.WELCOME.encode(welcome));
  }

  private void onConfirm(Consumer<Outcome> answer) {
    if (servedEra.get() == null) {
      answer.accept(Outcome.failed(obstacle()));
      return;
    }
    replica.accept(
        new GroupRequest.Call(EMPTY_READ),
        result -> {
          ClientReply reply = ((GroupAnswer.Replied) result).reply();
          boolean served =
              reply instanceof ClientReply.Answered
                  || (reply instanceof ClientReply.Rejected
                      && reply.refusal().code() != ErrorCode.UNAVAILABLE);
          answer.accept(served ? new Outcome.Ok(new byte[0]) : Outcome.failed(NO_LEADER));
        });
  }

  private GroupAnswer ask(GroupRequest request) {
    List<GroupAnswer> answers = new ArrayList<>(1);
    replica.accept(request, answers::add);
    return answers.getFirst();
  }

  private ReplicaStatus status() {
    return ReplicaStatus.of(
        (GroupAnswer.Status) ask(new GroupRequest.AskStatus()),
        (GroupAnswer.Usage) ask(new GroupRequest.AskUsage()));
  }

  private Refusal obstacle() {
    // A replica that waits to follow a restore has stopped without a failure.
    String stopped = ((GroupAnswer.Status) ask(new GroupRequest.AskStatus())).stopped();
    String waits = stopped.isEmpty() ? "its replica does not have the store's data yet" : stopped;
    return ((GroupAnswer.Failure) ask(new GroupRequest.AskFailure()))
        .why()
        .or(new Refusal(ErrorCode.UNAVAILABLE, waits));
  }

  private void runRound(Timer timer) {
    StoreEra era = servedEra.get();
    if (era == null) {
      Refusal why = obstacle();
      List.copyOf(links.keySet()).forEach(member -> end(member, why));
      return;
    }
    ReplicaStatus status = status();
    relay.update(host.nowNanos(), status.leader());
    if (timer == Timer.TICK && !links.isEmpty()) {
      timers.set(Timer.TICK, TICK_NANOS);
      keepVotersConnected(status);
    }
    for (NodeId member : List.copyOf(timer == Timer.TICK ? links.keySet() : due)) {
      Downstream link = Invariant.present(links.get(member), "an ended link is never due");
      if (link.group != era.group() || host.nowNanos() - link.heardNanos > silenceNanosMax) {
        end(member, ENDED);
      } else {
        link.takeTurn(status);
        due.remove(member);
      }
    }
  }

  /// When the leader fails, its members connect to the followers. Votes must not wait behind their
  /// handshakes, so the followers keep their streams to each other from going idle.
  private void keepVotersConnected(ReplicaStatus status) {
    if (links.size() >= CROWD && host.nowNanos() >= keepAliveNanos) {
      keepAliveNanos = host.nowNanos() + KEEP_ALIVE_NANOS;
      NodeId self = host.members().getFirst().id();
      var voters = status.voters().all();
      if (!voters.contains(self)) {
        return;
      }
      for (NodeId voter : voters) {
        if (!voter.equals(self)) {
          host.call(voter, KEEP_ALIVE, new byte[0], KEEP_ALIVE_NANOS, _ -> {});
        }
      }
    }
  }

  private void end(NodeId member, Refusal why) {
    Downstream link = links.remove(member);
    due.remove(member);
    if (link != null) {
      link.ended = true;
      link.watches.values().forEach(this::endWatch);
      link.answerReceiver(Outcome.failed(why));
    }
  }

  private void endWatch(long watch) {
    replica.accept(new GroupRequest.EndWatch(watch), _ -> {});
  }

  /// Adapts a reply to a client that can only try this replica again.
  private ClientReply forMember(ClientReply reply) {
    if (reply instanceof ClientReply.NotLeader) {
      return new ClientReply.NotLeader(reply.refusal().code(), reply.reason(), NodeId.NONE);
    }
    if (reply instanceof ClientReply.Stopped stopped && !stopped.everywhere()) {
      return CallRelay.retry(reply.reason());
    }
    boolean overflows =
        reply instanceof ClientReply.Answered read
            && read.result().length > SMALL_BYTES
            && links.values().stream().mapToLong(each -> each.answers.bytes()).sum()
                > QUEUED_BYTES_MAX;
    return overflows ? CallRelay.retry("too many large reads are in progress") : reply;
  }

  /// One member's link.
  private final class Downstream {
    final NodeId member;
    final long number;
    final long group;
    final ItemQueue requests = new ItemQueue();
    final ItemQueue answers = new ItemQueue();

    /// The replica's id for each of the member's watches.
    final Map<Long, Long> watches = new TreeMap<>();

    /// The member's request for the next batch.
    @Nullable Consumer<Outcome> receiver;

    long positionMin;
    long servedRequests;
    ReplicaStatus reported;
    long reportedNanos = host.nowNanos();
    long heardNanos = host.nowNanos();
    boolean ended;

    Downstream(NodeId member, long number, LinkMessages.Welcome welcome) {
      this.member = member;
      this.number = number;
      this.group = welcome.store().group();
      this.reported = welcome.status();
    }

    Outcome onSend(LinkMessages.Send send) {
      if (requests.bytes() > QUEUED_BYTES_MAX) {
        return new Outcome.Rejected(ErrorCode.OVERLOADED, "too many requests are waiting");
      }
      positionMin = send.position();
      send.items().forEach(requests::add);
      requestTurn();
      return new Outcome.Ok(new byte[0]);
    }

    void onReceive(Consumer<Outcome> answer) {
      receiver = answer;
      heardNanos = host.nowNanos();
      if (!answers.isEmpty() || !requests.isEmpty()) {
        requestTurn();
      }
    }

    void requestTurn() {
      if (!ended && due.add(member)) {
        timers.set(Timer.ROUND, 0);
      }
    }

    void takeTurn(ReplicaStatus status) {
      while (!requests.isEmpty()
          && answers.bytes() < LINK_BYTES_MAX
          && status.position() >= positionMin) {
        servedRequests++;
        onRequest(requests.take(), status);
      }
      if (!status.hasSameRoles(reported)
          || host.nowNanos() - reportedNanos >= LinkMessages.HEARTBEAT_NANOS) {
        reported = status;
        reportedNanos = host.nowNanos();
        answers.add(
            new Item(Item.Kind.STATUS, 0, servedRequests, ReplicaStatus.CODEC.encode(status)));
      }
      if (receiver != null && !answers.isEmpty()) {
        int bytes =
            Math.clamp(FLIGHT_BYTES / links.size(), SMALL_BYTES, LinkMessages.BATCH_BYTES_MAX);
        var batch = new LinkMessages.Batch(status.position(), answers.takeBatch(bytes));
        answerReceiver(new Outcome.Ok(LinkMessages.BATCH.encode(batch)));
      }
    }

    void answerReceiver(Outcome outcome) {
      if (receiver != null) {
        receiver.accept(outcome);
        receiver = null;
      }
    }

    void onRequest(Item item, ReplicaStatus status) {
      long id = item.id();
      long watch = watches.getOrDefault(id, 0L);
      switch (item.kind()) {
        case CALL -> onCall(item, status);
        case WATCH, AMEND ->
            replica.accept(
                new GroupRequest.Watch(item.bytes()), answer -> onWatchAnswer(id, answer));
        case TAKE ->
            replica.accept(
                new GroupRequest.TakeNoticesUpTo(
                    watch, item.number() > 0 ? item.number() : Long.MAX_VALUE),
                answer -> onWatchAnswer(id, answer));
        case END -> {
          watches.remove(id);
          endWatch(watch);
        }
        case NOTICE, REFUSED, STATUS, UNKNOWN -> {}
      }
    }

    void onCall(Item item, ReplicaStatus status) {
      long id = item.id();
      Consumer<ClientReply> onReply =
          reply ->
              answer(
                  new Item(
                      Item.Kind.CALL,
                      id,
                      LinkMessages.CALLS.encode(new ClientMessage.Reply(0, forMember(reply)))));
      ClientCall call = callIn(item);
      if (!status.hasLeader() || CallRelay.unguarded(call) instanceof ClientCall.Query) {
        replica.accept(
            new GroupRequest.Call(call),
            answer -> onReply.accept(((GroupAnswer.Replied) answer).reply()));
      } else {
        relay.relay(host.nowNanos(), call, item.size(), onReply);
      }
    }

    static ClientCall callIn(Item item) {
      try {
        return LinkMessages.CALLS.decode(item.bytes()) instanceof ClientMessage.Call call
            ? call.what()
            : new ClientCall.Unknown();
      } catch (MalformedFrame _) {
        return new ClientCall.Unknown();
      }
    }

    /// If the replica stops, its refusals never reach the member: the next round ends the link.
    void onWatchAnswer(long id, GroupAnswer answer) {
      if (answer instanceof GroupAnswer.Watching(long watch, long position)) {
        watches.put(id, watch);
        answer(new Item(Item.Kind.WATCH, id, position, Bytes.ofLong(watch)));
      } else if (answer instanceof GroupAnswer.Noticed(List<byte[]> notices)) {
        notices.forEach(each -> answer(new Item(Item.Kind.NOTICE, id, each)));
        answer(Item.take(id, 0));
      } else if (answer instanceof GroupAnswer.NoticeTooLarge(long bytes)) {
        answer(Item.take(id, bytes));
      } else if (answer instanceof GroupAnswer.Replied(ClientReply refused)) {
        answer(Item.refused(id, refused.refusal()));
      }
    }

    void answer(Item item) {
      answers.add(item);
      requestTurn();
    }
  }
}
