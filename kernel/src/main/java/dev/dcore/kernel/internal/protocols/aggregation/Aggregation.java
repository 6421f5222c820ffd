package dev.dcore.kernel.internal.protocols.aggregation;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Aggregates the named values that members publish, and gives every member the cluster's totals.
///
/// The members' random ids are the leaves of a binary trie. Each member divides all other members
/// into *branches*: the branch at *level* `i` holds the ids that first differ from its own id in
/// bit `i`. With n members, about log2(n) branches are not empty.
///
/// ```text
///                    *                 the member 010 adds up
///             0 /         \ 1
///             *            [1..]       branch 0
///         0 /   \ 1
///       [00.]     *                    branch 1
///             0 /   \ 1
///            010    [011]              its own values, and branch 2
/// ```
///
/// In every round, a member asks one member of each branch, the *contact*, for that branch's totals
/// (a [Table]). The contact in branch `i` can answer from memory, because that branch consists of
/// the contact itself and the contact's own branches deeper than `i`. The trie comes from Willow
/// (van Renesse and Bozdog, IPTPS 2004). Here it needs no maintenance protocol and no elected
/// representatives, because every member already has the full member list.
///
/// - **Nothing is counted twice.** Ids alone define the branches, so they are disjoint even while
///   member lists differ. An answer replaces the previous one, so retries are harmless.
/// - **Errors are temporary.** An answer depends only on deeper branches, so a wrong value cannot
///   be passed around in a cycle.
/// - **A change reaches all members in one round** if wall clocks agree, because members ask deeper
///   branches first. Clock skew only slows this down, to at most one round per level.
/// - **All members get identical results**, including rounding, because all of them add the values
///   in the order of the trie.
/// - **An idle cluster sends nothing.** A member that knows of no published value stops running
///   rounds (it *sleeps*). A member that publishes wakes its contacts with its requests, and their
///   requests wake the rest.
public final class Aggregation implements Service {
  /// The time between two rounds.
  public static final Duration ROUND = Duration.ofSeconds(1);

  /// The number of rounds that a member stays awake after the last published value has disappeared.
  /// A request carries the caller's remaining rounds, and keeps the contact awake for that long.
  /// The count may drop at each hop, so it must exceed the depth of the trie.
  static final int AWAKE_ROUNDS = 32;

  /// Number of rounds for which a [Load] wakes an idle member: long enough for the member's
  /// requests to time out.
  private static final int LOAD_ROUNDS = 4;

  /// The delay between querying one level and the next level up. It allows for one round trip
  /// within a region.
  private static final long SLOT_MILLIS = 50;

  /// Timeout of a request. After a timeout, another member of the branch becomes the contact.
  private static final long TIMEOUT_NANOS = 3 * ROUND.toNanos();

  /// If no contact in a branch answers for this long, the branch's table is dropped, even if its
  /// members are still listed as alive.
  private static final long EXPIRY_NANOS = 30 * ROUND.toNanos();

  /// The message subject of aggregation requests. A member that rejects them is skipped.
  private static final String SUBJECT = "dcore.aggregate";

  /// Replaces the values that this member publishes under `name`. [Summary#NONE] withdraws them.
  ///
  /// If the cluster has too many names, it ignores those that sort last. The answer is false if
  /// `name` sorts at or after the first name that was ignored in the last round.
  public record Publish(String name, Summary values) implements Question<Boolean> {}

  /// Asks for the table of the whole cluster, with times relative to the moment of the answer.
  public record Read() implements Question<Table> {}

  /// Waits until this member has loaded the cluster's values, and then answers true. A member that
  /// has just joined queries each branch once before it answers, so that a later [Read] includes
  /// the names that other members have published.
  public record Load() implements Question<Boolean> {}

  private record Sample(Summary values, long nanos) {}

  private record Request(int level, Consumer<Outcome> answer) {}

  private final Host host;
  private final Timers<Boolean> round;
  private final Timers<Integer> slots;
  private NodeId self = NodeId.NONE;

