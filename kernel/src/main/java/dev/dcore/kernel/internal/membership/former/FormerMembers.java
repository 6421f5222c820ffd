package dev.dcore.kernel.internal.membership.former;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceRecord;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Keeps a [Departure] for each member that has died or left, and decides when it is written off.
/// The records are saved with the member list and passed on by the [Relay], so an age outlives the
/// process that began to count it. Time during which no member runs does not count.
///
/// A record concerns one incarnation, so a member that returns voids it. It expires after three
/// times the longest listing, together with the member's tombstone. While the store has no leader,
/// a replica's record stays, because that replica may take the store over elsewhere.
public final class FormerMembers {
  /// The longest time between two saves of the ages. Ages below it are not worth sending.
  private static final long PERIOD_NANOS_MAX = Duration.ofMinutes(5).toNanos();

  /// After a partition, a pause or a restart, the member list is current again within this time:
  /// two rounds of reconnection.
  private static final long SETTLE_NANOS = Duration.ofSeconds(20).toNanos();

  /// The rest of the node.
  public interface Followers {
    void forceLeave(NodeId id);

    boolean isVoter(NodeId id);

    /// @param byOperator whether the command was given on this node
    void onWrittenOff(Fate.Notice notice, boolean byOperator);

    /// Requests that [FormerMembers#encode] be saved.
    void save();
  }

  /// The trace of a write-off.
  ///
  /// @param by `operator` or `time` on the node that decided it, and `peer` elsewhere
  public record MemberWrittenOff(String member, String by)
      implements TraceRecord, TraceRecord.Notable {}

  private final Host host;
  private final Swim swim;
  private final Followers followers;
  private final Departures departures;
  private final Relay relay;

  /// The members that ran before this node restarted, and of which it has heard nothing since. They
  /// may well be alive, so these records are not passed on.
  private final Departures unseen;

  private final Timers<Boolean> timer;
  private final long listedNanosMax;
  private final long periodNanos;

  /// Since when each temporary member has been overdue while this node could judge that.
  private final Map<NodeId, Long> overdueSince = new LinkedHashMap<>();

  /// The written-off members that the followers know of.
  private final Set<NodeId> announced = new TreeSet<>();

  private Function<Collection<Mark>, Mark> weakestCounted = marks -> Mark.weakestCounted(marks, 1);
  private List<NodeId> voters = List.of();
  private BooleanSupplier lacksLeader = () -> false;
  private long reviewAtNanos = Long.MAX_VALUE;

  public FormerMembers(Host host, Swim swim, SwimConfig config, Followers followers) {
    this.host = host;
    this.swim = swim;
    this.followers = followers;
    this.departures = new Departures(host::nowNanos);
    this.unseen = new Departures(host::nowNanos);
    this.relay = new Relay(host, departures, this::isGone);
    this.timer = host.timers(_ -> review());
    this.listedNanosMax = Math.max(config.deadKeptNanos(), config.leftKeptNanos());
    this.periodNanos = Math.clamp(config.leftKeptNanos() / 8, SETTLE_NANOS / 2, PERIOD_NANOS_MAX);
    host.serve(Relay.SUBJECT, (_, body, answer) -> answer.accept(onRelayed(body)));
    host.answer(WriteOff.class, (command, answer) -> answer.accept(writeOff(command)));
    host.answer(Fate.Ask.class, (ask, answer) -> answer.accept(fates(ask.names())));
  }

  public byte[] encode() {
    return Bytes.joined(
        Departure.LIST.encode(departures.changedAfter(0)), Departure.UNSEEN.encode(unseen()));
  }

  /// Loads what [#encode] returned before a restart.
  public void recall(byte[] saved) throws MalformedFrame {
    for (Departure each : Departure.LIST.decode(saved)) {
      departures.put(each);
      if (each.isWrittenOff()) {
        announced.add(each.id());
      }
    }
    Departure.UNSEEN.decode(saved).forEach(unseen::put);
    for (MembersSnapshot.Living each : MembersSnapshot.decode(saved).living()) {
      unseen.put(
          new Departure(each.id(), each.name(), each.incarnation(), Departure.Stage.DEAD, 0, 0));
    }
  }

