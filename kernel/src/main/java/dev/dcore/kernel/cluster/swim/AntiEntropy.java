package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.seeding.SeedList;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MalformedFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Chooses when to reconcile views over streams, and with which member: a newcomer with random
/// members until it knows what they know; any node with a peer whose digest stays different though
/// there are no more rumors; and now and then with the dead and the seeds, so that partitions heal.
/// The exchange itself is the [Reconciler]'s.
///
/// Invariant: while all views are the same, it sends nothing but the tries of the dead.
final class AntiEntropy {
  /// The number of members that a newcomer is told of: enough to ask others than the seed, which
  /// thousands may ask in one second.
  private static final int WELCOME_MEMBERS = 24;

  /// A view that changes all the time has to be reconciled, too, if more rarely: after so many
  /// intervals without a peer that agrees.
  private static final int PATIENCE_INTERVALS = 5;

  /// A newcomer gives up catching up after so many tries: in a cluster that changes all the time no
  /// two views may be the same for long.
  private static final int CATCH_UPS_MAX = 60;

  /// Of so many digests this node remembers whether they were its own at that moment.
  private static final int AGREEMENTS_MAX = 16;

  /// Views diverge when less than this share of the peers heard last hold this node's.
  private static final double AGREEMENT_MIN = 0.5;

  /// The time in which a new cluster still merges with others that its members were told of and
  /// have never met, as when a switch was slow at the first start of all.
  private static final long BEGINS_NANOS = Duration.ofMinutes(10).toNanos();

  /// A seed that took the request, and is silent for longer than a connection may take, is told of.
  private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();

  private final SwimConfig config;
  private final Self self;
  private final View view;
  private final Reconciler reconciler;
  private final SeedList seeds;
  private boolean settled;
  private final Set<Address> foreign = new LinkedHashSet<>();
  private long beganNanos;

  /// Whether [#BEGINS_NANOS] have not passed since this node started.
  private boolean young = true;

  /// The seeds that this node was still looking for when it stopped.
  private List<Address> unmetBefore = List.of();

  private final Admission admission;

  /// Since when an answer is awaited of each.
  private final Map<Address, Long> asked = new LinkedHashMap<>();

  /// Those of them to whose clusters this node said it goes over. They take it for a member, so it
  /// follows also when another one has let it in meanwhile: else two clusters begin that list each
  /// other's members.
  private final Set<Address> promised = new LinkedHashSet<>();

  /// The last that was said of each, so that a try every second is told once.
  private final Map<Address, String> progress = new LinkedHashMap<>();

  private final Choice partnerChoice;
  private final Choice welcomeChoice;
  private final Choice deadChoice;
  private final Choice offset;

  /// Whether this node was told to join another, which has not welcomed it yet.
  private boolean merging;

  /// One bit for each of the last digests that came with pings and acks.
  private int agreements;

  private int agreementsHeard;
  private int catchUpsLeft;
  private long digest;
  private long digestSinceNanos;
  private long agreedNanos;

  /// Whether all digests heard were others since one was the same, and when the first was.
  private boolean differs;

  private long differsSinceNanos;
  private long nextNanos = Long.MIN_VALUE;

  /// The digest of the last view without dead members in which every seed was a member.
  private long wholeDigest;

  private boolean whole;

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

  /// The share of the peers heard last that hold just this node's view, from 0 to 1; 1 when none
  /// was heard.
  double agreement() {
    return agreementsHeard == 0 ? 1 : (double) Integer.bitCount(agreements) / agreementsHeard;
  }

  /// Whether this node's view is at rest, and most of the peers heard last hold another one. While
  /// it changes, others differ by what is on its way, which is little.
  boolean diverged(Step step) {
    follow(step);
    long restNanos = step.nowNanos() - digestSinceNanos;
    return agreement() < AGREEMENT_MIN
        && restNanos >= PATIENCE_INTERVALS * config.reconciliation().intervalNanos();
  }

  /// Asks one seed, and with every further try the next one, until one answers. When none did, also
  /// one of those that came in through this node: they are up, and may be all that are left.
  void join(Step step) {
    Address seed = seeds.next();
    if (seed != null) {
      onSilence(step, seed);
      ask(step, seed);
    }
    if (seeds.rounds() > 0) {
      MemberTable table = view.table();
      for (int member :
          table.pick(
              1,
              partnerChoice,
              slot -> table.participates(slot) && !seeds.all().contains(table.address(slot)))) {
        ask(step, table.address(member));
      }
    }
    step.timerIn(new SwimTimer.JoinRetry(), seeds.waitNanos(config.lifecycle().joinRetryNanos()));
  }