  private final Map<String, Sample> published = new TreeMap<>();

  /// The branches that have live members, by level. Empty while this member sleeps.
  private final NavigableMap<Integer, Branch> branches = new TreeMap<>();

  /// The latest unanswered request of each caller.
  private final Map<NodeId, Request> requests = new TreeMap<>();

  private final List<Consumer<Boolean>> pendingLoads = new ArrayList<>();
  private boolean loaded;

  /// The first name, in sorted order, that was dropped in the last round because there were too
  /// many names. Null if none was dropped.
  private @Nullable String droppedFrom;

  /// Number of rounds until this member goes to sleep; 0 while it is asleep.
  private int roundsLeft;

  /// The table of the whole cluster, or null if it may have changed since it was computed.
  private @Nullable Table total;

  public Aggregation(Host host) {
    this.host = host;
    round = host.timers(_ -> onRound());
    slots = host.timers(this::onSlot);
    host.serve(SUBJECT, this::onRequest);
    host.answer(Publish.class, this::onPublish);
    host.answer(Load.class, (_, answer) -> onLoad(answer));
    host.answer(Read.class, (_, answer) -> answer.accept(total().shifted(-host.nowNanos())));
  }

  @Override
  public void start(NodeIdentity identity) {
    self = identity.id();
  }

  /// Returns the first bit in which two ids differ, or 128 if they are equal.
  static int level(NodeId one, NodeId other) {
    return one.high() != other.high()
        ? Long.numberOfLeadingZeros(one.high() ^ other.high())
        : Long.SIZE + Long.numberOfLeadingZeros(one.low() ^ other.low());
  }

  private void onPublish(Publish publish, Consumer<Boolean> done) {
    if (publish.values.count() == 0) {
      published.remove(publish.name);
    } else {
      published.put(publish.name, new Sample(publish.values, host.nowNanos()));
      stayAwake(AWAKE_ROUNDS);
    }
    total = null;
    done.accept(droppedFrom == null || publish.name.compareTo(droppedFrom) < 0);
  }

  private void onLoad(Consumer<Boolean> answer) {
    // There is nothing to load if no other member is alive. The first member in the list is this
    // node.
    if (loaded || host.members().stream().skip(1).noneMatch(it -> it.state().participates())) {
      answer.accept(true);
      return;
    }
    pendingLoads.add(answer);
    stayAwake(LOAD_ROUNDS);
    answerRequests();
  }

  private void stayAwake(int rounds) {
    if (roundsLeft == 0 && rounds > 0) {
      host.members().forEach(member -> updateBranchOf(member.id()));
      round.set(true, 0);
    }
    roundsLeft = Math.max(roundsLeft, rounds);
  }

  private void onRound() {
    long expiredNanos = host.nowNanos() - EXPIRY_NANOS;
    branches.values().forEach(branch -> branch.expire(expiredNanos));
    total = null;
    Set<String> names = new TreeSet<>(published.keySet());
    branches.values().forEach(branch -> names.addAll(branch.table().series().keySet()));
    droppedFrom = names.stream().skip(Table.NAMES_MAX).findFirst().orElse(null);
    roundsLeft = names.isEmpty() ? roundsLeft - 1 : AWAKE_ROUNDS;
    if (roundsLeft == 0) {
      branches.clear();
    } else {
      branches.forEach(
          (level, branch) -> slots.set(level, branch.wasTried() ? untilSlot(level) : 0));
      round.set(true, ROUND.toNanos());
    }
    answerRequests();
  }

  /// Returns the nanoseconds until this level's time slot in the round. Slots follow the wall
  /// clock, so all members query the same level at the same time.
  private long untilSlot(int level) {
    long millis = Math.floorMod(-level * SLOT_MILLIS - host.wallMillis(), ROUND.toMillis());
    return Duration.ofMillis(millis).toNanos();
  }

