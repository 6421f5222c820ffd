package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.kernel.internal.replica.bootstrap.KnownHolders.Holder;
import dev.dcore.kernel.internal.replica.bootstrap.Proposal.Step;
import dev.dcore.kernel.internal.replica.bootstrap.RestoreRules.Offer;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.replica.restore.StagedRestore;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Bootstraps a replicated store, or finds the one that already exists. The nodes know only N, the
/// number of initial voters, and perhaps their names ([FirstVoters]). They run single-decree Paxos
/// to agree on the voters' ids. Each node is an acceptor, a learner and a potential proposer.
///
/// ```text
///   QUERY     every undecided node polls a few members (Polling) for their acceptor state
///   PREPARE   phase 1: the lowest id among N waiting nodes asks all members for a promise
///   ACCEPT    phase 2: it asks the N proposed voters to accept the list
///   COMMIT    all N have accepted; the list is decided once a majority has committed
/// ```
///
/// COMMIT is an additional third phase. *Committed* means less than in Raft: only that an acceptor
/// knows that all N have accepted. A list is not final until it is *decided*. The responses to one
/// request are collected in a `Census`.
///
/// Invariants: a cluster decides at most one list, and acceptor state is durable before a reply is
/// sent.
///
/// Unlike in classic Paxos, the acceptors are not known in advance, so the quorums are larger:
///
/// - Phase 1 needs a response from *every* member that has not left, because a silent node may hold
///   a store. All waiting nodes must also know the same members, including their seed nodes. The
///   quorums of any two proposals in one cluster therefore intersect.
/// - Phase 2 needs *all* proposed voters, so two lists that share a node cannot both be decided.
///
/// A proposer adopts an earlier list if that list is or may be committed ([#mayBeCommitted]).
/// Otherwise it proposes its own, which lets it replace a node that failed during bootstrap.
///
/// Members remember the *holders*, the nodes that hold a store ([KnownHolders]). Nothing is
/// proposed while a remembered holder is absent from the cluster. If a node is permanently lost, an
/// operator can *dismiss* it, so that the others stop waiting ([Surroundings#isDismissed]).
///
/// A node has *staged* a backup if its directory was restored from that backup. Such nodes follow
/// the additional [RestoreRules], and also agree on the restored store's starting point, its *era*.
public final class Founding implements Service {
  /// Asks for the initial voters; answered once the decision is durable on this node.
  public record AskVoters() implements Question<List<NodeId>> {}

  /// Asks whether the cluster has a second store. The answer describes the problem and its remedy,
  /// or is an empty string if there is no conflict.
  public record AskConflict() implements Question<String> {}

  /// The file that exists in a node's data directory once it has saved acceptor state.
  public static final String FILE = "service-founding.0";

  /// The file that exists once a member without a replica has heard of a store.
  public static final String HOLDERS_FILE = "service-store-holders.0";

  private static final String SUBJECT = "founding";
  private static final long PERIOD_NANOS = Duration.ofMillis(400).toNanos();
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /// How long a bootstrap may be blocked before a warning is logged. It is long enough that waiting
  /// for a node to restart causes no warning.
  private static final long BLOCKED_WARNING_NANOS = Duration.ofMinutes(1).toNanos();

  /// The most seeds that a node reports. A DNS name may list every member.
  private static final int SEEDS_MAX = 64;

  private final Host host;
  private final FirstVoters firstVoters;
  private final Timers<Step> timers;

  /// Stores the acceptor state. Null on a node that was started as a member of a known store.
  private final @Nullable DurableValue disk;

  private final @Nullable KnownHolders knownHolders;

  /// Null unless this node's directory was restored from a backup.
  private final @Nullable RestoreRules restoring;

  private final Choice queryJitter;
  private final Polling polling;
  private final List<Consumer<List<NodeId>>> votersCallbacks = new ArrayList<>();
  private final List<Consumer<Era>> eraCallbacks = new ArrayList<>();
  private NodeId self = NodeId.NONE;

  /// This node's latest acceptor state, which may not be durable yet.
  private AcceptorState state;

  /// The durable acceptor state. Only this is reported to other nodes.
  private AcceptorState saved;

  /// The nodes that expect a different N, so that each is logged only once.
  private final Set<NodeId> loggedMismatches = new TreeSet<>();

  /// Whether this node has seen no sign of a store yet, and so does not poll; see [#learner].
  private boolean dormant;

