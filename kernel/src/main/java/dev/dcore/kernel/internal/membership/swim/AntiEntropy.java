package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.SeedList;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs the join handshake, and decides when and with whom to reconcile member lists (*views*).
/// This corresponds to push/pull in HashiCorp's memberlist. The [Reconciler] performs the exchange.
/// Pings and acks carry a hash of the view, its *digest*. A node reconciles
///
/// - with one partner at a time after it has joined, until it has caught up;
/// - with a peer whose digest keeps differing although there is nothing left to gossip;
/// - with a peer that has restarted;
/// - with members from before its restart, if others restarted at the same time;
/// - periodically with a dead member or a missing seed, so that partitions heal.
///
/// A join request carries the node's *claim*, which is SWIM's Alive message. A seed answers with a
/// *welcome*, which carries a sample of the members. A join can also move this node to the seed's
/// cluster (a *merge*), at an operator's request, because two clusters formed from the same seeds,
/// or because a seed has lost its directory. The node's `ClusterIdGuard` stops the merges that
/// would be accidents.
///
/// Invariant: once a node has caught up and all views agree, it sends only the periodic
/// reconnection attempts.
final class AntiEntropy {
  /// Number of members listed in a welcome. A new member catches up from these members, which
  /// relieves the seed when thousands of nodes join at once.
  private static final int WELCOME_MEMBERS = 24;

  /// After this many intervals without a matching digest, a node reconciles even though it still
  /// has rumors to gossip. Under constant churn, it would otherwise wait forever.
  private static final int CHURN_INTERVALS = 5;

  /// Maximum number of catch-up rounds. Without a limit, catch-up might never end under constant
  /// churn.
  private static final int CATCH_UPS_MAX = 60;

  /// A catch-up partner other than the seed is replaced by a random one after this many rounds.
  /// Each new partner costs two TLS handshakes.
  private static final int ROUNDS_PER_PARTNER = 12;

  /// The number of recent digest comparisons in [#agreements].
  private static final int AGREEMENTS_MAX = 16;

  /// Views count as diverged if less than this fraction of the recent digests matched.
  private static final double AGREEMENT_MIN = 0.5;

  /// If the network is slow when all nodes first start, they can form two separate clusters. To
  /// repair this, a new node may still move to the cluster of a seed that it has never met, for
  /// this long after it started.
  private static final long MERGE_WINDOW_NANOS = Duration.ofMinutes(10).toNanos();

  /// If a seed accepts the connection but does not answer a join request for this long, the problem
  /// is reported. This is longer than the connect timeout.
  private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();

  /// If more addresses than this are unreachable, each reconnect round also tries the member that
  /// died last. With fewer, the random choice soon covers them all.
  private static final int FEW_LOST = 2;

  /// The most members that [#onJoined] contacts. Any one that kept running knows the others.
  private static final int MISSED_MAX = 4;

  private final SwimConfig config;
  private final Self self;
  private final View view;
  private final Reconciler reconciler;
  private final SeedList seeds;

  /// Whether this node belonged to a cluster before it started.
  private boolean wasMemberAtStart;

  /// The addresses that refused this node because they belong to another cluster, oldest first.
  private final SequencedSet<Address> foreign = new LinkedHashSet<>();

  /// The [#foreign] seeds that have also refused an offer to merge, and were reported.
  private final Set<Address> reportedSeeds = new LinkedHashSet<>();

  /// The seed that this node has tried to reconnect to last, and when.
  private @Nullable Address lastSeed;

  private long lastSeedNanos;

  private long startedNanos;

  /// Whether this node started less than [#MERGE_WINDOW_NANOS] ago, as of the last reconnect round.
  private boolean inMergeWindow = true;

  /// The seeds that this node had still never met when it last stopped. See [#unmet].
  private List<Address> unmetBefore = List.of();

  /// The members that were alive when this node last stopped.
  private final Map<NodeId, Address> livingBefore = new LinkedHashMap<>();

  /// Whether this node has admitted another before it was admitted itself.
  private boolean admittedWhileJoining;

  private final Admission admission;

  private final PendingJoins pending = new PendingJoins();

