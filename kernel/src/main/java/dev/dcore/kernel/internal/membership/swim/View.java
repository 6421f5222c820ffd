package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.swim.Accusation.Verdict;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// This node's member list, and SWIM's rules for updating it. Applies every [Claim] (SWIM's Alive
/// message) and [Accusation] (Suspect or Confirm) to the [MemberTable], in which a *slot* is a
/// member's row. For each change it emits the member event, queues the rumor for gossip, starts or
/// ends the suspicion, and records the [Evidence] that explains the change. An accusation against
/// this node is refuted instead (SWIM section 4.2). Of two rumors about a member, the newer one has
/// the higher *rank*, a number that combines incarnation and state.
///
/// This class also turns failed probes into suspicions and expired suspicions into deaths, and
/// forwards [GrayReport]s. A gray report, or *doubt*, says that most of one member's direct pings
/// to another fail.
///
/// Invariant: a stale rumor changes nothing in the table and is not forwarded, so every rumor
/// eventually stops circulating.
final class View {
  private final SwimConfig config;
  private final Self self;
  private final MemberTable table;
  private final ProbeOrder order;
  private final RumorQueue rumors;
  private final Reaper reaper;
  private final IdentityConflicts conflicts;
  private final DecodedClaim.Decoder decoder;
  private final LocalHealth health;
  private final Suspicions suspicions;
  private final GrayReports doubts = new GrayReports();
  private final SeenRumors seen = new SeenRumors();

  /// The members that became suspect during this step because another node accused them. This node
  /// may probe them immediately; see [Prober#observe].
  private final List<NodeId> toObserve = new ArrayList<>();

  /// Whether [#toObserve] has any elements. This is checked after every input, and reading a flag
  /// is faster than accessing the list.
  private boolean anyToObserve;

  View(
      SwimConfig config,
      Self self,
      Choices choices,
      DecodedClaim.Decoder decoder,
      LocalHealth health,
      PauseDetector pauses) {
    this.health = health;
    this.decoder = decoder;
    this.config = config;
    this.self = self;
    this.table = new MemberTable(self.profile().name());
    this.suspicions = new Suspicions(config, table, pauses);
    this.conflicts = new IdentityConflicts(self, table, choices.choice("twin-sequence"));
    this.order = new ProbeOrder(table, self::id, choices.choice("probe-shuffle"));
    this.rumors = new RumorQueue(config.gossip().transmitMultiplier());
    this.reaper = new Reaper(self, table, order, suspicions, rumors, seen);
  }

  Self self() {
    return self;
  }

  MemberTable table() {
    return table;
  }

  ProbeOrder order() {
    return order;
  }

  Suspicions suspicions() {
    return suspicions;
  }

  Reaper reaper() {
    return reaper;
  }

  IdentityConflicts conflicts() {
    return conflicts;
  }

  RumorQueue rumors() {
    return rumors;
  }

  /// Returns the number of live members, including this node.
  int size() {
    return table.participants() + 1;
  }

  /// Returns the [ViewDigest] of all members, including this node.
  long digest() {
    return table.digest() + ViewDigest.part(MemberIndex.hash(self.id()), self.rank());
  }

  /// Returns a member's name for traces, or its id if it is unknown.
  String nameOf(NodeId id) {
    if (id.equals(self.id())) {
      return self.profile().name();
    }
    int slot = table.slot(id);
    if (slot != MemberTable.NONE) {
      return table.name(slot);
    }
    return id.equals(NodeId.NONE) ? "" : id.toString();
  }

  /// Returns all members, starting with this node. A dead or departed member is omitted if a live
  /// member now has its name.
  List<Member> members() {
    List<Member> members = new ArrayList<>();
    members.add(self.view());
    for (int slot = 0; slot < table.slots(); slot++) {
      if (table.has(slot) && !table.isReplaced(slot)) {
        members.add(table.view(slot));
      }
    }
    return members;
  }

  /// Returns the member with this id, or null if it is unknown.
  @Nullable Member member(NodeId id) {
    if (self.id().equals(id)) {
      return self.view();
    }
    int slot = table.slot(id);
    return slot == MemberTable.NONE ? null : table.view(slot);
  }

  /// Returns the member with this name or id, or null. Prefers a live member if several have the
  /// name.
  @Nullable Member member(String nameOrId) {
    NodeId id = NodeId.parse(nameOrId);
    Member known = id == null ? null : member(id);
    if (known != null || self.profile().name().equals(nameOrId)) {
      return known == null ? self.view() : known;
    }
    int slot = table.slot(nameOrId);
    return slot == MemberTable.NONE ? null : table.view(slot);
  }