  /// Whether this node has a prepare or accept phase in flight.
  private boolean proposing;

  /// The number of candidates in the last trace event, so that only changes are traced.
  private int candidatesTraced;

  private @Nullable Surroundings surroundings;
  private @Nullable SecondStoreDetector secondStore;

  /// A hash of the members known at the last query or promise.
  private long digest = Census.INCOMPLETE;

  /// The reason why this node could not propose at the last query, or `Refusal.NONE`.
  private Refusal obstacle = Refusal.NONE;

  /// When the bootstrap was last unblocked, or a warning was last logged.
  private long unblockedNanos;

  private Founding(
      Host host,
      AcceptorState state,
      boolean persists,
      boolean reportsVoters,
      @Nullable RestoreRules restoring,
      List<String> names) {
    this.host = host;
    this.firstVoters = new FirstVoters(host, names);
    this.restoring = restoring;
    this.state = state;
    this.saved = state;
    this.disk = persists ? host.value(SUBJECT) : null;
    this.knownHolders = persists ? new KnownHolders(host) : null;
    this.timers = host.timers(_ -> query());
    this.queryJitter = host.choices().choice("pace");
    this.polling = new Polling(host);
    host.serve(SUBJECT, (_, body, answer) -> serve(body, answer));
    host.answer(Surroundings.Attach.class, (attach, _) -> onAttached(attach.surroundings()));
    host.answer(
        AskConflict.class,
        (_, answer) -> answer.accept(secondStore == null ? "" : secondStore.conflict().sentence()));
    if (reportsVoters) {
      host.answer(AskVoters.class, (_, answer) -> onAsked(answer));
    }
    if (restoring != null) {
      host.answer(Era.Ask.class, (_, answer) -> onAskedForEra(answer));
    }
  }

  /// Creates the service for a node that bootstraps a store once `expected` nodes are present.
  public static Service.Factory of(int expected) {
    return host -> new Founding(host, AcceptorState.waiting(expected), true, true, null, List.of());
  }

  /// Creates the service for a node that was given the names of the initial voters. If its own name
  /// is not among them, it only learns the decision.
  public static Service.Factory named(List<String> voters) {
    return host -> {
      int expected = voters.contains(host.name()) ? voters.size() : 0;
      return new Founding(host, AcceptorState.waiting(expected), true, true, null, voters);
    };
  }

  /// Creates the service for a member that has only seeds. It never proposes, and sends nothing
  /// until a leader or a bootstrapping node calls it, because its cluster may never have a store.
  public static Service.Factory learner() {
    return host -> {
      Founding learner = new Founding(host, AcceptorState.waiting(0), true, true, null, List.of());
      learner.dormant = true;
      return learner;
    };
  }

  /// Creates the service for a node that already belongs to a store. The service tells other nodes
  /// about that store.
  ///
  /// @param bootstrapped whether the voters came from a bootstrap rather than from the operator
  public static Service.Factory of(List<NodeId> voters, boolean bootstrapped) {
    return host ->
        new Founding(host, AcceptorState.memberOf(voters), false, bootstrapped, null, List.of());
  }

  /// Creates the service for a node whose directory was restored from a backup. It is used both
  /// before and after the restored store first starts.
  ///
  /// @param expected the configured number of nodes, or 0 if none is configured
  /// @param initialVoters the store's initial voters, or an empty list if the replica has never
  ///   been opened
  public static Service.Factory restoring(
      StagedRestore staged, int expected, List<NodeId> initialVoters) {
    return host -> {
      RestoreRules rules = new RestoreRules(host, staged, expected);
      AcceptorState state =
          initialVoters.isEmpty()
              ? AcceptorState.waiting(rules.founders())
              : AcceptorState.memberOf(initialVoters);
      return new Founding(host, state, true, expected > 0, rules, List.of());
    };
  }

  /// Creates the service for a member without a replica. The service tells waiting nodes which
  /// nodes hold the store.
  public static Service.Factory withoutReplica() {
    return host -> {
      KnownHolders knownHolders = new KnownHolders(host);
      SecondStoreDetector.listen(host, knownHolders);
      host.serve(
          SUBJECT,
          (from, body, answer) ->
              serveWithoutReplica(host.member(from), body, knownHolders, answer));
      return knownHolders;
    };
  }