  /// The addresses that have not replied to a join or reconnect, and since when.
  private final Map<Address, Long> awaitingReply = new LinkedHashMap<>();

  /// The last traced outcome per address, so that retries do not repeat it.
  private final Map<Address, String> lastOutcome = new LinkedHashMap<>();

  private final Choice partnerChoice;
  private final Choice welcomeChoice;
  private final Choice deadChoice;
  private final Choice offset;

  /// One bit per recent digest from a ping or ack, set if it matched the local digest.
  private int agreements;

  /// The number of valid bits in [#agreements].
  private int comparisons;

  /// The remaining catch-up rounds; 0 once this node has caught up.
  private int catchUpsLeft;

  /// The partner of the next [#partnerRoundsLeft] catch-up rounds.
  private NodeId partner = NodeId.NONE;

  private int partnerRoundsLeft;

  /// The local digest when it was last checked. It has not changed since [#digestSinceNanos].
  private long digest;

  private long digestSinceNanos;

  /// When a peer's digest last matched.
  private long agreedNanos;

  /// Whether a peer has sent a different digest since digests last matched or the local view last
  /// changed. [#differsSinceNanos] is the time of the first such mismatch.
  private boolean differs;

  private long differsSinceNanos;

  /// Rate-limits the reconciliations that are triggered by a digest mismatch or a peer's restart.
  /// None starts before this time.
  private long nextReconcileNanos = Long.MIN_VALUE;

  /// The member table's digest at the last scan that found no address to reconnect to. The scan is
  /// skipped until the digest changes. Valid only if [#noneLost] is set.
  private long noneLostDigest;

  /// Whether the last scan found no address to reconnect to, and the seeds have not changed since.
  private boolean noneLost;

  /// The first permanent refusal of this node's join, which arrived at [#excludedNanos].
  private SwimEffect.@Nullable Halt exclusion;

  private long excludedNanos;

  AntiEntropy(SwimConfig config, Self self, View view, SeedList seeds, Choices choices) {
    this.config = config;
    this.self = self;
    this.view = view;
    this.reconciler = new Reconciler(view, self, choices);
    this.seeds = seeds;
    this.admission = new Admission(self, view.table());
    this.partnerChoice = choices.choice("reconciliation-partner");
    this.welcomeChoice = choices.choice("welcome-member");
    this.deadChoice = choices.choice("reconnect-target");
    this.offset = choices.choice("reconciliation-offset");
  }

  /// Returns the fraction of recent digests that matched the local one, or 1 if there were none.
  double agreement() {
    return comparisons == 0 ? 1 : (double) Integer.bitCount(agreements) / comparisons;
  }

  /// Returns whether the local view has long been unchanged, and most recent digests still differ
  /// from it. While the view changes, small differences are normal.
  boolean diverged(Step step) {
    trackDigest(step);
    long unchangedNanos = step.nowNanos() - digestSinceNanos;
    return agreement() < AGREEMENT_MIN
        && unchangedNanos >= CHURN_INTERVALS * config.reconcileNanos();
  }

  /// Sends a join request to the next seed, and schedules the retry. Once every seed has been tried
  /// without success, the seeds may all be gone. A request then also goes to a member that joined
  /// through this node.
  void join(Step step) {
    // The refusal may come from a single misconfigured seed, so the others get time to answer.
    if (seeds.rounds() > 0
        && step.nowNanos() - excludedNanos >= SILENCE_NANOS
        && stopsIfExcluded(step)) {
      return;
    }
    Address seed = seeds.next();
    if (seed != null) {
      onSilence(step, seed);
      askToJoin(step, seed);
    }
    if (seeds.rounds() > 0) {
      MemberTable table = view.table();
      for (int member :
          table.pick(
              1,
              partnerChoice,
              slot -> table.participates(slot) && !seeds.all().contains(table.address(slot)))) {
        askToJoin(step, table.address(member));
      }
    }
    step.timerIn(new SwimTimer.JoinRetry(), seeds.waitNanos(config.joinRetryNanos()));
  }

  /// Stops this node if it has been refused permanently, and returns whether it has.
  boolean stopsIfExcluded(Step step) {
    if (exclusion != null) {
      step.effects().add(exclusion);
    }
    return exclusion != null;
  }