  /// Returns the evidence for a member's state, or null if the member is unknown.
  @Nullable Evidence evidence(long nowNanos, String nameOrId) {
    NodeId id = NodeId.parse(nameOrId);
    int slot = table.slot(nameOrId);
    if (slot == MemberTable.NONE && id != null) {
      slot = table.slot(id);
    }
    if (slot == MemberTable.NONE) {
      return null;
    }
    return new Evidence(
        table.id(slot),
        table.name(slot),
        table.incarnation(slot),
        table.state(slot),
        table.accuser(slot),
        nameOf(table.accuser(slot)),
        table.evidence(slot).steps(nowNanos));
  }

  /// Applies the rumors of one message.
  void onRumors(Step step, Rumors received) {
    for (Claim claim : received.claims()) {
      onClaim(step, claim);
    }
    for (Accusation accusation : received.accusations()) {
      long fingerprint = SeenRumors.fingerprint(accusation);
      if (!seen.has(fingerprint)) {
        onAccusation(step, accusation);
        if (isRedundant(accusation)) {
          seen.add(fingerprint);
        }
      }
    }
    for (GrayReport doubt : received.doubts()) {
      long fingerprint = SeenRumors.fingerprint(doubt);
      if (!seen.has(fingerprint)) {
        onGrayReport(step, doubt);
        if (doubts.contains(doubt)) {
          seen.add(fingerprint);
        }
      }
    }
  }

  private void onGrayReport(Step step, GrayReport doubt) {
    boolean targetKnown =
        doubt.target().equals(self.id()) || table.slot(doubt.target()) != MemberTable.NONE;
    if (targetKnown && table.slot(doubt.doubter()) != MemberTable.NONE) {
      onDoubt(step, doubt);
    }
  }

  /// Returns whether applying this accusation again can have no effect while its target stays in
  /// the table.
  private boolean isRedundant(Accusation accusation) {
    int slot = table.slot(accusation.target());
    if (slot == MemberTable.NONE
        || accusation.verdict() == Verdict.FORGOTTEN
        || accusation.verdict() == Verdict.LEFT) {
      return false;
    }
    long known = table.incarnation(slot);
    if (known != accusation.incarnation()) {
      return known > accusation.incarnation();
    }
    return !table.participates(slot) || suspicions.isRedundant(slot, accusation);
  }

  /// Applies a claim, and gossips any resulting change.
  ///
  /// @return a correction for the sender, or null, as in [#onEntry]
  SwimMessage.@Nullable StateEntry onClaim(Step step, Claim claim) {
    return onEntry(step, new SwimMessage.StateEntry(claim, claim.state(), NodeId.NONE), true);
  }

  /// Applies a member's claim, together with the member's state according to the sender.
  ///
  /// @param gossip whether to gossip the change, if there is one
  /// @return a correction for the sender if this node has already removed the member but the sender
  ///   still considers it live; otherwise null. See [Reaper#contradict]
  SwimMessage.@Nullable StateEntry onEntry(
      Step step, SwimMessage.StateEntry entry, boolean gossip) {
    Claim claim = entry.claim();
    if (claim.id().equals(self.id())) {
      DecodedClaim otherClaim = claim.equals(self.claim()) ? null : read(step, claim);
      if (otherClaim != null) {
        conflicts.onClaim(step, otherClaim.profile().address());
      }
      if (MemberIndex.rank(claim.incarnation(), entry.state()) > self.rank()) {
        refute(step, claim.incarnation(), entry.accuser());
      } else if (otherClaim != null && claim.incarnation() == self.claim().incarnation()) {
        // A process on a copy of this data directory made a different claim with the same
        // incarnation. Neither claim supersedes the other, so raise the incarnation. Otherwise
        // members that hold the other claim would keep a stale address.
        refute(step, claim.incarnation(), NodeId.NONE);
      }
      return null;
    }
    if (!table.isNewer(claim.id(), claim.incarnation(), entry.state())) {
      rumors.onDuplicate(claim.id(), MemberIndex.rank(claim.incarnation(), entry.state()));
      return null;
    }
    if (!isPlausible(step, claim)) {
      return null;
    }
    MembersSnapshot.Tombstone tombstone = reaper.covering(entry);
    if (tombstone != null) {
      return reaper.contradict(step, entry, tombstone);
    }
    DecodedClaim decoded = read(step, claim);
    if (decoded != null) {
      merge(step, entry, decoded, gossip);
    }
    return null;
  }