  private void onSlot(int level) {
    Branch branch = branches.get(level);
    if (branch == null || branch.hasRequestInFlight()) {
      return;
    }
    long requestNanos = host.nowNanos();
    byte[] body = AggregationMessages.request(roundsLeft);
    NodeId contact = branch.beginRequest();
    host.call(
        contact,
        SUBJECT,
        body,
        TIMEOUT_NANOS,
        reply -> onReply(branch, contact, requestNanos, reply));
  }

  private void onRequest(NodeId caller, byte[] body, Consumer<Outcome> answer) {
    try {
      stayAwake(Math.clamp(AggregationMessages.rounds(body), 0, AWAKE_ROUNDS));
    } catch (MalformedFrame e) {
      answer.accept(new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason()));
      return;
    }
    int level = level(self, caller);
    Branch branch = branches.get(level);
    if (branch != null) {
      branch.onCalledBy(caller);
    }
    requests.put(caller, new Request(level, answer));
    answerRequests();
  }

  /// Answers each pending request as soon as this member has tried to query every branch deeper
  /// than the request's level. If a newly started member answered earlier, its whole subtree would
  /// be missing from its callers' results.
  ///
  /// Requests wait only for deeper levels, so they cannot deadlock. Thanks to the wait, a cluster
  /// that wakes up gets complete results from its first requests.
  private void answerRequests() {
    if (!pendingLoads.isEmpty() && branches.values().stream().allMatch(Branch::wasTried)) {
      loaded = true;
      pendingLoads.forEach(each -> each.accept(true));
      pendingLoads.clear();
    }
    for (var each = requests.values().iterator(); each.hasNext(); ) {
      Request request = each.next();
      if (branches.tailMap(request.level, false).values().stream().allMatch(Branch::wasTried)) {
        each.remove();
        Table table = subtreeTotal(request.level).shifted(-host.nowNanos());
        request.answer.accept(new Outcome.Ok(AggregationMessages.reply(table)));
      }
    }
  }

  /// Stores a contact's reply. The clocks of two members are not comparable, so the reply carries
  /// the age of each value instead of a timestamp. Ages are counted back from the time of the
  /// request, so a value may appear older than it is, but never newer.
  private void onReply(Branch branch, NodeId contact, long requestNanos, Outcome reply) {
    try {
      if (reply instanceof Outcome.Ok(byte[] body)) {
        branch.onAnswered(contact, AggregationMessages.read(body), requestNanos);
      } else {
        branch.onFailed();
      }
    } catch (MalformedFrame _) {
      branch.onFailed();
    }
    total = null;
    answerRequests();
  }

  @Override
  public void onMember(MemberEvent event) {
    if (roundsLeft > 0) {
      updateBranchOf(event.member().id());
      total = null;
    }
  }

  /// Adds a live member to its branch, or removes a dead one. A branch is deleted when it becomes
  /// empty.
  private void updateBranchOf(NodeId id) {
    if (id.equals(self)) {
      return;
    }
    Member member = host.member(id);
    if (member != null && member.state().participates()) {
      branches.computeIfAbsent(level(self, id), _ -> new Branch(self, id)).add(id);
    } else {
      branches.computeIfPresent(level(self, id), (_, branch) -> branch.without(id));
    }
  }

  private Table total() {
    if (total == null) {
      total = subtreeTotal(-1);
    }
    return total;
  }

  /// Returns the sum of this member's values and the tables of its branches deeper than `level`.
  /// Level -1 covers the whole cluster.
  private Table subtreeTotal(int level) {
    Member member = host.member(self);
    Metadata tags = member == null ? Metadata.EMPTY : member.metadata();
    NavigableMap<String, Series> localSeries = new TreeMap<>();
    published.forEach(
        (name, sample) -> localSeries.put(name, Series.of(sample.values, sample.nanos, tags)));
    Table table = new Table(localSeries);
    for (Branch branch : branches.tailMap(level, false).descendingMap().values()) {
      table = table.plus(branch.table());
    }
    return table;
  }
}