  private void askToJoin(Step step, Address member) {
    if (isOnFirstJoin()) {
      pending.add(step.nowNanos(), member, PendingJoins.Cause.FIRST_START);
    }
    sendJoin(step, member, isOnFirstJoin());
  }

  /// Starts a merge that an operator has requested. The request is retried, because a member that
  /// many nodes contact at once may not complete all their TLS handshakes in time.
  void request(Step step, Address member) {
    pending.add(step.nowNanos(), member, PendingJoins.Cause.OPERATOR);
    sendJoin(step, member, true);
    step.timerIn(new SwimTimer.JoinRetry(), config.joinRetryNanos());
  }

  /// Resends each of the operator's join requests, until it is answered or its retries end.
  void retryRequests(Step step) {
    pending.expire(step.nowNanos());
    pending.retried(step.nowNanos()).forEach(each -> sendJoin(step, each, true));
    if (!pending.requested().isEmpty()) {
      step.timerIn(new SwimTimer.JoinRetry(), config.joinRetryNanos());
    }
  }

  PendingJoins pending() {
    return pending;
  }

  /// Reports a seed that stays silent. A seed replies on a new stream to this node's advertised
  /// address, so a wrong address is a likely cause.
  private void onSilence(Step step, Address seed) {
    if (self.phase() == Phase.JOINING
        && step.nowNanos() - awaitingReply.getOrDefault(seed, step.nowNanos()) >= SILENCE_NANOS) {
      String why =
          "it can be reached but does not answer: check that it is not overloaded, and "
              + "that it can reach this node at "
              + self.profile().address();
      traceOutcome(step, seed, why);
      step.effects().add(new SwimEffect.PhaseChanged(Phase.JOINING, seed + ": " + why));
    }
  }

  private void traceOutcome(Step step, Address other, String outcome) {
    if (lastOutcome.size() >= SeedList.SEEDS_MAX) {
      lastOutcome.clear();
    }
    if (!outcome.equals(lastOutcome.put(other, outcome))) {
      step.trace(new SwimTrace.JoinProgress(other, outcome));
    }
  }

  private void sendJoin(Step step, Address member, boolean comesOver) {
    awaitingReply.putIfAbsent(member, step.nowNanos());
    step.trace(new SwimTrace.ReconciliationSent(member, "join", 0));
    step.stream(member, new SwimMessage.Join(self.claim(), comesOver));
  }

  private boolean isOnFirstJoin() {
    return !wasMemberAtStart && self.phase() == Phase.JOINING;
  }

  /// Returns whether this node awaits a welcome from outside its cluster.
  boolean followsWelcome() {
    return isOnFirstJoin() || !pending.isEmpty();
  }

  /// Announces this node's departure to the seeds that have not replied, because they may have
  /// admitted it.
  ///
  /// @return whether there was such a seed
  boolean announceLeave(Step step) {
    for (Address seed : awaitingReply.keySet()) {
      step.stream(seed, reconciler.opening(false));
    }
    return !awaitingReply.isEmpty();
  }

  /// Starts the reconnect rounds, at a random offset so that nodes do not synchronize.
  ///
  /// @param wasMember whether this node belonged to a cluster before it started
  void begin(Step step, boolean wasMember) {
    wasMemberAtStart = wasMember;
    startedNanos = step.nowNanos();
    step.timerIn(new SwimTimer.ReconnectRound(), offset.between(1, config.reconnectNanos()));
  }

  /// Admits or refuses a joining node. The welcome contains a sample of the members. It also
  /// contains any entries about the joiner that the joiner must refute.
  void onJoin(Step step, NodeId sender, SwimMessage.Join join) {
    DecodedClaim joiner = view.read(step, join.claim());
    if (joiner == null || !join.claim().id().equals(sender) || refuseIfInadmissible(step, joiner)) {
      return;
    }
    MemberTable table = view.table();
    int existingSlot = table.slot(sender);
    SwimMessage.StateEntry other =
        mayBeOfCopy(existingSlot, joiner) ? table.stateEntry(existingSlot) : null;
    SwimMessage.StateEntry correction = view.onClaim(step, join.claim());
    if (sender.equals(self.id())) {
      return;
    }
    List<SwimMessage.StateEntry> toRefute = new ArrayList<>();
    if (other != null) {
      toRefute.add(other);
    }
    if (correction != null) {
      toRefute.add(correction);
    }
    admittedWhileJoining |= self.phase() == Phase.JOINING;
    welcome(step, sender, joiner.profile().address(), toRefute);
  }