  /// Rejects and traces a claim whose incarnation is implausibly high. The member could never
  /// refute such a claim, since that would take an even higher incarnation.
  private boolean isPlausible(Step step, Claim claim) {
    boolean plausible = hasPlausibleIncarnation(claim);
    if (!plausible) {
      step.trace(
          new SwimTrace.ClaimUnreadable(claim.id().toString(), "its boot number is implausible"));
    }
    return plausible;
  }

  private boolean hasPlausibleIncarnation(Claim claim) {
    int slot = table.slot(claim.id());
    if (slot != MemberTable.NONE) {
      return Claim.reachable(table.incarnation(slot), claim.incarnation());
    }
    MembersSnapshot.Tombstone tombstone = reaper.tombstone(claim.id());
    return tombstone == null || Claim.reachable(tombstone.incarnation(), claim.incarnation());
  }

  /// Decodes a claim. Traces the error and returns null if its body is malformed.
  @Nullable DecodedClaim read(Step step, Claim claim) {
    try {
      return decoder.read(claim);
    } catch (MalformedFrame e) {
      step.trace(new SwimTrace.ClaimUnreadable(claim.id().toString(), e.reason()));
      return null;
    }
  }

  private void merge(
      Step step, SwimMessage.StateEntry entry, DecodedClaim decoded, boolean gossip) {
    Invariant.check(
        !decoded.claim().id().equals(self.id()), "this node has no row in its own table");
    int existingSlot = table.slot(decoded.claim().id());
    boolean wasLive = existingSlot != MemberTable.NONE && table.participates(existingSlot);
    long bootBefore =
        existingSlot == MemberTable.NONE ? 0 : Incarnation.boot(table.incarnation(existingSlot));
    MemberEvent.Kind change = table.merge(step.nowNanos(), decoded, entry.state(), entry.accuser());
    if (change == null) {
      return;
    }
    boolean isNew = existingSlot == MemberTable.NONE;
    if (isNew) {
      reaper.remove(decoded.claim().id());
    }
    int slot = isNew ? table.slot(decoded.claim().id()) : existingSlot;
    if (table.participates(slot) && (isNew || !wasLive)) {
      order.add(slot, !isNew);
    }
    if (gossip && table.state(slot) != MemberState.DEAD) {
      Accusation accusation = table.accusation(slot);
      if (accusation != null) {
        rumors.add(accusation);
      } else {
        switch (change) {
          case JOINED -> rumors.addJoin(table.claim(slot));
          case REFUTED, REVIVED, RESTARTED -> rumors.addUrgent(table.claim(slot));
          default -> rumors.add(table.claim(slot));
        }
      }
    }
    onChanged(step, slot, change);
    if (Incarnation.boot(decoded.claim().incarnation()) > bootBefore) {
      suspicions.onRestarted(slot);
    }
    if (isNew && table.participates(slot)) {
      for (int replaced : table.replacedBy(slot)) {
        step.effects()
            .add(
                new SwimEffect.MemberChanged(
                    new MemberEvent(MemberEvent.Kind.REPLACED, table.view(replaced))));
      }
    }
  }

  /// Applies an accusation, or refutes it if it concerns this node.
  void onAccusation(Step step, Accusation accusation) {
    if (accusation.target().equals(self.id())) {
      if (MemberIndex.rank(accusation.incarnation(), accusation.state()) > self.rank()) {
        refute(step, accusation.incarnation(), accusation.accuser());
      } else if (config.suspicion().skeptical() && !rumors.holds(self.id())) {
        // The accuser has missed this node's refutation. Gossip it again before the accuser's
        // suspicion expires.
        rumors.addUrgent(self.claim());
      }
      return;
    }
    int slot = table.slot(accusation.target());
    if (slot == MemberTable.NONE) {
      return;
    }
    if (accusation.verdict() == Verdict.FORGOTTEN) {
      Accusation suspicion = reaper.onReapedElsewhere(step, slot, accusation);
      if (suspicion != null) {
        onAccusation(step, suspicion);
      }
      return;
    }
    // A "skeptical" node verifies what other members report, instead of believing it at once.
    if (accusation.state() == MemberState.DEAD && config.suspicion().skeptical()) {
      onDeclaredDead(step, slot, accusation);
      return;
    }
    MemberEvent.Kind change = table.accuse(step.nowNanos(), accusation);
    if (change != null) {
      rumors.add(accusation);
      onChanged(step, slot, change);
    } else if (accusation.state() == MemberState.SUSPECT
        && isCredible(accusation.accuser())
        && suspicions.confirm(slot, accusation.incarnation(), accusation.accuser())) {
      rumors.add(accusation);
      onConfirmed(step, slot, accusation.accuser());
    }
  }