  /// Asks that one, once, because an operator says so; this node may be up, and among others.
  void join(Step step, Address member) {
    merging = true;
    ask(step, member);
  }

  /// Whether an operator wanted the welcome that has come.
  boolean takeMerging() {
    boolean wanted = merging;
    merging = false;
    return wanted;
  }

  /// A seed answers on a stream of its own, to the address that this node advertises.
  private void onSilence(Step step, Address seed) {
    if (self.phase() == Phase.JOINING
        && step.nowNanos() - asked.getOrDefault(seed, step.nowNanos()) >= SILENCE_NANOS) {
      String why =
          "it can be reached but does not answer: check that it is not overloaded, and "
              + "that it can reach this node at "
              + self.profile().address();
      tell(step, seed, why);
      step.effects().add(new SwimEffect.PhaseChanged(Phase.JOINING, seed + ": " + why));
    }
  }

  private void tell(Step step, Address other, String outcome) {
    if (progress.size() >= SeedList.SEEDS_MAX) {
      progress.clear();
    }
    if (!outcome.equals(progress.put(other, outcome))) {
      step.trace(new SwimTrace.JoinProgress(other, outcome));
    }
  }

  private void ask(Step step, Address member) {
    asked.putIfAbsent(member, step.nowNanos());
    step.trace(new SwimTrace.ReconciliationSent(member, "join", 0));
    if (comesOver()) {
      promised.add(member);
    }
    step.stream(member, new SwimMessage.Join(self.claim(), comesOver()));
  }

  /// Whether this node goes over to the cluster of a member that lets it in: while it begins, or
  /// because an operator wants it.
  boolean comesOver() {
    return merging || (!settled && self.phase() == Phase.JOINING);
  }

  /// Whether a member that lets this node in takes it over to its cluster.
  boolean followsWelcome() {
    return comesOver() || !promised.isEmpty();
  }

  /// A node that seeds may have let in, though their answer has not come, tells them that it goes.
  ///
  /// @return whether there is any node to tell
  boolean farewell(Step step) {
    for (Address seed : asked.keySet()) {
      step.stream(seed, reconciler.opening(false));
    }
    return !asked.isEmpty();
  }

  /// Begins the tries of the dead, each node at its own random time within the period.
  ///
  /// @param settledBefore whether this node belonged to a cluster before it started
  void begin(Step step, boolean settledBefore) {
    settled = settledBefore;
    beganNanos = step.nowNanos();
    step.timerIn(
        new SwimTimer.ReconnectRound(),
        offset.between(1, config.reconciliation().reconnectNanos()));
  }

  void onJoin(Step step, NodeId sender, SwimMessage.Join join) {
    DecodedClaim joiner = view.read(step, join.claim());
    if (joiner == null || !join.claim().id().equals(sender) || refuses(step, joiner)) {
      return;
    }
    MemberTable table = view.table();
    int before = table.slot(sender);
    boolean elsewhere =
        before != MemberTable.NONE
            && table.participates(before)
            && !table.address(before).equals(joiner.profile().address());
    SwimMessage.StateEntry other = elsewhere ? table.stateEntry(before) : null;
    SwimMessage.StateEntry late = view.onClaim(step, join.claim());
    if (sender.equals(self.id())) {
      return;
    }
    List<SwimMessage.StateEntry> entries = new ArrayList<>();
    entries.add(self.stateEntry());
    if (other != null) {
      entries.add(other); // It may run there as well, see IdentityConflicts.
    }
    if (late != null) {
      entries.add(late);
    }
    for (int slot :
        table.pick(
            WELCOME_MEMBERS,
            welcomeChoice,
            slot -> table.state(slot) == MemberState.ALIVE && !table.id(slot).equals(sender))) {
      entries.add(table.stateEntry(slot));
    }
    // If the joiner is listed as not alive, send that entry so that it can refute it.
    int known = table.slot(sender);
    if (known != MemberTable.NONE && table.state(known) != MemberState.ALIVE) {
      entries.add(table.stateEntry(known));
    }
    Address to = joiner.profile().address();
    step.trace(new SwimTrace.ReconciliationSent(to, "welcome", entries.size()));
    step.stream(to, new SwimMessage.Welcome(entries));
  }