  /// Contacts remembered members that are still missing. Nodes that restart together can admit each
  /// other, and those that kept running would otherwise stay cut off until a reconnect round.
  void onJoined(Step step) {
    if (admittedWhileJoining) {
      livingBefore.values().stream()
          .filter(each -> !each.equals(self.profile().address()) && !isListed(each))
          .limit(MISSED_MAX)
          .forEach(each -> reconnect(step, each));
    }
  }

  private void welcome(
      Step step, NodeId joiner, Address to, List<SwimMessage.StateEntry> toRefute) {
    MemberTable table = view.table();
    List<SwimMessage.StateEntry> entries = new ArrayList<>();
    entries.add(self.stateEntry());
    entries.addAll(toRefute);
    List<Integer> sample =
        table.pick(
            WELCOME_MEMBERS,
            welcomeChoice,
            slot -> table.state(slot) == MemberState.ALIVE && !table.id(slot).equals(joiner));
    // A full sample starts with its oldest member: see choosePartner.
    (sample.size() < WELCOME_MEMBERS ? sample.stream() : sample.stream().sorted())
        .forEach(slot -> entries.add(table.stateEntry(slot)));
    // If the joiner is listed as not alive, send that entry so that it can refute it.
    int known = table.slot(joiner);
    if (known != MemberTable.NONE && table.state(known) != MemberState.ALIVE) {
      entries.add(table.stateEntry(known));
    }
    step.trace(new SwimTrace.ReconciliationSent(to, "welcome", entries.size()));
    step.stream(to, new SwimMessage.Welcome(entries));
  }

  /// Returns whether another process may be using the joiner's identity, because the data directory
  /// was copied. This is suspected if the table lists the joiner at a different address, or with a
  /// different claim whose incarnation is at least as high. The joiner is then sent the table's
  /// entry, so that it can resolve the conflict ([IdentityConflicts]).
  private boolean mayBeOfCopy(int slot, DecodedClaim joiner) {
    MemberTable table = view.table();
    if (slot == MemberTable.NONE || !table.participates(slot)) {
      return false;
    }
    return !table.address(slot).equals(joiner.profile().address())
        || (table.incarnation(slot) >= joiner.claim().incarnation()
            && !table.claim(slot).equals(joiner.claim()));
  }

  /// Merges a seed's welcome into the view.
  ///
  /// @return whether this node was admitted
  boolean onWelcome(Step step, NodeId sender, SwimMessage.Welcome welcome) {
    Claim seed = welcome.entries().getFirst().claim();
    DecodedClaim known = view.read(step, seed);
    if (known == null || !seed.id().equals(sender)) {
      return false;
    }
    awaitingReply.remove(known.profile().address());
    pending.onAnswered(known.profile().address());
    foreign.remove(askedAs(step, known.profile().address()));
    List<SwimMessage.StateEntry> corrections = new ArrayList<>();
    for (SwimMessage.StateEntry entry : welcome.entries()) {
      SwimMessage.StateEntry answer = view.onEntry(step, entry, false);
      if (answer != null) {
        corrections.add(answer);
      }
    }
    if (!corrections.isEmpty()) {
      send(step, known.profile().address(), "contradiction", reconciler.opening(true, corrections));
    }
    choosePartner(welcome.entries());
    return !seed.left();
  }

  /// A joiner catches up from the seed if the welcome lists all members, and otherwise from the
  /// oldest member of the sample. In a mass join, the partners form a shallow tree below the seed.
  private void choosePartner(List<SwimMessage.StateEntry> welcome) {
    List<NodeId> ids =
        welcome.stream()
            .map(each -> each.claim().id())
            .filter(id -> !id.equals(self.id()))
            .toList();
    partner = ids.size() > WELCOME_MEMBERS ? ids.get(1) : welcome.getFirst().claim().id();
    partnerRoundsLeft = ids.size() > WELCOME_MEMBERS ? ROUNDS_PER_PARTNER : CATCH_UPS_MAX;
  }

