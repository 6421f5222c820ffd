package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.overload.Handshakes;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a replica's initial sync. An empty replica must find out whether the cluster has no data,
/// or has data that it has not copied yet.
///
/// A replica is *complete* once it no longer needs this sync. A replica that starts with data is
/// complete at once. An empty replica queries the members after it has joined, and pulls from those
/// that have data. It becomes complete when it has pulled from a complete member, or when no member
/// has data that it lacks.
///
/// An incomplete replica accepts writes, and pulls from other incomplete ones. It then marks its
/// data as *partial* on disk, so that a restart does not make it complete.
///
/// A replica stays inactive until it is first used, and answering the query does not activate it.
/// Members that run release 0.4 or earlier do not support the query, and are assumed to have data.
///
/// Unreachable seeds and former members may have data too. But the replica cannot wait for them
/// indefinitely, or an empty cluster could not start one node at a time. After a timeout, the
/// replica starts empty and reports the nodes that it could not query.
///
/// ```text
///   request   empty
///   reply     1 byte of flags: HAS_DATA (1), COMPLETE (2)
/// ```
final class FirstCopy {
  static final String SUBJECT = "dcore.crdt.copy";

  private static final int HAS_DATA = 1;
  private static final int COMPLETE = 2;

  /// The number of members that are queried at once. If one of them is complete and none has data,
  /// the rest of the cluster is not queried.
  private static final int SAMPLE = 3;

  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();
  private static final long QUERY_TIMEOUT_NANOS = Handshakes.TIMEOUT.toNanos();

  /// After this time a member counts as tried, but nobody is asked in its place.
  private static final long SLOW_NANOS = Duration.ofSeconds(2).toNanos();

  /// Maximum time to wait for unreachable former members. It is well within the 90 s that systemd
  /// allows for a start.
  private static final long FORMER_MEMBERS_WAIT_NANOS = Duration.ofSeconds(30).toNanos();

  /// The delay before unreachable nodes are reported. It gives nodes that start at the same time a
  /// chance to find each other.
  private static final long REPORT_NANOS = Duration.ofSeconds(5).toNanos();

  /// A member's latest reply to the query.
  ///
  /// @param sinceNanos when the member first gave this reply
  private record Reply(int flags, long sinceNanos) {
    boolean hasFlags(int mask) {
      return (flags & mask) == mask;
    }
  }

  private final Host host;
  private final Storage storage;
  private final Supplier<@Nullable Parts> activateReplica;
  private final Timers<Boolean> polls;
  private final Timers<NodeId> slow;
  private final List<Runnable> waiting = new ArrayList<>();
  private final Map<NodeId, Reply> replies = new LinkedHashMap<>();
  private final Set<NodeId> queriesInFlight = new LinkedHashSet<>();
  private final Set<NodeId> tried = new LinkedHashSet<>();

  /// Members that were already dead when this node started. The sync does not wait for them,
  /// because that would block the restart of a cluster that has never stored any data.
  private final Set<NodeId> goneBeforeStart = new LinkedHashSet<>();

  private final int replicasMin;
  private final Timers<Boolean> report;
  private Questions.SetUnreachableNodes unreachable =
      new Questions.SetUnreachableNodes(List::of, List::of);
  private Consumer<List<String>> onUnreachable = _ -> {};
  private long formerMembersDeadlineNanos = Long.MAX_VALUE;
  private int cursor;
  private boolean complete;
  private boolean partial;

  /// @param activateReplica a function that activates the local replica and returns its components,
  ///   or null if the replica is not running
  FirstCopy(
      Host host, Storage storage, int replicasMin, Supplier<@Nullable Parts> activateReplica) {
    this.host = host;
    this.storage = storage;
    this.activateReplica = activateReplica;
    this.slow = host.timers(this::onSlow);
    this.polls = host.timers(_ -> poll());
    this.replicasMin = replicasMin;
    this.report = host.timers(_ -> reportUnreachable());
    host.answer(Questions.SetUnreachableNodes.class, (request, _) -> unreachable = request);
    host.answer(Questions.AwaitEmptyStart.class, (_, answer) -> onUnreachable = answer);
  }

  void onStart(NodeId self) {
    cursor = self.hashCode();
    others().stream()
        .filter(it -> !it.state().participates())
        .forEach(it -> goneBeforeStart.add(it.id()));
  }

  /// Runs the action once the replica is complete. The first call starts the sync.
  void whenComplete(Runnable action) {
    if (complete) {
      action.run();
    } else {
      waiting.add(action);
      poll();
    }
  }

  void onLoaded(boolean hasData) {
    partial = storage.saved(Formats.PARTIAL_KEY) != null;
    if (complete || (hasData && !partial)) {
      complete();
    }
  }

  /// Called before the running replica stores data that is not a copy of the cluster's.
  void markPartial() {
    if (!complete && !partial) {
      partial = true;
      storage.put(Formats.PARTIAL_KEY, new byte[] {1});
    }
  }

  private void complete() {
    if (partial) {
      partial = false;
      storage.put(Formats.PARTIAL_KEY, null);
    }
    complete = true;
    waiting.forEach(Runnable::run);
    waiting.clear();
  }

  void onStopped() {
    polls.cancel(true);
  }