  /// @return whether the node is let in
  boolean onWelcome(Step step, NodeId sender, SwimMessage.Welcome welcome) {
    Claim seed = welcome.entries().getFirst().claim();
    DecodedClaim known = view.read(step, seed);
    if (known == null || !seed.id().equals(sender)) {
      return false;
    }
    asked.remove(known.profile().address());
    promised.remove(known.profile().address());
    List<SwimMessage.StateEntry> late = new ArrayList<>();
    for (SwimMessage.StateEntry entry : welcome.entries()) {
      SwimMessage.StateEntry answer = view.onEntry(step, entry, false);
      if (answer != null) {
        late.add(answer);
      }
    }
    if (!late.isEmpty()) {
      send(step, known.profile().address(), "contradiction", reconciler.opening(true, late));
    }
    return !seed.left();
  }

  /// A node that was just let in knows but a few.
  void catchUp(Step step) {
    catchUpsLeft = CATCH_UPS_MAX;
    armCatchUp(step);
  }

  void onCatchUpRound(Step step) {
    if (catchUpsLeft > 0) {
      catchUpsLeft--;
      MemberTable table = view.table();
      for (int partner :
          table.pick(1, partnerChoice, slot -> table.state(slot) == MemberState.ALIVE)) {
        open(step, table.address(partner), "catch-up", true);
      }
      armCatchUp(step);
    }
  }

  private void armCatchUp(Step step) {
    long pace = config.reconciliation().catchUpNanos();
    step.timerIn(new SwimTimer.CatchUpRound(), offset.between(pace / 2, pace));
  }

  /// A digest came with a ping or an ack, whose rumors were taken in; 0 if none did.
  void onDigest(Step step, NodeId sender, long theirs) {
    if (theirs == 0) {
      return;
    }
    long own = view.digest();
    boolean same = own == theirs;
    agreements = (agreements << 1 | (same ? 1 : 0)) & (1 << AGREEMENTS_MAX) - 1;
    agreementsHeard = Math.min(agreementsHeard + 1, AGREEMENTS_MAX);
    follow(step);
    if (same) {
      agreed(step);
      return;
    }
    if (!differs) {
      differs = true;
      differsSinceNanos = step.nowNanos();
    }
    int slot = view.table().slot(sender);
    boolean takesPart = self.phase() == Phase.UP || self.phase() == Phase.DRAINING;
    if (slot == MemberTable.NONE || !takesPart || step.nowNanos() < nextNanos) {
      return;
    }
    long interval = config.reconciliation().intervalNanos();
    // A rumor on its way here makes a difference, too, and is gone before the interval is.
    boolean settled = view.rumors().isEmpty() && step.nowNanos() - differsSinceNanos >= interval;
    boolean tired = step.nowNanos() - agreedNanos >= PATIENCE_INTERVALS * interval;
    if (settled || tired) {
      nextNanos = step.nowNanos() + (settled ? interval : PATIENCE_INTERVALS * interval);
      open(step, view.table().address(slot), "difference", true);
    }
  }

  /// A member that has started again may have forgotten all others, and answers their pings all the
  /// same.
  void onRestarted(Step step, NodeId member) {
    MemberTable table = view.table();
    int slot = table.slot(member);
    if (slot != MemberTable.NONE
        && table.participates(slot)
        && self.phase() == Phase.UP
        && view.rumors().isEmpty()
        && step.nowNanos() >= nextNanos) {
      nextNanos = step.nowNanos() + config.reconciliation().intervalNanos();
      open(step, table.address(slot), "restart", true);
    }
  }

  /// Tries one member that is dead here, or one seed that is no member.
  void onReconnectRound(Step step) {
    step.timerIn(new SwimTimer.ReconnectRound(), config.reconciliation().reconnectNanos());
    if (self.phase() != Phase.JOINING) {
      promised.clear();
    }
    young = step.nowNanos() - beganNanos < BEGINS_NANOS;
    if (whole && view.table().digest() == wholeDigest) {
      return;
    }
    List<Address> lost = lost();
    whole = lost.isEmpty();
    if (whole) {
      wholeDigest = view.table().digest();
    } else {
      Address target = lost.get(deadChoice.below(lost.size()));
      if (isUnmet(target)) {
        join(step, target);
      } else {
        asked.putIfAbsent(target, step.nowNanos());
        open(step, target, "reconnect", false);
      }
    }
  }

  /// The seeds that this node has never met, and whose cluster it would still merge with.
  List<Address> unmet() {
    return seeds.wanted().stream().filter(this::isUnmet).toList();
  }

  void recall(List<Address> unmet) {
    unmetBefore = List.copyOf(unmet);
  }

  private boolean isUnmet(Address seed) {
    return mayMergeWith(seed) && (foreign.contains(seed) || !isListed(seed));
  }