  /// Called once the member list has been restored.
  public void start() {
    swim.members().forEach(this::observe);
    departures.all().forEach(this::scheduleReview);
  }

  public void useVoters(List<NodeId> ids) {
    voters = ids;
  }

  /// Sets the rule for who counts without a store, which depends on the cluster's expected size.
  public void countBy(Function<Collection<Mark>, Mark> rule) {
    weakestCounted = rule;
  }

  public boolean isWrittenOff(NodeId id) {
    Departure departure = departures.get(id);
    return departure != null && departure.isWrittenOff() && isGone(departure);
  }

  /// Returns whether the member is known to have left, or is written off, even if it is not listed.
  public boolean hasLeft(NodeId id) {
    Departure departure = departures.get(id);
    return departure != null && departure.stage() != Departure.Stage.DEAD && isGone(departure);
  }

  /// Returns the names of the members that may have a replica, and are neither running nor written
  /// off. A member whose name a later one has taken is left out: its directory was replaced.
  public SortedMap<NodeId, String> absentReplicas() {
    Set<String> taken = new TreeSet<>();
    swim.members().forEach(this::observe);
    swim.members().stream()
        .filter(it -> it.state().participates())
        .forEach(it -> taken.add(it.name()));
    List<Departure> gone = new ArrayList<>(departures.all());
    gone.addAll(unseen());
    gone.sort(Comparator.comparingLong(Departure::ageNanos));
    SortedMap<NodeId, String> absent = new TreeMap<>();
    for (Departure each : gone) {
      if (isGone(each)
          && !each.isWrittenOff()
          && taken.add(each.name())
          && !each.withoutReplica()) {
        absent.put(each.id(), each.name());
      }
    }
    return absent;
  }

  /// Keeps the records of absent replicas from expiring while the condition holds.
  public void keepReplicasWhile(BooleanSupplier storeLacksLeader) {
    lacksLeader = storeLacksLeader;
  }

  private List<Departure> unseen() {
    for (Departure each : unseen.all()) {
      if (swim.member(each.id()) != null || departures.get(each.id()) != null || isExpired(each)) {
        unseen.remove(each.id());
      }
    }
    return unseen.changedAfter(0).stream().limit(MembersSnapshot.LIVING_MAX).toList();
  }

  public void onMember(MemberEvent event) {
    relay.onMember(event);
    observe(event.member());
    Departure departure = departures.get(event.member().id());
    if (departure != null
        && (event.kind() == MemberEvent.Kind.DIED || event.kind() == MemberEvent.Kind.LEFT)) {
      // A record that arrived while the member still seemed live has not been passed on yet.
      departures.put(departure);
      scheduleReview(departure);
    }
  }

  private void observe(Member member) {
    Departure known = departures.get(member.id());
    if (known != null && known.incarnation() < member.incarnation()) {
      drop(member.id());
    }
    if (!member.state().participates() && !swim.isSelf(member.id())) {
      departures.merge(Departure.of(member));
    }
  }