  Outcome reply(boolean hasData) {
    return new Outcome.Ok(
        new byte[] {(byte) ((hasData ? HAS_DATA : 0) | (complete ? COMPLETE : 0))});
  }

  private void poll() {
    advance();
    if (!complete) {
      polls.set(true, POLL_NANOS);
      List<NodeId> toQuery = new ArrayList<>(live(others()));
      toQuery.removeIf(queriesInFlight::contains);
      if (!tried.containsAll(toQuery)) {
        toQuery.removeAll(tried);
      }
      while (!toQuery.isEmpty() && queriesInFlight.size() < SAMPLE) {
        ask(toQuery.remove(next(toQuery.size())));
      }
    }
  }

  private void ask(NodeId member) {
    queriesInFlight.add(member);
    slow.set(member, SLOW_NANOS);
    host.call(
        member, SUBJECT, new byte[0], QUERY_TIMEOUT_NANOS, outcome -> onOutcome(member, outcome));
  }

  private void onSlow(NodeId member) {
    tried.add(member);
    advance();
  }

  private void onOutcome(NodeId member, Outcome outcome) {
    queriesInFlight.remove(member);
    slow.cancel(member);
    tried.add(member);
    if (outcome instanceof Outcome.Ok(byte[] body) && body.length > 0) {
      onReply(member, body[0]);
    } else if (outcome instanceof Outcome.Rejected rejection
        && rejection.code() == ErrorCode.UNSUPPORTED) {
      onReply(member, HAS_DATA | COMPLETE);
    }
    advance();
  }

  private void onReply(NodeId member, int flags) {
    replies.merge(
        member, new Reply(flags, host.nowNanos()), (old, now) -> old.flags == flags ? old : now);
  }

  /// Completes the copy if the replies allow it, and otherwise pulls from a member that has data.
  private void advance() {
    // The first member is this node, which must have finished joining.
    if (complete || host.members().getFirst().phase().compareTo(Phase.UP) < 0) {
      return;
    }
    List<Member> others = others();
    List<Member> sources = new ArrayList<>();
    for (Member member : others) {
      Reply reply = replies.get(member.id());
      if (reply != null && reply.hasFlags(HAS_DATA)) {
        Parts parts = activateReplica.get();
        if (parts != null && replies.values().stream().noneMatch(it -> it.hasFlags(COMPLETE))) {
          markPartial();
        }
        if (parts == null || !parts.isCaughtUpWith(member, reply.sinceNanos)) {
          sources.add(member);
        } else if (reply.hasFlags(COMPLETE) && parts.hasData()) {
          complete();
          return;
        }
      }
    }
    List<NodeId> live = live(sources);
    Parts parts = live.isEmpty() ? null : activateReplica.get();
    if (parts != null) {
      parts.pullSoon(live.get(next(live.size())));
    } else if (sources.isEmpty() && hasEnoughReplies(others) && !awaitsFormerMembers(others)) {
      if (replies.values().stream().noneMatch(reply -> reply.hasFlags(HAS_DATA))
          && !unreachableNodes().isEmpty()) {
        report.set(true, REPORT_NANOS);
      }
      complete();
    }
  }

  private boolean awaitsFormerMembers(List<Member> others) {
    formerMembersDeadlineNanos =
        Math.min(formerMembersDeadlineNanos, host.nowNanos() + FORMER_MEMBERS_WAIT_NANOS);
    return host.nowNanos() < formerMembersDeadlineNanos
        && 1 + live(others).size() < replicasMin
        && replies.values().stream().noneMatch(reply -> reply.hasFlags(COMPLETE))
        && !unreachable.formerMembers().get().isEmpty();
  }

  /// Describes the former members and seeds that could not be queried.
  private List<String> unreachableNodes() {
    List<String> unreachableNodes = new ArrayList<>(unreachable.formerMembers().get());
    unreachableNodes.addAll(unreachable.seeds().get());
    return unreachableNodes;
  }

  boolean hasReachedSeeds() {
    return unreachable.seeds().get().isEmpty();
  }

  private void reportUnreachable() {
    List<String> unreachableNodes = unreachableNodes();
    if (!unreachableNodes.isEmpty()) {
      onUnreachable.accept(unreachableNodes);
    }
  }

  /// Returns whether enough members have replied. A dead member may have the only copy of the data,
  /// so the sync waits for its reply too, unless a complete member confirms that there is no data.
  private boolean hasEnoughReplies(List<Member> others) {
    List<NodeId> live = live(others);
    if (replies.values().stream().anyMatch(reply -> reply.hasFlags(COMPLETE))) {
      return replies.size() >= SAMPLE || tried.containsAll(live);
    }
    return others.stream()
        .map(Member::id)
        .allMatch(
            id -> replies.containsKey(id) || (goneBeforeStart.contains(id) && !live.contains(id)));
  }

  /// Returns the index of the next candidate in round-robin order. Each node starts at a different
  /// offset.
  private int next(int candidates) {
    return Math.floorMod(cursor++, candidates);
  }

  private List<Member> others() {
    return host.members().stream().skip(1).filter(it -> it.state() != MemberState.LEFT).toList();
  }

  private static List<NodeId> live(List<Member> members) {
    return members.stream().filter(it -> it.state().participates()).map(Member::id).toList();
  }
}
