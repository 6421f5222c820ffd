package dev.dcore.kernel.internal.replica.voters;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.voters.VoterList.Voter;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Remembers the voters' names on every member, and lets a vote follow its name.
///
/// A member that has lost its disk returns with a new id, as a learner. If it has the name of a
/// voter that no longer runs, it is that voter's *heir*. Once the heir has caught up, the leader
/// replaces the old id with the new one, by an ordinary logged change. That change needs a majority
/// of the old voters, so it loses nothing even if the old member is only cut off.
///
/// Membership forgets a member that is gone, so each replica saves the names as soon as a voter
/// appears in its log. The leader also makes a [VoterList] of each committed configuration, which
/// `kernel.internal.replica.bootstrap` announces to all members.
///
/// Invariants: no change made here alters the set of names, and an idle node sets no timer.
public final class NamedVoters implements Service {
  /// The node's replica of the store.
  public interface Replica {
    /// Returns null if the node has no running replica of a shared store.
    @Nullable RaftStatus runningRaft();

    /// Returns the number of the replica's Raft group, or 0 if it is not known yet.
    long group();

    /// Whether the latest configuration in the log is committed, and not joint.
    boolean hasSettledVoters();

    /// @param done receives whether the change was committed
    void changeVoters(NodeId add, NodeId remove, Consumer<Boolean> done);
  }

  /// Gives the service its node's replica. The node must call [#review] whenever that replica's
  /// voters or role have changed.
  public record Attach(Replica replica) implements Question<NamedVoters> {}

  /// The saved state, and the answer to [#SUBJECT].
  ///
  /// @param names those of the list, and of later voters in this node's log
  private record Known(VoterList list, List<Voter> names) {}

  private static final RecordCodec<Known> KNOWN = RecordCodec.plain("voters", Known.class);
  private static final String SUBJECT = "voter-names";

  /// How often the leader checks whether an heir has caught up.
  private static final long HEIR_PERIOD_NANOS = Duration.ofMillis(200).toNanos();

  /// How often the leader asks the other voters for a name that it lacks.
  private static final long ASK_PERIOD_NANOS = Duration.ofSeconds(2).toNanos();

  /// An heir has caught up if it lags by fewer entries than this. The leader does not propose the
  /// change earlier, because an operator's change would be refused while it is in progress.
  private static final long LAG_MAX = 1_000;

  /// An heir must have answered the leader within this time: ten default heartbeats.
  private static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

  private enum Timer {
    REVIEW,
    ASK
  }

  private final Host host;
  private final DurableValue disk;
  private final Timers<Timer> timers;
  private final List<Consumer<VoterList>> watchers = new ArrayList<>();
  private final Map<NodeId, String> names = new TreeMap<>();
  private @Nullable Replica replica;
  private NodeId self = NodeId.NONE;
  private VoterList list = VoterList.NONE;
  private Known saved = new Known(VoterList.NONE, List.of());

  /// The ids of the last configuration that this node's replica knew to be final.
  private List<NodeId> settled = List.of();

  /// The ids of the latest configuration in this node's log.
  private List<NodeId> latest = List.of();

  /// Whether a leader has told this node all the names that it knows.
  private boolean informed;

  /// Whether this node leads, and [#list] is its own.
  private boolean leads;

  /// Whether a change that this node has proposed is in progress.
  private boolean changing;

  public NamedVoters(Host host) {
    this.host = host;
    this.disk = host.value("voters");
    this.timers = host.timers(this::onTimer);
    host.serve(SUBJECT, (_, _, answer) -> answer.accept(new Outcome.Ok(KNOWN.encode(known()))));
    host.answer(
        Attach.class,
        (attach, answer) -> {
          replica = attach.replica();
          answer.accept(this);
        });
    host.answer(
        VoterList.Watch.class,
        (_, answer) -> {
          watchers.add(answer);
          answer.accept(list);
        });
    host.answer(VotersReport.Ask.class, (_, answer) -> answer.accept(report()));
  }

  @Override
  public void start(NodeIdentity identity) {
    self = identity.id();
    if (disk.get().length > 0) {
      saved = KNOWN.decodeOwn(disk.get(), "service-voters");
      list = saved.list();
      learn(saved.names());
    }
  }

  @Override
  public void onMember(MemberEvent event) {
    Member member = event.member();
    if (latest.contains(member.id()) || names.containsValue(member.name())) {
      review();
    }
  }

  public VoterList list() {
    return list;
  }

  /// Returns the voters of this store. Until a leader has announced them, they come from the log.
  public List<Voter> votersOf(long store) {
    return list.store() == store ? list.voters() : settled.stream().map(this::voter).toList();
  }

  /// Returns the list for this node to announce, or [VoterList#NONE] if it does not lead.
  public VoterList announcement() {
    return leads ? list : VoterList.NONE;
  }

  /// Handles a leader's announcement. It is [VoterList#NONE] if the leader sent no list.
  public void onAnnounced(VoterList announced) {
    informed = true;
    learn(announced.voters());
    boolean isLater = announced.store() != list.store() || announced.version() >= list.version();
    if (!announced.voters().isEmpty() && (isLater || announced.ids().equals(list.ids()))) {
      adopt(announced);
    }
    review();
  }

  /// Returns the name of a member or of a voter, or else its id.
  public String labelOf(NodeId id) {
    return voter(id).label();
  }