  /// Starts the catch-up rounds, because a welcome contains only a sample of the members.
  void catchUp(Step step) {
    catchUpsLeft = CATCH_UPS_MAX;
    armCatchUp(step);
  }

  void onCatchUpRound(Step step) {
    if (catchUpsLeft > 0) {
      catchUpsLeft--;
      for (int slot : catchUpPartner()) {
        open(step, view.table().address(slot), "catch-up", true);
      }
      armCatchUp(step);
    }
  }

  /// Returns the slot of this round's partner, or nothing if no member is alive.
  private List<Integer> catchUpPartner() {
    MemberTable table = view.table();
    int kept = table.slot(partner);
    if (--partnerRoundsLeft > 0 && kept != MemberTable.NONE && table.participates(kept)) {
      return List.of(kept);
    }
    List<Integer> picked =
        table.pick(1, partnerChoice, slot -> table.state(slot) == MemberState.ALIVE);
    picked.forEach(slot -> partner = table.id(slot));
    partnerRoundsLeft = ROUNDS_PER_PARTNER;
    return picked;
  }

  private void armCatchUp(Step step) {
    long intervalNanos = config.catchUpNanos();
    step.timerIn(new SwimTimer.CatchUpRound(), offset.between(intervalNanos / 2, intervalNanos));
  }

  /// Compares the digest on a ping or ack with the local one, after the message's rumors were
  /// applied. Starts a reconciliation if they keep differing. A digest of 0 means that none was
  /// sent.
  void onDigest(Step step, NodeId sender, long peerDigest) {
    if (peerDigest == 0) {
      return;
    }
    long localDigest = view.digest();
    boolean same = localDigest == peerDigest;
    agreements = (agreements << 1 | (same ? 1 : 0)) & (1 << AGREEMENTS_MAX) - 1;
    comparisons = Math.min(comparisons + 1, AGREEMENTS_MAX);
    trackDigest(step);
    if (same) {
      onDigestsMatch(step);
      return;
    }
    if (!differs) {
      differs = true;
      differsSinceNanos = step.nowNanos();
    }
    int slot = view.table().slot(sender);
    boolean isUp = self.phase() == Phase.UP || self.phase() == Phase.DRAINING;
    if (slot == MemberTable.NONE || !isUp || step.nowNanos() < nextReconcileNanos) {
      return;
    }
    long interval = config.reconcileNanos();
    // A rumor in flight also makes digests differ, but for less than an interval.
    boolean quiescent = view.rumors().isEmpty() && step.nowNanos() - differsSinceNanos >= interval;
    boolean overdue =
        catchUpsLeft == 0 && step.nowNanos() - agreedNanos >= CHURN_INTERVALS * interval;
    if (quiescent || overdue) {
      nextReconcileNanos = step.nowNanos() + (quiescent ? interval : CHURN_INTERVALS * interval);
      open(step, view.table().address(slot), "difference", true);
    }
  }

  /// Reconciles with a restarted member. It may have forgotten all others, but still acks their
  /// pings.
  void onRestarted(Step step, NodeId member) {
    MemberTable table = view.table();
    int slot = table.slot(member);
    if (slot != MemberTable.NONE
        && table.participates(slot)
        && self.phase() == Phase.UP
        && view.rumors().isEmpty()
        && step.nowNanos() >= nextReconcileNanos) {
      nextReconcileNanos = step.nowNanos() + config.reconcileNanos();
      open(step, table.address(slot), "restart", true);
    }
  }