  private Outcome onRelayed(byte[] body) {
    try {
      for (Departure each : Departure.LIST.decode(body)) {
        if (!isExpired(each) && !swim.isSelf(each.id()) && departures.merge(each)) {
          reviewIn(0);
        }
      }
      return new Outcome.Ok(new byte[0]);
    } catch (MalformedFrame e) {
      return new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason());
    }
  }

  public WriteOff.Result writeOff(WriteOff command) {
    String member = command.member();
    Member listed = swim.member(member);
    if (listed != null && listed.state().participates()) {
      return WriteOff.Result.LIVE;
    }
    if (listed != null) {
      observe(listed);
    }
    NodeId typed = NodeId.parse(member);
    unseen().stream()
        .filter(each -> each.name().equals(member) || each.id().equals(typed))
        .forEach(departures::merge);
    // A node that has restarted may know a voter only by its id.
    NodeId id = typed != null && followers.isVoter(typed) ? typed : command.id();
    if (id != null && swim.member(id) == null) {
      departures.merge(new Departure(id, member, 0, Departure.Stage.DEAD, 0, 0));
    }
    List<Departure> named =
        departures.all().stream()
            .filter(each -> each.name().equals(member) || each.id().equals(typed))
            .filter(this::isGone)
            .toList();
    named.forEach(each -> writeOff(each, true));
    return named.isEmpty() ? WriteOff.Result.UNKNOWN : WriteOff.Result.DONE;
  }

  private void writeOff(Departure departure, boolean byOperator) {
    departures.merge(departure.writtenOff());
    overdueSince.remove(departure.id());
    announce(departure, byOperator ? "operator" : "time", byOperator);
    reviewIn(0);
  }

  /// Also marks the member as having left, for members that know nothing of write-offs.
  private void announce(Departure departure, String by, boolean byOperator) {
    followers.forceLeave(departure.id());
    if (announced.add(departure.id())) {
      host.trace(new MemberWrittenOff(departure.name(), by));
      followers.onWrittenOff(notice(departure, false), byOperator);
    }
  }

  private Fate.Notice notice(Departure departure, boolean forgotten) {
    Set<String> aliases = new TreeSet<>(List.of(departure.id().toString()));
    Member namesake = swim.member(departure.name());
    if (namesake == null || isWrittenOff(namesake.id())) {
      aliases.add(departure.name());
    }
    return new Fate.Notice(departure.id(), aliases, forgotten);
  }

  // ---------------------------------------------------------------------------------------- time

  private void scheduleReview(Departure departure) {
    reviewIn(isWorthSending(departure) ? 0 : periodNanos);
  }

  private void reviewIn(long nanos) {
    if (host.nowNanos() + nanos < reviewAtNanos) {
      reviewAtNanos = host.nowNanos() + nanos;
      timer.set(true, nanos);
    }
  }

  private void review() {
    boolean wasPaused = host.nowNanos() - reviewAtNanos > SETTLE_NANOS;
    reviewAtNanos = Long.MAX_VALUE;
    List<Member> members = swim.members();
    // A gone member's incarnation can rise without an event.
    members.forEach(this::observe);
    boolean judges = !wasPaused && canJudge(members);
    if (!judges) {
      overdueSince.clear();
    }
    for (Departure each : departures.all()) {
      if (!isGone(each)) {
        onContradicted(each);
      } else if (isExpired(each)) {
        onExpired(each);
      } else {
        review(each, judges);
      }
    }
    announced.removeIf(id -> departures.get(id) == null);
    overdueSince.keySet().removeIf(id -> departures.get(id) == null);
    relay.update(departures.all().stream().anyMatch(this::isWorthSending));
    followers.save();
  }

  private void review(Departure departure, boolean judges) {
    reviewIn(periodNanos);
    if (departure.isWrittenOff()) {
      announce(departure, "peer", false);
    }
    long nowNanos = host.nowNanos();
    MemberState state =
        departure.stage() == Departure.Stage.DEAD ? MemberState.DEAD : MemberState.LEFT;
    swim.backdate(departure.id(), state, nowNanos - departure.ageNanos());
    if (departure.isWrittenOff() || departure.graceNanos() == 0) {
      return;
    }
    long remainingNanos = departure.graceNanos() - departure.ageNanos();
    if (remainingNanos <= 0) {
      long sinceNanos =
          judges ? overdueSince.computeIfAbsent(departure.id(), _ -> nowNanos) : nowNanos;
      remainingNanos = sinceNanos + SETTLE_NANOS - nowNanos;
    }
    if (remainingNanos > 0) {
      reviewIn(Math.min(remainingNanos, periodNanos));
    } else {
      writeOff(departure, false);
    }
  }

  /// Handles a record of a member that this node lists as live. Either may be out of date.
  private void onContradicted(Departure departure) {
    if (departures.unchangedNanos(departure.id()) >= SETTLE_NANOS) {
      drop(departure.id());
    } else {
      reviewIn(SETTLE_NANOS);
    }
  }

  private void onExpired(Departure departure) {
    if (departure.isWrittenOff()) {
      followers.onWrittenOff(notice(departure, true), false);
    }
    swim.dropTombstone(departure.id());
    drop(departure.id());
  }

  private void drop(NodeId id) {
    departures.remove(id);
    overdueSince.remove(id);
    announced.remove(id);
  }

  /// Returns whether this node reaches a majority of the members that count. Otherwise both sides
  /// of a partition would write each other off. Without voters, marks decide. A member that has
  /// left is expected back, so those with weaker marks do not count in its place.
  private boolean canJudge(List<Member> members) {
    if (!voters.isEmpty()) {
      long live =
          voters.stream()
              .map(id -> swim.member(id))
              .filter(member -> member != null && member.state().participates())
              .count();
      return 2 * live > voters.size();
    }
    Mark weakest =
        weakestCounted.apply(
            members.stream().filter(each -> !isWrittenOff(each.id())).map(Mark::of).toList());
    List<Member> counted =
        members.stream()
            .filter(each -> each.state() != MemberState.LEFT && Mark.of(each).isAtLeast(weakest))
            .toList();
    // A partition may outlast the listing of the members behind it.
    long reaped =
        departures.all().stream()
            .filter(each -> weakest == Mark.TEMPORARY && each.stage() == Departure.Stage.DEAD)
            .filter(each -> swim.member(each.id()) == null && swim.member(each.name()) == null)
            .count();
    return swim.phase() != Phase.JOINING
        && 2 * counted.stream().filter(each -> each.state().participates()).count()
            > counted.size() + reaped;
  }

  private boolean isGone(Departure departure) {
    Member member = swim.member(departure.id());
    return member == null
        || (!member.state().participates() && member.incarnation() <= departure.incarnation());
  }

  private boolean isWorthSending(Departure departure) {
    return departure.isWrittenOff()
        || departure.graceNanos() > 0
        || departure.ageNanos() >= periodNanos;
  }

  private boolean isExpired(Departure departure) {
    long waitedNanos = departure.isWrittenOff() ? 0 : departure.graceNanos();
    return (departure.ageNanos() - waitedNanos) / 3 >= listedNanosMax
        && (departure.isWrittenOff() || departure.withoutReplica() || !lacksLeader.getAsBoolean());
  }

  // --------------------------------------------------------------------------------------- fates

  private Map<String, Fate> fates(Set<String> names) {
    Map<String, List<Departure>> byName = new TreeMap<>();
    for (Departure each : departures.all()) {
      byName.computeIfAbsent(each.name(), _ -> new ArrayList<>()).add(each);
    }
    Map<String, Fate> fates = new TreeMap<>();
    names.forEach(name -> fates.put(name, fate(name, byName.getOrDefault(name, List.of()))));
    return fates;
  }

  /// Of several members with one name, the one that is most likely to return decides.
  private Fate fate(String name, List<Departure> namesakes) {
    Member listed = swim.member(name);
    if (listed != null && !isWrittenOff(listed.id())) {
      return new Fate(listed.state().participates() ? Fate.Kind.LIVE : Fate.Kind.ABSENT, false);
    }
    return new Fate(
        namesakes.stream().map(this::kind).min(Comparator.naturalOrder()).orElse(Fate.Kind.ABSENT),
        !namesakes.isEmpty()
            && namesakes.stream().allMatch(each -> each.ageNanos() / 2 >= listedNanosMax));
  }

  private Fate.Kind kind(Departure departure) {
    if (isWrittenOff(departure.id())) {
      return Fate.Kind.WRITTEN_OFF;
    }
    // The age decides, because a member that has just joined does not list everyone yet.
    return departure.ageNanos() >= listedNanosMax ? Fate.Kind.REAPED : Fate.Kind.ABSENT;
  }
}
