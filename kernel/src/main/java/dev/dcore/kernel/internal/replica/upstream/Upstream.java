package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.transport.Address;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes the place of the replica on a member that has none. It passes calls and watches over a
/// [Link] to another member's replica, and moves to the next if that one fails, falls behind, or
/// does not reach a leader. Confined to the node's loop.
///
/// Invariant: a call is sent once. If its link ends first, it is answered as indeterminate, and the
/// member's client retries it in its session.
public final class Upstream {
  /// Asks which member's replica this member uses now.
  public record Ask() implements Question<Optional<Member>> {}

  private static final long NEVER = Long.MAX_VALUE;

  private record Call(Consumer<GroupAnswer> answer, boolean needsLeader) {}

  private final Host host;
  private final Address address;
  private final long timeoutNanos;
  private final ReplicaSearch search;
  private final StallCheck stalls;
  private final ResumedWatches watches;
  private final Map<Long, Call> calls = new LinkedHashMap<>();

  private @Nullable Link link;

  /// The latest report of the current or the last upstream.
  private @Nullable ReplicaStatus status;

  /// The number of the Raft group that the positions below belong to.
  private long group;

  /// The newest state that earlier links have shown.
  private long seenPosition;

  /// The highest position that is known to be committed.
  private long committed;

  /// The value of [#committed] at the last heartbeat. A replica that has not reached it is lagging.
  private long duePosition;

  /// When the upstream counts as cut off from the leader, unless a call gets through first. It may
  /// still hear a leader that does not hear it.
  private long cutOffNanos = NEVER;

  private long lastCall;

  public Upstream(Host host, Address address, long electionNanos) {
    this.host = host;
    this.address = address;
    this.timeoutNanos = LinkMessages.timeoutNanos(electionNanos);
    this.search = new ReplicaSearch(host, timeoutNanos, this::onFound);
    this.stalls = new StallCheck(host, search, timeoutNanos);
    this.watches = new ResumedWatches(host, this::obstacle);
    host.answer(
        Ask.class, (_, answer) -> answer.accept(Optional.ofNullable(link).map(it -> it.replica)));
  }

  public void start() {
    search.start();
  }