  /// Handles a gossiped death as a fully confirmed suspicion. The sender may merely have missed the
  /// refutation, so this node waits for its own minimum timeout. That adds little delay, because
  /// all members began to suspect at about the same time.
  private void onDeclaredDead(Step step, int slot, Accusation accusation) {
    MemberEvent.Kind change =
        table.accuse(
            step.nowNanos(),
            new Accusation(
                accusation.target(), accusation.incarnation(), false, accusation.accuser()));
    if (change != null) {
      onChanged(step, slot, change);
    }
    if (suspicions.declare(slot, accusation.incarnation())) {
      rumors.add(accusation);
    }
  }

  /// Returns whether an accuser's confirmation counts. In `skeptical` mode, it does not count if
  /// the accuser is itself suspected or gone, because the accuser may then be the faulty node.
  private boolean isCredible(NodeId accuser) {
    int slot = table.slot(accuser);
    return !config.suspicion().skeptical()
        || slot == MemberTable.NONE
        || table.state(slot) == MemberState.ALIVE;
  }

  /// Marks a member as left at an operator's request. The accusation also reaches the member, which
  /// refutes it if it is alive.
  void forceLeave(Step step, NodeId member) {
    int slot = table.slot(member);
    if (slot != MemberTable.NONE && !self.claim().left()) {
      onAccusation(step, new Accusation(member, table.incarnation(slot), Verdict.LEFT, self.id()));
    }
  }

  /// Records and gossips a gray report, whether local or received.
  private void onDoubt(Step step, GrayReport doubt) {
    if (!doubts.add(doubt, order.schedule().epoch(), size())) {
      return;
    }
    rumors.add(doubt);
    step.effects()
        .add(new SwimEffect.Doubted(doubt.target(), doubt.incarnation(), doubt.doubter()));
    int slot = table.slot(doubt.target());
    if (slot != MemberTable.NONE) {
      String doubter = nameOf(doubt.doubter());
      step.trace(new SwimTrace.MemberDoubted(table.name(slot), doubt.incarnation(), doubter));
    }
  }

  /// Creates a gray report, because most of this node's direct pings to the member failed.
  void doubt(Step step, NodeId target) {
    int slot = table.slot(target);
    if (slot != MemberTable.NONE && table.participates(slot)) {
      long epoch = order.schedule().epoch();
      onDoubt(step, new GrayReport(target, table.incarnation(slot), self.id(), epoch));
    }
  }

  /// Returns and clears the slots of [#toObserve], omitting members that are no longer live.
  List<Integer> takeToObserve() {
    if (!anyToObserve) {
      return List.of();
    }
    anyToObserve = false;
    List<Integer> taken = new ArrayList<>();
    for (NodeId member : toObserve) {
      int slot = table.slot(member);
      if (slot != MemberTable.NONE && table.participates(slot)) {
        taken.add(slot);
      }
    }
    toObserve.clear();
    return taken;
  }

  /// Returns the slot of the alive member at this address, or [MemberTable#NONE].
  int aliveAt(Address address) {
    return table.find(
        slot -> table.state(slot) == MemberState.ALIVE && table.address(slot).equals(address));
  }

  /// Accuses the target of a failed local probe, if the failure detector agrees.
  void onProbeFailed(Step step, Prober.Probe probe) {
    int slot = table.slot(probe.target);
    if (slot != MemberTable.NONE
        && table.participates(slot)
        && suspicions.accusesAfterProbe(step, slot, size())) {
      suspect(step, slot, probe.incarnation, probe.log);
    }
  }

  /// Suspects a member, or confirms an existing suspicion.
  private void suspect(Step step, int slot, long incarnation, Evidence.Log evidence) {
    Invariant.check(table.participates(slot), "only a live member can be suspected");
    Accusation accusation = new Accusation(table.id(slot), incarnation, false, self.id());
    MemberEvent.Kind change = table.accuse(step.nowNanos(), accusation);
    if (change != null) {
      table.evidence(slot).addAll(evidence);
      rumors.add(accusation);
      onChanged(step, slot, change);
    } else if (suspicions.confirm(slot, incarnation, self.id())) {
      table.evidence(slot).addAll(evidence);
      rumors.add(accusation);
      onConfirmed(step, slot, self.id());
    }
  }