  /// Whether a seed that belongs to another cluster may be the other half of this new one.
  private boolean mayMergeWith(Address seed) {
    return young && (!settled || unmetBefore.contains(seed)) && seeds.wanted().contains(seed);
  }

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
    lost.removeIf(each -> foreign.contains(each) && !mayMergeWith(each));
    return lost;
  }

  /// Other seeds are named now, and may not be members.
  void onSeedsFound() {
    whole = false;
  }

  /// Members that are known again need not be remembered.
  private void forgetRemembered() {
    if (!seeds.remembersOthers()) {
      return;
    }
    MemberTable table = view.table();
    Set<Address> known = new LinkedHashSet<>();
    for (int slot = 0; slot < table.slots(); slot++) {
      if (table.has(slot)) {
        known.add(table.address(slot));
      }
    }
    seeds.forget(known);
  }

  void onReconcile(Step step, NodeId sender, SwimMessage.Reconcile heard) {
    try {
      reconcile(step, sender, heard);
    } catch (MalformedFrame e) {
      step.trace(new SwimTrace.ClaimUnreadable(sender.toString(), e.reason()));
    }
  }

  private void reconcile(Step step, NodeId sender, SwimMessage.Reconcile heard)
      throws MalformedFrame {
    DecodedClaim peer = view.read(step, heard.claim());
    if (peer == null || !heard.claim().id().equals(sender)) {
      return;
    }
    boolean stranger = view.table().slot(sender) == MemberTable.NONE;
    if (stranger && heard.opening() && refuses(step, peer)) {
      return;
    }
    asked.remove(peer.profile().address());
    SwimMessage.Reconcile answer = reconciler.answer(step, heard);
    if (heard.digest() == view.digest()) {
      agreed(step);
    }
    if (answer != null && !heard.claim().left()) {
      send(step, peer.profile().address(), "answer", answer);
    }
  }

  void onJoinRefused(Step step, Address from, SwimMessage.JoinRefused refused) {
    Address seed = refused.seed().orElse(from);
    if (refused.foreign() && self.phase() != Phase.JOINING) {
      // Its members come back by themselves when they are there again.
      boolean news = foreign.size() < SeedList.SEEDS_MAX && foreign.add(seed);
      // An operator who asks is answered every time.
      if (!takeMerging() && !news) {
        return;
      }
    }
    asked.replaceAll((_, _) -> step.nowNanos()); // It may have been asked by another address.
    tell(step, seed, "refused: " + refused.reason());
    String why = seed + " refuses: " + refused.reason();
    step.effects()
        .add(
            self.phase() == Phase.JOINING
                ? new SwimEffect.PhaseChanged(Phase.JOINING, why)
                : new SwimEffect.JoinRefused(why));
  }

  void onStreamClosed(Step step, Address to, String reason) {
    promised.remove(to);
    if (asked.remove(to) != null && self.phase() == Phase.JOINING) {
      tell(step, to, "no answer: " + reason);
    }
  }

  /// Since when this node's view is what it is.
  private void follow(Step step) {
    long own = view.digest();
    if (own != digest) {
      digest = own;
      digestSinceNanos = step.nowNanos();
      differs = false;
    }
  }

  private void agreed(Step step) {
    agreedNanos = step.nowNanos();
    differs = false;
    follow(step);
    // While many start, two that know the same few know next to nothing.
    if (step.nowNanos() - digestSinceNanos >= config.reconciliation().intervalNanos()) {
      catchUpsLeft = 0;
    }
  }

  /// Whether a member is or was there, alive or not.
  private boolean isListed(Address address) {
    MemberTable table = view.table();
    return table.find(slot -> table.address(slot).equals(address)) != MemberTable.NONE;
  }

  private boolean isMember(Address address) {
    MemberTable table = view.table();
    return table.find(slot -> table.participates(slot) && table.address(slot).equals(address))
        != MemberTable.NONE;
  }

  private boolean refuses(Step step, DecodedClaim joiner) {
    String reason = admission.refusal(joiner.claim().id(), joiner.profile());
    if (reason != null) {
      Address to = joiner.profile().address();
      step.stream(to, new SwimMessage.JoinRefused(self.profile().address(), reason));
      tell(step, to, "turned away: " + reason);
    }
    return reason != null;
  }

  private void open(Step step, Address to, String reason, boolean differs) {
    send(step, to, reason, reconciler.opening(differs));
  }

  private static void send(Step step, Address to, String reason, SwimMessage.Reconcile message) {
    step.trace(new SwimTrace.ReconciliationSent(to, reason, message.entries().size()));
    step.stream(to, message);
  }
}