  /// Returns why there is no upstream, or [Refusal#NONE] if there is one.
  public Refusal obstacle() {
    return link != null
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.UNAVAILABLE, "this member has no replica, and " + search.obstacle());
  }

  /// Serves a request, and calls `answer` once. The status is answered at once, from the last
  /// report.
  public void request(GroupRequest request, Consumer<GroupAnswer> answer) {
    if (request instanceof GroupRequest.Call(ClientCall call)) {
      onCall(call, answer);
    } else if (request instanceof GroupRequest.Watch(byte[] question)) {
      watches.onWatch(question, answer);
    } else if (request instanceof GroupRequest.TakeNotices(long watch)) {
      watches.onPoll(watch, Long.MAX_VALUE, answer);
    } else if (request instanceof GroupRequest.TakeNoticesUpTo(long watch, long bytesMax)) {
      watches.onPoll(watch, bytesMax, answer);
    } else if (request instanceof GroupRequest.EndWatch(long watch)) {
      watches.onEnd(watch);
      answer.accept(new GroupAnswer.Done());
    } else if (link == null || status == null) {
      answer.accept(GroupAnswer.rejected(ErrorCode.UNAVAILABLE, obstacle().sentence()));
    } else if (!status.hasLeader() && !search.stoppedMajority().isEmpty()) {
      answer.accept(
          GroupAnswer.rejected(ErrorCode.UNAVAILABLE, search.stoppedMajority().sentence()));
    } else if (request instanceof GroupRequest.AskStatus) {
      answer.accept(status.ofMember());
    } else if (request instanceof GroupRequest.AskUsage) {
      answer.accept(new GroupAnswer.Usage(status.heldBytes(), status.heldBytesMax()));
    } else {
      answer.accept(
          GroupAnswer.rejected(
              ErrorCode.FAILED_PRECONDITION,
              "this member has no replica of the store: ask one that has, such as "
                  + link.replica.name()));
    }
  }

  private void onCall(ClientCall call, Consumer<GroupAnswer> answer) {
    boolean needsLeader =
        !(CallRelay.unguarded(call) instanceof ClientCall.Query query) || query.linearizable();
    if (needsLeader && link != null) {
      stalls.onWaiting();
      search.keepStandby();
    }
    if (link == null || status == null || (needsLeader && !status.hasLeader())) {
      // The client's retries stay on this node until the upstream reports a leader.
      Refusal stopped = search.stoppedMajority();
      answer.accept(
          new GroupAnswer.Replied(
              stopped.isEmpty()
                  ? CallRelay.retry("no leader is known")
                  : new ClientReply.Stopped(stopped.code(), stopped.sentence(), false)));
      return;
    }
    byte[] bytes = LinkMessages.CALLS.encode(new ClientMessage.Call(0, address, call));
    if (bytes.length > ClientMessage.BYTES_MAX) {
      answer.accept(new GroupAnswer.Replied(CallRelay.tooLarge(bytes.length)));
    } else {
      if (host.nowNanos() >= cutOffNanos) {
        search.use(link.replica.id(), false);
      } else if (needsLeader) {
        cutOffNanos = Math.min(cutOffNanos, host.nowNanos() + timeoutNanos);
      }
      calls.put(++lastCall, new Call(answer, needsLeader));
      long _ = link.send(new Item(Item.Kind.CALL, lastCall, bytes));
    }
  }

  private boolean isHealthy(ReplicaStatus replica) {
    return replica.hasLeader() && replica.position() >= duePosition;
  }

  private void onFound(Member replica, long number, LinkMessages.Welcome welcome) {
    boolean restored = welcome.store().group() != group;
    if (link != null && !restored && !isHealthy(welcome.status())) {
      return;
    }
    detach();
    if (restored) {
      if (welcome.status().position() < seenPosition) {
        watches.failAll(
            new Refusal(ErrorCode.COMPACTED, "the store was restored at an earlier revision"));
      }
      group = welcome.store().group();
      seenPosition = 0;
      committed = 0;
      duePosition = 0;
    }
    Link opened = new Link(host, replica, number, seenPosition, timeoutNanos, new Answers());
    link = opened;
    onStatus(welcome.status());
    watches.attach(opened);
    opened.receive();
  }

  private void detach() {
    if (link != null) {
      seenPosition = link.close();
      link = null;
      watches.detach();
      cutOffNanos = NEVER;
      stalls.reset(false);
      List<Call> lost = List.copyOf(calls.values());
      calls.clear();
      lost.forEach(each -> each.answer.accept(new GroupAnswer.Replied(CallRelay.LOST)));
    }
  }

  private void onStatus(ReplicaStatus reported) {
    if (status != null && !status.hasSameRoles(reported)) {
      cutOffNanos = NEVER;
      if (reported.hasLeader()) {
        stalls.reset(awaitsLeader());
      }
    }
    status = reported;
    NodeId replica = Invariant.present(link, "a status needs a link").replica.id();
    stalls.onUpstream(replica);
    search.onStatus(reported);
    boolean healthy = isHealthy(reported) && host.nowNanos() < cutOffNanos;
    search.use(replica, healthy);
    committed = Math.max(committed, Math.max(seenPosition, reported.commit()));
    duePosition = committed;
  }

  private void onReply(long id, ClientReply reply) {
    if (reply instanceof ClientReply.Written(Applied applied)) {
      committed = Math.max(committed, applied.position());
    } else if (reply instanceof ClientReply.Answered answered) {
      committed = Math.max(committed, answered.position());
    }
    Call call = calls.remove(id);
    if (call != null) {
      if (call.needsLeader && isFromLeader(reply)) {
        cutOffNanos = NEVER;
        stalls.reset(awaitsLeader());
      }
      call.answer.accept(new GroupAnswer.Replied(reply));
    }
  }

  private boolean awaitsLeader() {
    return !calls.isEmpty() && calls.values().stream().anyMatch(Call::needsLeader);
  }

  private static boolean isFromLeader(ClientReply reply) {
    return reply instanceof ClientReply.NotLeader
        ? reply.refusal().code() == ErrorCode.UNAVAILABLE
        : !(reply instanceof ClientReply.Indeterminate);
  }

  private final class Answers implements Link.Listener {
    @Override
    public void onItem(Item item) throws MalformedFrame {
      switch (item.kind()) {
        case CALL -> {
          if (LinkMessages.CALLS.decode(item.bytes()) instanceof ClientMessage.Reply reply) {
            onReply(item.id(), reply.reply());
          }
        }
        case STATUS -> {
          ReplicaStatus reported = ReplicaStatus.CODEC.decode(item.bytes());
          watches.onQuiet(item.number(), reported.position());
          onStatus(reported);
        }
        case WATCH, NOTICE, TAKE, REFUSED -> watches.onAnswer(item);
        case AMEND, END, UNKNOWN -> {}
      }
    }

    @Override
    public void onBroken(Refusal why) {
      search.onLost(why);
      detach();
    }
  }
}