  /// Applies the failure detector's verdicts.
  void onSuspicionRound(Step step) {
    for (int slot : suspicions.suspectedUnprobed(step, size())) {
      Evidence.Log evidence = new Evidence.Log();
      evidence.add(
          step.nowNanos(), Evidence.Kind.NO_ANSWER, "", "according to " + suspicions.detector);
      suspect(step, slot, table.incarnation(slot), evidence);
    }
    for (int slot : suspicions.due(step, size())) {
      NodeId accuser = table.accuser(slot);
      int accuserCount = suspicions.accusers(slot).size();
      table
          .evidence(slot)
          .add(step.nowNanos(), Evidence.Kind.SUSPICION_EXPIRED, "", "it was not refuted in time");
      step.trace(new SwimTrace.SuspicionExpired(table.name(slot), accuserCount));
      Accusation fatal = new Accusation(table.id(slot), table.incarnation(slot), true, accuser);
      MemberEvent.Kind change = table.accuse(step.nowNanos(), fatal);
      if (change != null) {
        rumors.add(fatal);
        onChanged(step, slot, change);
      }
    }
    suspicions.arm(step);
  }

  private void refute(Step step, long accused, NodeId accuser) {
    Claim claim = self.refute(accused);
    if (claim == null) {
      step.trace(new SwimTrace.AccusationIgnored(accused, nameOf(accuser)));
      return;
    }
    rumors.addUrgent(claim);
    health.onSuspicionRefuted();
    step.trace(new SwimTrace.Refuted(accused, claim.incarnation(), nameOf(accuser)));
    publish(step, MemberEvent.Kind.UPDATED);
  }

  /// Emits an event about this node itself.
  void publish(Step step, MemberEvent.Kind kind) {
    step.effects().add(new SwimEffect.MemberChanged(new MemberEvent(kind, self.view())));
  }

  private void onChanged(Step step, int slot, MemberEvent.Kind kind) {
    recordEvidence(step, slot, kind);
    NodeId accuser = table.accuser(slot);
    if (table.state(slot) == MemberState.SUSPECT) {
      suspicions.begin(step, slot, table.incarnation(slot), accuser);
      if (!accuser.equals(self.id())) {
        toObserve.add(table.id(slot));
        anyToObserve = true;
      }
    } else {
      suspicions.end(slot);
    }
    if (kind == MemberEvent.Kind.REFUTED || kind == MemberEvent.Kind.REVIVED) {
      suspicions.onRefuted(step, slot);
    }
    String accuserName = accuser.equals(NodeId.NONE) ? "" : nameOf(accuser);
    step.trace(
        new SwimTrace.ViewChanged(
            table.name(slot), kind.label(), table.incarnation(slot), accuserName));
    step.effects()
        .add(new SwimEffect.MemberChanged(new MemberEvent(kind, table.view(slot), accuserName)));
    if (!table.participates(slot)) {
      reaper.limitNamesakes(step, slot);
    }
  }

  /// Records a confirmation of a suspicion.
  private void onConfirmed(Step step, int slot, NodeId accuser) {
    addEvidence(step, slot, Evidence.Kind.CONFIRMED, nameOf(accuser));
    step.trace(
        new SwimTrace.SuspicionConfirmed(
            table.name(slot), table.incarnation(slot), nameOf(accuser)));
  }

  private void recordEvidence(Step step, int slot, MemberEvent.Kind kind) {
    switch (kind) {
      case SUSPECTED -> {
        boolean local = table.accuser(slot).equals(self.id());
        Evidence.Kind how = local ? Evidence.Kind.SUSPECTED : Evidence.Kind.SUSPICION_HEARD;
        addEvidence(step, slot, how, local ? "" : nameOf(table.accuser(slot)));
      }
      case DIED -> {
        if (!table.evidence(slot).endsWith(Evidence.Kind.SUSPICION_EXPIRED)) {
          addEvidence(step, slot, Evidence.Kind.DEATH_HEARD, nameOf(table.accuser(slot)));
        }
      }
      case REFUTED, REVIVED, RESTARTED ->
          addEvidence(step, slot, Evidence.Kind.REFUTED, table.name(slot));
      case LEFT -> {
        boolean voluntary = table.claim(slot).left();
        addEvidence(
            step,
            slot,
            voluntary ? Evidence.Kind.LEFT : Evidence.Kind.FORCED_TO_LEAVE,
            voluntary ? table.name(slot) : nameOf(table.accuser(slot)));
      }
      case JOINED, UPDATED, REAPED, REPLACED -> {}
    }
  }

  private void addEvidence(Step step, int slot, Evidence.Kind kind, String via) {
    table.evidence(slot).add(step.nowNanos(), kind, via, "");
  }
}