  /// Saves new names. On the leader, also renews the list and passes votes to their heirs.
  public void review() {
    Replica store = replica;
    RaftStatus raft = store == null ? null : store.runningRaft();
    leads = false;
    if (store == null || raft == null) {
      return;
    }
    latest = raft.configuration().all();
    List<Voter> voters = latest.stream().map(this::voter).toList();
    learn(voters);
    if (store.hasSettledVoters()) {
      settled = latest;
      leads = raft.role() == Role.LEADER && store.group() != 0;
      // A leader that has removed itself announces nothing, and may stop before the next election.
      if (list.store() != 0
          && store.group() == list.store()
          && raft.commit() > list.version()
          && !latest.equals(list.ids())) {
        adopt(new VoterList(list.store(), raft.commit(), voters));
      }
    }
    if (leads) {
      informed = true;
      adopt(new VoterList(store.group(), raft.commit(), voters));
      passVotes(store, raft, voters);
      if (voters.stream().anyMatch(it -> it.name().isEmpty())) {
        timers.set(Timer.ASK, ASK_PERIOD_NANOS);
      }
    }
    save();
  }

  private void onTimer(Timer timer) {
    switch (timer) {
      case REVIEW -> {}
      case ASK -> latest.stream().filter(id -> leads && runs(host, id)).forEach(this::askForNames);
    }
    review();
  }

  // ----------------------------------------------------------------------------------------- heirs

  private void passVotes(Replica store, RaftStatus raft, List<Voter> voters) {
    for (Voter voter : voters) {
      Member heir = heirOf(voter);
      if (heir != null) {
        timers.set(Timer.REVIEW, HEIR_PERIOD_NANOS);
        if (!changing && hasCaughtUp(raft, heir.id())) {
          changing = true;
          store.changeVoters(heir.id(), voter.id(), done -> onPassed(voter, heir, done));
        }
      }
    }
  }

  private void onPassed(Voter voter, Member heir, boolean done) {
    changing = false;
    timers.set(Timer.REVIEW, HEIR_PERIOD_NANOS);
    if (done) {
      host.trace(
          new VotersTrace.VoteInherited(voter.name(), voter.id().toString(), heir.id().toString()));
    }
  }

  private @Nullable Member heirOf(Voter voter) {
    if (runs(host, voter.id())) {
      return null;
    }
    return host.members().stream()
        .filter(it -> it.name().equals(voter.name()) && it.alive() && mayVote(it))
        .min(Comparator.comparing(Member::id))
        .orElse(null);
  }

  private boolean hasCaughtUp(RaftStatus raft, NodeId heir) {
    return heir.equals(self)
        || raft.followers().stream()
            .filter(it -> it.id().equals(heir) && it.able() && it.heardAgoNanos() < SILENCE_NANOS)
            .anyMatch(it -> it.match() > 0 && raft.commit() - it.match() < LAG_MAX);
  }

  private VotersReport report() {
    review();
    List<Voter> voters =
        latest.isEmpty() ? list.voters() : latest.stream().map(this::voter).toList();
    return VotersReport.of(host, voters, pendingVote());
  }

  /// The old id counts until its removal is committed. Before that, the majority that the next stop
  /// leaves may still need it.
  private String pendingVote() {
    Member local = host.members().getFirst();
    if (latest.isEmpty() || !mayVote(local)) {
      return "";
    }
    List<Voter> others =
        Stream.concat(settled.stream(), latest.stream())
            .filter(id -> !id.equals(self))
            .map(this::voter)
            .toList();
    if (others.stream().anyMatch(it -> it.name().equals(local.name()))) {
      return local.name()
          + " has not yet taken over the vote of the earlier member with its name: for that it must"
          + " catch up, and run the voters' state machines, while a majority of them is running";
    }
    boolean mayBeHeir =
        !informed && !settled.contains(self) && others.stream().anyMatch(it -> it.name().isEmpty());
    return mayBeHeir ? "the leader has not yet told " + local.name() + " who votes" : "";
  }

  static boolean runs(Host host, NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates();
  }

  static boolean mayVote(Member member) {
    return Mark.of(member).mayVote();
  }

  // ----------------------------------------------------------------------------------------- names

  private Voter voter(NodeId id) {
    Member member = host.member(id);
    return new Voter(id, member != null ? member.name() : names.getOrDefault(id, ""));
  }

  private void learn(List<Voter> voters) {
    voters.stream().filter(it -> !it.name().isEmpty()).forEach(it -> names.put(it.id(), it.name()));
  }

  private void askForNames(NodeId voter) {
    host.call(
        voter,
        SUBJECT,
        new byte[0],
        ASK_PERIOD_NANOS,
        outcome -> {
          try {
            if (outcome instanceof Outcome.Ok(byte[] body)) {
              learn(KNOWN.decode(body).names().stream().filter(this::lacksName).toList());
              review();
            }
          } catch (MalformedFrame _) {
            // The next round asks again.
          }
        });
  }

  private boolean lacksName(Voter voter) {
    return latest.contains(voter.id()) && !names.containsKey(voter.id());
  }

  private void adopt(VoterList next) {
    if (next.store() != list.store() || !next.voters().equals(list.voters())) {
      list = next;
      names
          .keySet()
          .removeIf(
              id -> !next.ids().contains(id) && !latest.contains(id) && !settled.contains(id));
      save();
      watchers.forEach(each -> each.accept(next));
    } else if (next.version() > list.version()) {
      list = next;
    }
  }

  /// A newer version alone is not worth a write, which would follow every election.
  private void save() {
    Known known = known();
    if (!known.names().equals(saved.names())
        || known.list().store() != saved.list().store()
        || !known.list().voters().equals(saved.list().voters())) {
      saved = known;
      disk.saveIfPossible(KNOWN.encode(known));
    }
  }

  private Known known() {
    return new Known(
        list, names.entrySet().stream().map(it -> new Voter(it.getKey(), it.getValue())).toList());
  }
}