  /// Contacts one random dead member, or one seed that is not a live member.
  void onReconnectRound(Step step) {
    step.timerIn(new SwimTimer.ReconnectRound(), config.reconnectNanos());
    if (self.phase() != Phase.JOINING) {
      pending.endFirstStart(_ -> true);
    }
    pending.expire(step.nowNanos());
    inMergeWindow = step.nowNanos() - startedNanos < MERGE_WINDOW_NANOS;
    if (noneLost && view.table().digest() == noneLostDigest) {
      return;
    }
    List<Address> lost = lost();
    noneLost = lost.isEmpty();
    if (noneLost) {
      noneLostDigest = view.table().digest();
    } else {
      Address target = lost.get(deadChoice.below(lost.size()));
      reconnect(step, target);
      if (lost.size() > FEW_LOST) {
        reconnectLatest(step, lost, target);
      }
      // A recreated seed delays its bootstrap until it is contacted, however many members are dead.
      List<Address> wanted = seeds.wanted();
      if (!wanted.isEmpty()
          && !wanted.contains(target)
          && wanted.stream().noneMatch(this::isMember)) {
        reconnect(step, wanted.get(deadChoice.below(wanted.size())));
      }
    }
  }

  /// Contacts the member that died last, unless the randomly chosen target died at about the same
  /// time. With random choice alone, a partition would heal more slowly the more long-dead members
  /// the table has.
  private void reconnectLatest(Step step, List<Address> lost, Address randomTarget) {
    MemberTable table = view.table();
    Address latest = randomTarget;
    long latestNanos = Long.MIN_VALUE;
    long targetDiedNanos = Long.MIN_VALUE;
    for (int slot = 0; slot < table.slots(); slot++) {
      if (table.has(slot) && table.state(slot) == MemberState.DEAD) {
        long diedNanos = table.sinceNanos(slot);
        if (table.address(slot).equals(randomTarget)) {
          targetDiedNanos = Math.max(targetDiedNanos, diedNanos);
        } else if (diedNanos > latestNanos) {
          latest = table.address(slot);
          latestNanos = diedNanos;
        }
      }
    }
    if (latestNanos > targetDiedNanos + config.reconnectNanos() && lost.contains(latest)) {
      reconnect(step, latest);
    }
  }

  private void reconnect(Step step, Address target) {
    boolean isSeed = seeds.wanted().contains(target);
    if (isSeed) {
      lastSeed = target;
      lastSeedNanos = step.nowNanos();
    }
    if (isUnmet(target) || (isSeed && foreign.contains(target))) {
      // Without `comesOver`, only a seed that has been recreated accepts.
      pending.add(step.nowNanos(), target, PendingJoins.Cause.UNMET_SEED);
      sendJoin(step, target, isUnmet(target));
    } else {
      awaitingReply.putIfAbsent(target, step.nowNanos());
      open(step, target, "reconnect", false);
    }
  }

  /// Returns the seeds that this node has never met, and whose cluster it would still merge with.
  List<Address> unmet() {
    return seeds.wanted().stream().filter(this::isUnmet).toList();
  }

  /// Restores the [#unmet] seeds of the previous run.
  void recall(List<Address> unmet) {
    unmetBefore = List.copyOf(unmet);
  }

  /// Returns whether to offer a merge to the node at this address. If the address is listed and
  /// also foreign, the listed member may have started again with an empty directory.
  private boolean isUnmet(Address seed) {
    return mayMergeWith(seed) && (foreign.contains(seed) || !isListed(seed));
  }

  /// Returns whether this node may still move to the seed's cluster, on the assumption that a new
  /// cluster accidentally formed as two halves.
  private boolean mayMergeWith(Address seed) {
    return inMergeWindow
        && (!wasMemberAtStart || unmetBefore.contains(seed))
        && seeds.wanted().contains(seed);
  }

  /// Returns the addresses to reconnect to: dead members, and seeds that are not live members.
  private List<Address> lost() {
    List<Address> lost = new ArrayList<>();
    MemberTable table = view.table();
    if (table.dead() > 0) {
      for (int slot = 0; slot < table.slots(); slot++) {
        if (table.has(slot) && table.state(slot) == MemberState.DEAD) {
          lost.add(table.address(slot));
        }
      }
    }
    forgetRemembered();
    for (Address seed : seeds.all()) {
      if (!isMember(seed) && !lost.contains(seed)) {
        lost.add(seed);
      }
    }
    // An address may have returned to this cluster.
    for (int slot = 0; slot < table.slots() && !foreign.isEmpty(); slot++) {
      if (table.has(slot) && table.state(slot) == MemberState.ALIVE) {
        foreign.remove(table.address(slot));
      }
    }
    lost.removeIf(each -> foreign.contains(each) && !seeds.wanted().contains(each));
    reportedSeeds.retainAll(foreign);
    return lost;
  }