  /// Answers a request on a member that has no replica. Before answering a PREPARE, the member
  /// records the proposer as a holder. Otherwise the store could be forgotten, if its voters left
  /// before its leader had announced them.
  private static void serveWithoutReplica(
      @Nullable Member sender, byte[] body, KnownHolders knownHolders, Consumer<Outcome> answer) {
    Runnable respond =
        () -> answer.accept(new Outcome.Ok(Census.encodeResponse(knownHolders.holders())));
    try {
      if (Proposal.CODEC.decode(body).step() == Step.PREPARE && sender != null) {
        knownHolders.add(Holder.of(sender), respond);
      } else {
        respond.run();
      }
    } catch (MalformedFrame e) {
      answer.accept(new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason()));
    }
  }

  @Override
  public void start(NodeIdentity identity) {
    self = identity.id();
    if (knownHolders != null) {
      knownHolders.start(identity);
    }
    if (disk != null && disk.get().length > 0) {
      state =
          AcceptorState.CODEC.decodeOwn(disk.get(), "service-founding").expecting(state.expected());
      saved = state;
    }
    Member local = host.member(self);
    if (local != null && local.temporary()) {
      // A node that expects nobody is never proposed as a voter. It still learns the decision.
      state = state.expecting(0);
      saved = state;
    }
    Era decided = restoring == null ? Era.NONE : restoring.decided();
    if (!decided.isNone() && state.voters().isEmpty()) {
      persist(state.decide(decided.voters(), decided), () -> {});
    }
    unblockedNanos = host.nowNanos();
    notifyIfDecided();
  }

  @Override
  public void onMember(MemberEvent event) {
    if (secondStore != null) {
      secondStore.onMember(event);
    }
    if (knownHolders != null && !saved.decided()) {
      knownHolders.onMember(event);
    }
  }

  private void onAttached(Surroundings node) {
    surroundings = node;
    secondStore = new SecondStoreDetector(host, node, this::wake);
    if (state.decided()) {
      node.decided();
    } else if (dormant) {
      node.bringsNoStore();
      node.blocked(
          "no member leads one: start the voters, which --voters (NodeBuilder.voters) names, or"
              + " start all members with --coordinator gossip");
      return;
    } else if (restoring == null) {
      node.awaits(state.expected());
    } else if (node.wasOnlyVoter()) {
      restoring.onOnlyVoter(self);
    }
    query();
  }

  private void wake() {
    if (dormant) {
      dormant = false;
      unblockedNanos = host.nowNanos();
      query();
    }
  }

  private Surroundings node() {
    return Invariant.present(surroundings, "the bootstrap service is not attached to its node");
  }

  private void onAsked(Consumer<List<NodeId>> answer) {
    votersCallbacks.add(answer);
    notifyIfDecided();
  }

  private void onAskedForEra(Consumer<Era> answer) {
    eraCallbacks.add(answer);
    notifyIfDecided();
  }

  /// Answers the local callers once the decision is durable.
  private void notifyIfDecided() {
    if (saved.decided()) {
      eraCallbacks.forEach(each -> each.accept(saved.era()));
      eraCallbacks.clear();
    }
    if (saved.decided() && !votersCallbacks.isEmpty()) {
      host.trace(new FoundingTrace.Ended(saved.firstVoters().toString()));
      votersCallbacks.forEach(each -> each.accept(saved.firstVoters()));
      votersCallbacks.clear();
    }
  }

  // -------------------------------------------------------------------------------------- acceptor

  private void serve(byte[] body, Consumer<Outcome> answer) {
    try {
      Proposal proposal = Proposal.CODEC.decode(body);
      wake();
      if (proposal.step() == Step.PREPARE && !saved.decided()) {
        digest = currentDigest();
      }
      List<Holder> holders = knownHolders == null ? List.of() : knownHolders.holders();
      boolean refused = proposal.step() == Step.ACCEPT && !accepts(proposal.era());
      persist(
          refused ? state : state.on(proposal),
          () ->
              answer.accept(new Outcome.Ok(Census.encodeResponse(saved, view(proposal, holders)))));
    } catch (MalformedFrame e) {
      answer.accept(new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason()));
    }
  }

  /// Returns whether this node may accept a proposal with this era. A node agrees to be a voter of
  /// a restored store if and only if it has staged the same backup.
  private boolean accepts(Era era) {
    return restoring == null ? !era.voters().contains(self) : restoring.accepts(era, self);
  }

  private Census.View view(Proposal request, List<Holder> holders) {
    List<Offer> offer =
        restoring == null || saved.decided() ? List.of() : List.of(restoring.offer());
    boolean leads = request.restoring() && !node().ledVoters().isEmpty();
    List<Holder> seeds =
        (request.step() == Step.PREPARE ? node().seeds() : List.<NodeId>of())
            .stream()
                .map(host::member)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(Member::name, NaturalOrder.BY_NAME))
                .limit(SEEDS_MAX)
                .map(Holder::of)
                .toList();
    String voters = saved.decided() ? "" : firstVoters.text();
    List<Holder> current =
        (request.restoring() ? node().knownVoters() : List.<VoterList.Voter>of())
            .stream().map(it -> new Holder(it.id(), it.name())).toList();
    return new Census.View(
        digest, holders, offer, request.restoring(), leads, voters, seeds, current);
  }

  /// Updates the acceptor state and writes it to disk.
  ///
  /// @param then the callback to run once the state is durable
  private void persist(AcceptorState next, Runnable then) {
    if (next.equals(saved) || disk == null) {
      then.run();
      return;
    }
    state = next;
    disk.save(
        AcceptorState.CODEC.encode(next),
        () -> {
          saved = next;
          notifyIfDecided();
          then.run();
        });
  }

  // -------------------------------------------------------------------------- learner and proposer

  /// Polls the members periodically until the value is decided.
  private void query() {
    if (saved.decided()) {
      return;
    }
    timers.set(Step.QUERY, queryJitter.between(PERIOD_NANOS, 2 * PERIOD_NANOS));
    if (!proposing) {
      digest = currentDigest();
      List<NodeId> asked = polling.next(state.voters(), restoring != null);
      broadcast(asked, request(Step.QUERY, Round.NONE), census -> onQueried(asked, census));
    }
  }

  private Proposal request(Step step, Round round) {
    return new Proposal(step, round, List.of(), Era.NONE, restoring != null);
  }

  /// Returns the seed nodes and remembered members that this node has not heard from. It cannot
  /// propose until they respond.
  private List<String> unheard() {
    return restoring == null || restoring.isSizeUnknown() ? node().unheard() : node().silentSeeds();
  }

  /// Returns whether this is a restore with an explicit list of voters. All proposals then have the
  /// same acceptors, so phase 1 need not wait for other members that are down.
  private boolean areVotersNamed() {
    return restoring != null && restoring.namesVoters();
  }

  private boolean mustRespond(Member member) {
    return areVotersNamed() ? member.alive() : member.state() != MemberState.LEFT;
  }

  private List<NodeId> withOtherMembership(Census census, long members) {
    return areVotersNamed() ? List.of() : census.differingFrom(members);
  }

  private long currentDigest() {
    return unheard().isEmpty() ? Census.digest(members()) : Census.INCOMPLETE;
  }

  /// The members that must respond in phase 1, including this node.
  private Set<NodeId> members() {
    Set<NodeId> members = new TreeSet<>();
    host.members().stream().filter(this::mustRespond).forEach(member -> members.add(member.id()));
    return members;
  }

  /// Learns the decision if there is one. Otherwise completes a partial commit, or proposes once
  /// enough candidates are waiting.
  private void onQueried(List<NodeId> asked, Census census) {
    Map<NodeId, AcceptorState> states = census.acceptors();
    if (state.decided() || learnDecision(states.values())) {
      return;
    }
    polling.onQueried(census, self, state.expected());
    noteObjections(census);
    if (hasLostMajority(state.voters())) {
      persist(state.withdraw(), () -> {});
      return;
    }
    report(obstacle(asked, census), census);
    AcceptorState committed = null;
    for (AcceptorState each : states.values()) {
      committed = each.committed() ? each : committed;
    }
    if (state.committed()) {
      long commits =
          state.voters().stream().filter(id -> hasCommittedOwnValue(states.get(id))).count();
      if (commits > state.voters().size() / 2) {
        persist(state.decide(state.voters(), state.era()), () -> {});
      }
    } else if (committed != null && committed.voters().contains(self)) {
      // This node missed the COMMIT, so apply it now. That fails if the node has since promised a
      // later round, in which case a new round is needed.
      persist(state.on(request(Step.COMMIT, committed.accepted())), () -> {});
      if (!state.committed()) {
        proposeIfFirst(committed.voters(), states);
      }
    } else if (restoring != null) {
      List<NodeId> candidates = restoring.candidates(census);
      if (candidates.size() == state.expected()) {
        proposeIfFirst(candidates, states);
      }
    } else if (!isLeftToVoters(committed, states)
        && census.offers().isEmpty()
        && state.expected() > 0) {
      List<NodeId> candidates = candidates(states);
      if (candidates.size() >= state.expected()) {
        proposeIfFirst(candidates.stream().limit(state.expected()).toList(), states);
      }
    }
  }

  /// Whether the voters of a committed value can finish by themselves, since none holds another. A
  /// new proposal would call every member again.
  private static boolean isLeftToVoters(
      @Nullable AcceptorState committed, Map<NodeId, AcceptorState> states) {
    return committed != null
        && states.entrySet().stream()
            .filter(each -> committed.voters().contains(each.getKey()))
            .allMatch(each -> each.getValue().hasSameValue(committed));
  }

  private void noteObjections(Census census) {
    List<NodeId> objectors = new ArrayList<>(withOtherMembership(census, digest));
    objectors.addAll(census.remembering(absentHolders(census)));
    polling.onObjections(census, objectors);
  }

  /// Returns the candidates for the initial voters: the nodes that expect the same N as this node,
  /// sorted by id.
  private List<NodeId> candidates(Map<NodeId, AcceptorState> states) {
    Set<NodeId> candidates = new TreeSet<>();
    states.forEach(
        (id, acceptor) -> {
          if (acceptor.expected() == state.expected()) {
            candidates.add(id);
          } else if (acceptor.expected() > 0 && loggedMismatches.add(id)) {
            host.trace(
                new FoundingTrace.Differs(
                    Names.of(host, List.of(id)), acceptor.expected(), state.expected()));
          }
        });
    if (candidates.size() != candidatesTraced) {
      candidatesTraced = candidates.size();
      host.trace(new FoundingTrace.Waits(candidatesTraced, state.expected()));
    }
    return firstVoters.eligible(candidates);
  }

  /// Whether so many of these voters are dismissed that the rest can never be a majority.
  private boolean hasLostMajority(List<NodeId> voters) {
    long rest = voters.stream().filter(id -> !node().isDismissed(id)).count();
    return !voters.isEmpty() && rest <= voters.size() / 2;
  }

  /// Returns why this node must not propose and what the operator can do about it, or
  /// `Refusal.NONE` if it may propose.
  private Refusal obstacle(List<NodeId> asked, Census census) {
    Refusal conflict = conflict(census);
    if (!conflict.isEmpty()) {
      return conflict;
    }
    List<String> unheard = unheard();
    if (!unheard.isEmpty()) {
      return waitFor(
          "this node has not heard from "
              + Names.abbreviate(unheard)
              + ", which may hold a store: start those nodes, or restart this node without the"
              + " seeds that are permanently lost"
              + (restoring != null && restoring.isSizeUnknown() ? ", and with --expect" : ""));
    }
    List<String> silent =
        host.members().stream()
            .filter(each -> mustRespond(each) && !census.hasAnswered(each.id()))
            .filter(each -> !each.alive() || asked.contains(each.id()))
            .map(Member::name)
            .toList();
    if (!silent.isEmpty()) {
      return waitFor(
          "no answer from "
              + Names.abbreviate(silent)
              + ", which may hold a store: start those nodes, or run `dcore force-leave NODE` for"
              + " any that is permanently lost");
    }
    List<String> absent = absentHolders(census);
    if (!absent.isEmpty()) {
      return waitFor(
          "members remember a store on "
              + Names.abbreviate(absent)
              + ": start those nodes; if a node is permanently lost, run `dcore force-leave NODE`"
              + " or start a new node under its name");
    }
    List<NodeId> others = withOtherMembership(census, digest);
    return others.isEmpty()
        ? Refusal.NONE
        : waitFor(
            "not all seeds and members are known to "
                + Names.of(host, others)
                + ": if this persists, check the logs of those nodes");
  }

  /// Creates a temporary refusal, which applies only until other nodes start or respond.
  private static Refusal waitFor(String reason) {
    return new Refusal(ErrorCode.UNAVAILABLE, reason);
  }

  private Refusal conflict(Census census) {
    return restoring == null ? firstVoters.conflict(census) : restoring.conflict(census);
  }

  /// Returns the names of the remembered holders that are no longer members and have not been
  /// dismissed. During a restore the list is empty, because the old store is being replaced and its
  /// holders no longer matter.
  private List<String> absentHolders(Census census) {
    if (restoring != null) {
      return List.of();
    }
    Set<NodeId> members = members();
    List<String> names = host.members().stream().filter(Member::alive).map(Member::name).toList();
    return census.holders().stream()
        .filter(each -> !members.contains(each.id()) && !node().isDismissed(each.id()))
        .map(Holder::name)
        .filter(name -> !names.contains(name))
        .toList();
  }

  /// Returns the reason for waiting if some voters of the accepted value have left the cluster.
  /// They may have committed that value before they left.
  private Refusal absentVoters() {
    Set<NodeId> members = members();
    List<NodeId> absent =
        state.voters().stream()
            .filter(id -> !members.contains(id) && !node().isDismissed(id))
            .toList();
    return absent.isEmpty()
        ? Refusal.NONE
        : waitFor(
            "a store may already have been created with "
                + Names.of(host, absent)
                + ": start those nodes, or restart this node with an empty directory if they are"
                + " permanently lost");
  }

  private void report(Refusal latest, Census census) {
    obstacle = latest;
    Refusal reason = latest.or(absentVoters());
    if (reason.isEmpty()) {
      reason =
          restoring == null
              ? RestoreRules.pending(host, census).or(firstVoters.missing(census))
              : restoring.missing(census);
    }
    node().blocked(reason.sentence());
    boolean overdue = host.nowNanos() - unblockedNanos > BLOCKED_WARNING_NANOS;
    if (reason.isEmpty() || overdue) {
      unblockedNanos = host.nowNanos();
    }
    if (!reason.isEmpty() && overdue) {
      host.trace(new FoundingTrace.Hangs(reason.sentence()));
    }
  }

  /// Adopts the decision if any respondent knows it.
  ///
  /// @return whether a decision was adopted
  private boolean learnDecision(Collection<AcceptorState> states) {
    for (AcceptorState each : states) {
      if (each.decided()) {
        persist(state.decide(each.voters(), each.era()), () -> {});
        return true;
      }
    }
    return false;
  }

  /// Returns whether the acceptor belongs to a store that this node must not join. For example,
  /// once a node without data has accepted a proposal to restore a backup, it must not join the old
  /// store that the backup replaces.
  private boolean belongsToOtherStore(AcceptorState acceptor) {
    if (restoring != null) {
      return acceptor.decided() && !restoring.mayJoin(acceptor, state, self);
    }
    return acceptor.decided() && acceptor.era().isNone() && !state.era().isNone();
  }

  private boolean hasCommittedOwnValue(@Nullable AcceptorState acceptor) {
    return acceptor != null && acceptor.committed() && acceptor.hasSameValue(state);
  }

  /// Proposes the list if this node is the first responding voter that has not committed. Letting
  /// only that voter propose avoids duelling proposers.
  private void proposeIfFirst(List<NodeId> voters, Map<NodeId, AcceptorState> states) {
    for (NodeId id : voters) {
      AcceptorState acceptor = states.get(id);
      if (acceptor != null && !acceptor.committed()) {
        if (id.equals(self) && !proposing && obstacle.isEmpty()) {
          propose(voters, states.values());
        }
        return;
      }
    }
  }

  /// Starts phase 1 with a round above all that this node has seen.
  private void propose(List<NodeId> voters, Collection<AcceptorState> known) {
    proposing = true;
    long last = known.stream().mapToLong(each -> each.promised().number()).max().orElse(0);
    Round round = new Round(last + 1, self);
    Proposal prepare = request(Step.PREPARE, round);
    broadcast(members(), prepare, census -> onPrepared(round, voters, census));
  }

  /// Picks the value, and starts phase 2 if every member has responded and every acceptor has
  /// promised.
  private void onPrepared(Round round, List<NodeId> proposed, Census census) {
    noteObjections(census);
    Map<NodeId, AcceptorState> states = census.acceptors();
    List<NodeId> voters =
        restoring == null && proposed.size() == state.expected()
            ? firstVoters.choose(candidates(states), proposed.size(), census.seeds())
            : proposed;
    // An earlier value is binding if it is or may be committed: the proposer must adopt it.
    List<AcceptorState> binding =
        states.values().stream()
            .filter(each -> each.committed() || mayBeCommitted(each, states))
            .toList();
    List<NodeId> chosen = binding.isEmpty() ? voters : newest(binding).voters();
    Era fresh = restoring == null ? Era.NONE : restoring.era(voters, census);
    Era era = binding.isEmpty() ? fresh : newest(binding).era();
    // An empty store must not begin while a member waits to restore a backup.
    boolean displacesRestore = binding.isEmpty() && era.isNone() && !census.offers().isEmpty();
    // If the value is already committed, finish deciding it without the voters that were dismissed.
    // Every other voter must respond, because it may have accepted another value in the meantime.
    boolean committed =
        binding.stream()
            .anyMatch(
                each -> each.committed() && each.voters().equals(chosen) && each.era().equals(era));
    List<NodeId> acceptors =
        chosen.stream().filter(id -> !committed || !node().isDismissed(id)).toList();
    if (learnDecision(states.values())
        || displacesRestore
        || (binding.isEmpty() && voters.size() < proposed.size())
        || !isComplete(census)
        || acceptors.size() <= chosen.size() / 2
        || !states.keySet().containsAll(acceptors)
        || states.values().stream().anyMatch(each -> !each.promised().equals(round))) {
      proposing = false;
      return;
    }
    Proposal accept = new Proposal(Step.ACCEPT, round, chosen, era, restoring != null);
    broadcast(acceptors, accept, accepted -> onAccepted(accept, acceptors, accepted.acceptors()));
  }

  /// Whether all members have responded, and none of them knows a node that was not asked.
  private boolean isComplete(Census census) {
    long now = currentDigest();
    return now != Census.INCOMPLETE
        && members().stream().allMatch(census::hasAnswered)
        && absentHolders(census).isEmpty()
        && conflict(census).isEmpty()
        && withOtherMembership(census, now).isEmpty();
  }

  private void onAccepted(
      Proposal accept, List<NodeId> acceptors, Map<NodeId, AcceptorState> states) {
    proposing = false;
    if (acceptors.stream().allMatch(id -> hasAccepted(states.get(id), accept.round()))) {
      broadcast(
          acceptors,
          new Proposal(
              Step.COMMIT, accept.round(), accept.voters(), accept.era(), accept.restoring()),
          _ -> query());
    }
  }

  private static boolean hasAccepted(@Nullable AcceptorState acceptor, Round round) {
    return acceptor != null && acceptor.accepted().equals(round);
  }

  /// The state with the highest accepted round.
  private static AcceptorState newest(Collection<AcceptorState> states) {
    AcceptorState newest = AcceptorState.waiting(0);
    for (AcceptorState each : states) {
      newest = each.accepted().compareTo(newest.accepted()) > 0 ? each : newest;
    }
    return newest;
  }

  /// Returns whether voters that did not respond may have decided an accepted value. A decision
  /// requires that all the value's voters accept it, and that a majority commit it. The silent
  /// voters therefore cannot have decided it if another voter holds a different value, or if they
  /// are a minority. The caller checks separately whether a respondent has committed the value.
  ///
  /// @param states the states of the nodes that responded in phase 1. These nodes now reject the
  ///   round in which the value was proposed.
  private static boolean mayBeCommitted(AcceptorState proposal, Map<NodeId, AcceptorState> states) {
    List<NodeId> voters = proposal.voters();
    List<AcceptorState> promised =
        voters.stream().filter(states::containsKey).map(states::get).toList();
    boolean oneDiffers = promised.stream().anyMatch(each -> !each.hasSameValue(proposal));
    return !voters.isEmpty() && !oneDiffers && promised.size() <= voters.size() / 2;
  }

  /// Sends a request to the nodes, and continues when each has responded or timed out.
  private void broadcast(Collection<NodeId> nodes, Proposal proposal, Consumer<Census> then) {
    byte[] body = Proposal.CODEC.encode(proposal);
    Census census = new Census();
    int[] missing = {nodes.size()};
    for (NodeId node : nodes) {
      host.call(
          node,
          SUBJECT,
          body,
          Math.max(TIMEOUT_NANOS, 2 * node().electionNanos()),
          outcome -> {
            census.add(node, outcome, this::belongsToOtherStore);
            if (--missing[0] == 0) {
              then.accept(census);
            }
          });
    }
  }
}