  /// Called when the seeds change, because a new one may not be a member.
  void onSeedsFound() {
    noneLost = false;
  }

  /// Adds the members that were alive when this node last stopped to the seed list.
  void remember(List<MembersSnapshot.Living> living) {
    seeds.remember(living.stream().map(MembersSnapshot.Living::address).toList());
    living.forEach(each -> livingBefore.put(each.id(), each.address()));
  }

  /// Removes from the seed list the remembered members that are back in the member table, or whose
  /// addresses another live member has. A departed predecessor at such an address proves nothing.
  private void forgetRemembered() {
    if (!seeds.remembersOthers()) {
      return;
    }
    MemberTable table = view.table();
    Set<Address> known = new LinkedHashSet<>();
    for (int slot = 0; slot < table.slots(); slot++) {
      if (table.has(slot)
          && (table.participates(slot) || livingBefore.containsKey(table.id(slot)))) {
        known.add(table.address(slot));
      }
    }
    seeds.forget(known);
  }

  void onReconcile(Step step, NodeId sender, SwimMessage.Reconcile message) {
    try {
      reconcile(step, sender, message);
    } catch (MalformedFrame e) {
      step.trace(new SwimTrace.ClaimUnreadable(sender.toString(), e.reason()));
    }
  }

  private void reconcile(Step step, NodeId sender, SwimMessage.Reconcile message)
      throws MalformedFrame {
    DecodedClaim peer = view.read(step, message.claim());
    if (peer == null || !message.claim().id().equals(sender)) {
      return;
    }
    boolean unknown = view.table().slot(sender) == MemberTable.NONE;
    if (unknown && message.opening() && refuseIfInadmissible(step, peer)) {
      return;
    }
    awaitingReply.remove(peer.profile().address());
    SwimMessage.Reconcile answer = reconciler.answer(step, message);
    if (message.digest() == view.digest()) {
      onDigestsMatch(step);
    }
    if (answer != null && !message.claim().left()) {
      send(step, peer.profile().address(), "answer", answer);
    }
  }

  void onJoinRefused(Step step, NodeId sender, Address from, SwimMessage.JoinRefused refused) {
    Address seed = refused.seed().orElse(from);
    List<Address> retried = pending.retried(step.nowNanos());
    if (refused.foreign()
        && self.phase() != Phase.JOINING
        && !retried.contains(seed)
        && welcomeAgain(step, sender)) {
      return;
    }
    pending.onAnswered(seed);
    if (refused.foreign() && self.phase() != Phase.JOINING) {
      // The address belongs to another cluster, so stop reconnecting to it, unless it is a seed.
      // If a member of our cluster returns to that address, it will rejoin on its own.
      Address asked = askedAs(step, seed);
      boolean first = foreign.add(asked);
      foreign.add(seed);
      while (foreign.size() > SeedList.SEEDS_MAX) {
        foreign.removeFirst();
      }
      onForeign(step, asked, first);
      // Always report the refusal if a merge was requested. For periodic reconnects, report only
      // the first refusal.
      if (!first && retried.isEmpty()) {
        return;
      }
    }
    // Reset the silence timeout of all pending addresses, because the refusing seed may have been
    // contacted under a different address than it advertises.
    awaitingReply.replaceAll((_, _) -> step.nowNanos());
    traceOutcome(step, seed, "refused: " + refused.reason());
    String why = seed + " refuses: " + refused.reason();
    if (refused.permanent() && exclusion == null && self.phase() == Phase.JOINING) {
      exclusion = new SwimEffect.Halt(why);
      excludedNanos = step.nowNanos();
    }
    step.effects()
        .add(
            self.phase() == Phase.JOINING
                ? new SwimEffect.PhaseChanged(Phase.JOINING, why)
                : new SwimEffect.JoinRefused(why));
  }

  /// Returns the address under which this node has probably contacted a node that answers. A seed
  /// may be listed under another address than it advertises.
  private Address askedAs(Step step, Address advertised) {
    return lastSeed != null
            && step.nowNanos() - lastSeedNanos < SILENCE_NANOS
            && !seeds.wanted().contains(advertised)
            && !isListed(lastSeed)
        ? lastSeed
        : advertised;
  }

  /// Offers a merge to a seed that answers for another cluster, and warns if it refuses again.
  private void onForeign(Step step, Address address, boolean first) {
    if (!seeds.wanted().contains(address) || isMember(address)) {
      return;
    }
    if (first) {
      reconnect(step, address);
    } else if (reportedSeeds.add(address)) {
      step.trace(
          new SwimTrace.ForeignSeed(
              address,
              "this seed belongs to another cluster, which new nodes may join instead of this one:"
                  + " correct the seeds, or merge the clusters with `dcore join "
                  + address
                  + "`; if the seed has begun a store by mistake, stop its cluster and start those"
                  + " nodes with empty directories and a running member as a seed"));
    }
  }

  /// Repeats the welcome of a node that says it belongs to another cluster, although this cluster
  /// lists its id. Such a node was admitted, but its welcome was lost.
  ///
  /// @return false if the node is not listed, has left, or no longer waits for the welcome
  private boolean welcomeAgain(Step step, NodeId node) {
    MemberTable table = view.table();
    int slot = table.slot(node);
    if (slot == MemberTable.NONE
        || node.equals(self.id())
        || table.state(slot) == MemberState.LEFT
        || (table.state(slot) == MemberState.DEAD
            && step.nowNanos() - table.sinceNanos(slot) >= PendingJoins.LATE_WELCOME_NANOS)) {
      return false;
    }
    welcome(step, node, table.address(slot), List.of());
    return true;
  }

  void onStreamClosed(Step step, Address to, String reason) {
    pending.endFirstStart(to::equals);
    int slot = view.table().slot(partner);
    if (slot != MemberTable.NONE && view.table().address(slot).equals(to)) {
      partnerRoundsLeft = 0;
    }
    if (awaitingReply.remove(to) != null && self.phase() == Phase.JOINING) {
      traceOutcome(step, to, "no answer: " + reason);
    }
  }

  /// Notes the time if the local digest has changed.
  private void trackDigest(Step step) {
    long localDigest = view.digest();
    if (localDigest != digest) {
      digest = localDigest;
      digestSinceNanos = step.nowNanos();
      differs = false;
    }
  }

  private void onDigestsMatch(Step step) {
    agreedNanos = step.nowNanos();
    differs = false;
    trackDigest(step);
    // When many nodes start at once, two incomplete views can match. So end the catch-up only if
    // the local view has also been unchanged for a whole interval.
    if (step.nowNanos() - digestSinceNanos >= config.reconcileNanos()) {
      catchUpsLeft = 0;
    }
  }

  /// Returns whether a member in any state has this address.
  private boolean isListed(Address address) {
    MemberTable table = view.table();
    return table.find(slot -> table.address(slot).equals(address)) != MemberTable.NONE;
  }

  /// Returns whether an alive or suspect member has this address.
  private boolean isMember(Address address) {
    MemberTable table = view.table();
    return table.find(slot -> table.participates(slot) && table.address(slot).equals(address))
        != MemberTable.NONE;
  }

  private boolean refuseIfInadmissible(Step step, DecodedClaim joiner) {
    Admission.Refusal refusal = admission.refusal(joiner.claim().id(), joiner.profile());
    if (refusal != null) {
      Address to = joiner.profile().address();
      // A node that is joining itself may be the one with the wrong coordinator.
      boolean permanent =
          refusal instanceof Admission.OtherCoordinator && self.phase() != Phase.JOINING;
      Optional<Address> seed = Optional.of(self.profile().address());
      step.stream(to, new SwimMessage.JoinRefused(seed, refusal.message(), false, permanent));
      traceOutcome(step, to, "turned away: " + refusal.message());
    }
    return refusal != null;
  }

  private void open(Step step, Address to, String reason, boolean differs) {
    send(step, to, reason, reconciler.opening(differs));
  }

  private static void send(Step step, Address to, String reason, SwimMessage.Reconcile message) {
    step.trace(new SwimTrace.ReconciliationSent(to, reason, message.entries().size()));
    step.stream(to, message);
  }
}
