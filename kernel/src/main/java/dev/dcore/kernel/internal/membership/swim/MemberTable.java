package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.membership.swim.Accusation.Verdict;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The table of all other members, and SWIM's override rules (section 4.2). A higher incarnation
/// wins. Within one incarnation, left overrides dead, dead overrides suspect, and suspect overrides
/// alive. An [Accusation] (Suspect or Confirm) applies only to the incarnation that the table has,
/// so the member's [Claim] (Alive) must arrive first.
///
/// The rules are commutative and idempotent, so the nodes' tables converge whatever the order of
/// messages. Anti-entropy compares them by a hash, the *digest*.
///
/// A member is *live*, or *participates*, while it is alive or suspect, and is *gone* otherwise.
/// Members with the same name are *namesakes*. A live member *replaces* its gone namesakes.
///
/// A member is addressed by an `int slot`, which is fixed until the member is removed. The table
/// stores columns instead of objects, about 40 bytes per member plus the shared claims. One process
/// can therefore simulate ten thousand nodes that all know each other.
///
/// Invariants: a free slot has no claim, and no caller keeps a slot after its member is removed.
/// The counters, both indexes and the digest always match the rows.
final class MemberTable {
  static final int NONE = -1;

  /// Maximum number of members, so that faulty peers cannot exhaust a node's memory. It is ten
  /// times the largest supported cluster, and below [MemberIndex#SLOTS_MAX].
  static final int MEMBERS_MAX = 100_000;

  /// Maximum total size of all claims. In a full table, this allows about 160 bytes per claim.
  static final int BYTES_MAX = 16 << 20;

  private static final int SLOTS_MIN = 16;

  /// Who accused a member, when its state last changed, and the evidence. Kept after a refutation.
  private static final class AccusationState {
    NodeId accuser = NodeId.NONE;
    long sinceNanos;
    Evidence.@Nullable Log evidence;
  }

  private final String ownName;

  /// Maps each member's id to its slot and its rank, which is its incarnation and state as one
  /// number.
  private final MemberIndex ranks = new MemberIndex(this::id);

  private final NameIndex names = new NameIndex(this::name, this::participates);

  /// Each member's latest claim, indexed by slot. A free slot holds null.
  private @Nullable DecodedClaim[] claims = new DecodedClaim[SLOTS_MIN];

  /// The [MemberIndex#code] of each member's state, indexed by slot.
  private byte[] states = new byte[SLOTS_MIN];

  /// Each member's last round-trip time, or 0 if none was measured. Indexed by slot, and grown on
  /// demand.
  private int[] rttMicros = {};

  /// The details of each member's latest accusation, or null if it was never accused. Indexed by
  /// slot, and grown on demand.
  private @Nullable AccusationState[] accusationStates = {};

  /// The free slots below [#slots].
  private final List<Integer> free = new ArrayList<>();

  /// The hash of all rows, except those of replaced members (see [#isReplaced]).
  private final ViewDigest digest = new ViewDigest();

  private int slots;
  private int participants;

  /// The sum of [Claim#bytesMax] over all rows.
  private int bytes;

  private int dead;

  /// Creates an empty table.
  ///
  /// @param ownName the name of the local node, which has no row
  MemberTable(String ownName) {
    this.ownName = ownName;
  }

  List<Occupancy> occupancy() {
    return List.of(
        new Occupancy("members", size(), MEMBERS_MAX),
        new Occupancy("member_bytes", bytes, BYTES_MAX));
  }

  /// Returns the number of members in any state.
  int size() {
    return slots - free.size();
  }

  /// Returns the exclusive upper bound of the slots. Use [#has] to skip the free ones.
  int slots() {
    return slots;
  }

  boolean has(int slot) {
    return claims[slot] != null;
  }

  /// Returns the number of live members, excluding this node.
  int participants() {
    return participants;
  }

  /// Returns the digest of the table.
  long digest() {
    return digest.value();
  }

  /// Returns the digest of the members whose id hashes fall into this range.
  long digest(Range range) {
    if (ViewDigest.canCompute(range)) {
      return digest.sum(range);
    }
    long[] sum = {0};
    forEach(range, slot -> sum[0] += ViewDigest.part(MemberIndex.hash(id(slot)), rank(slot)));
    return sum[0];
  }

  /// Returns the number of members in a hash range, excluding replaced members.
  int count(Range range) {
    if (ViewDigest.canCompute(range)) {
      return digest.count(range);
    }
    int[] count = {0};
    forEach(range, _ -> count[0]++);
    return count[0];
  }

  /// Visits the slot of each member in a hash range, skipping replaced members.
  void forEach(Range range, IntConsumer each) {
    ranks.forEach(
        range,
        slot -> {
          if (!isReplaced(slot)) {
            each.accept(slot);
          }
        });
  }

  /// Returns the number of dead members.
  int dead() {
    return dead;
  }

  /// Returns the member's boot number, which grows with each restart, or 0 if it is unknown. The
  /// lookup compares only hashes of ids, so in rare cases it finds another member; see
  /// [MemberIndex#get].
  long boot(NodeId id) {
    long rank = ranks.get(id);
    return rank == MemberIndex.UNKNOWN ? 0 : Incarnation.boot(MemberIndex.incarnation(rank));
  }

  /// Returns the member's slot, or [#NONE].
  int slot(NodeId id) {
    return ranks.slot(id);
  }

  /// Returns the slot of the member with this name, or [#NONE]. If there are several, prefers a
  /// live one, and then the higher id.
  int slot(String name) {
    int best = names.slot(name);
    if (best != NONE) {
      for (int namesake : names.others(best)) {
        boolean isLive = participates(namesake);
        if (isLive != participates(best) ? isLive : id(namesake).compareTo(id(best)) > 0) {
          best = namesake;
        }
      }
    }
    return best;
  }

  NodeId id(int slot) {
    return claim(slot).id();
  }

  String name(int slot) {
    return profile(slot).name();
  }

  Address address(int slot) {
    return profile(slot).address();
  }

  Profile profile(int slot) {
    return decodedClaim(slot).profile();
  }

  Claim claim(int slot) {
    return decodedClaim(slot).claim();
  }

  long incarnation(int slot) {
    return claim(slot).incarnation();
  }

  MemberState state(int slot) {
    return MemberIndex.state(states[slot]);
  }

  boolean participates(int slot) {
    return state(slot).participates();
  }

  /// Returns the node that accused this member after a failed probe, or [NodeId#NONE] if the member
  /// is not accused.
  NodeId accuser(int slot) {
    AccusationState details = accusationStateOrNull(slot);
    return details == null ? NodeId.NONE : details.accuser;
  }

  /// Returns when the member entered its state, or 0 if it was always alive.
  long sinceNanos(int slot) {
    AccusationState details = accusationStateOrNull(slot);
    return details == null ? 0 : details.sinceNanos;
  }

  void backdate(int slot, long sinceNanos) {
    accusationState(slot).sinceNanos = Math.min(sinceNanos(slot), sinceNanos);
  }

  /// Returns the member's mutable evidence log, and creates it if necessary.
  Evidence.Log evidence(int slot) {
    AccusationState details = accusationState(slot);
    Evidence.Log log = details.evidence;
    if (log == null) {
      log = new Evidence.Log();
      details.evidence = log;
    }
    return log;
  }

  /// Returns the last round-trip time, or -1 if none has been measured.
  long rttNanos(int slot) {
    return slot < rttMicros.length && rttMicros[slot] > 0 ? rttMicros[slot] * 1_000L : -1;
  }

  void rttNanos(int slot, long measured) {
    if (slot >= rttMicros.length) {
      rttMicros = Arrays.copyOf(rttMicros, claims.length);
    }
    rttMicros[slot] = Math.clamp(measured / 1_000, 1, Integer.MAX_VALUE);
  }

  /// Returns a snapshot of the row for the public API.
  Member view(int slot) {
    Claim claim = claim(slot);
    Profile profile = profile(slot);
    return new Member(
        claim.id(),
        profile.name(),
        profile.address(),
        state(slot),
        claim.left() ? Phase.DOWN : profile.phase(),
        claim.incarnation(),
        profile.metadata(),
        profile.protocol(),
        rttNanos(slot));
  }

  /// Returns the accusation that put the member into its current state. Returns null if the member
  /// announced that state itself, that is, if it is alive or left voluntarily.
  @Nullable Accusation accusation(int slot) {
    return switch (state(slot)) {
      case ALIVE -> null;
      case SUSPECT -> new Accusation(id(slot), incarnation(slot), false, accuser(slot));
      case DEAD -> new Accusation(id(slot), incarnation(slot), true, accuser(slot));
      case LEFT ->
          claim(slot).left()
              ? null
              : new Accusation(id(slot), incarnation(slot), Verdict.LEFT, accuser(slot));
    };
  }

  /// Returns the row as it is sent to a joining node or in anti-entropy.
  SwimMessage.StateEntry stateEntry(int slot) {
    return new SwimMessage.StateEntry(claim(slot), state(slot), accuser(slot));
  }

  /// Applies an accusation.
  ///
  /// @return the kind of change, or null if the accusation is stale or its claim is unknown
  MemberEvent.@Nullable Kind accuse(long nowNanos, Accusation accusation) {
    MemberState accused = accusation.state();
    int slot = slot(accusation.target());
    if (slot == NONE
        || incarnation(slot) != accusation.incarnation()
        || accused.compareTo(state(slot)) <= 0) {
      return null;
    }
    transition(nowNanos, slot, decodedClaim(slot), accused, accusation.accuser());
    return eventKind(accused);
  }

  /// Merges what a peer knows about a member: the member's claim, and the state that the peer
  /// reports for that incarnation.
  ///
  /// If the peer reports a live member as dead or forced out, the member only becomes suspect. The
  /// report may come from the other side of a partition that has just healed, so the member gets
  /// time to refute it.
  ///
  /// @return the kind of change, or null if there is no event
  MemberEvent.@Nullable Kind merge(
      long nowNanos, DecodedClaim received, MemberState reported, NodeId accuser) {
    Claim claim = received.claim();
    int slot = slot(claim.id());
    if (slot == NONE) {
      return insert(nowNanos, received, reported, accuser);
    }
    MemberState before = state(slot);
    long storedIncarnation = incarnation(slot);
    boolean newer = claim.incarnation() > storedIncarnation;
    if (!outranks(claim.incarnation(), reported, MemberIndex.rank(storedIncarnation, before))) {
      return null;
    }
    DecodedClaim latestClaim =
        newer || reported == MemberState.LEFT ? received : decodedClaim(slot);
    if (reported == MemberState.ALIVE) {
      transition(nowNanos, slot, latestClaim, MemberState.ALIVE, NodeId.NONE);
      boolean rebooted =
          Incarnation.boot(claim.incarnation()) > Incarnation.boot(storedIncarnation);
      return eventKindOfClaim(before, rebooted);
    }
    boolean downgraded = !reported.participates() && !claim.left() && before.participates();
    MemberState state = downgraded ? MemberState.SUSPECT : reported;
    if (state == before && !(newer && state == MemberState.SUSPECT)) {
      // The state is unchanged, so there is no event. But if the incarnation is newer, the stored
      // accuser is out of date and must be replaced.
      set(slot, latestClaim, before);
      if (newer) {
        accusationState(slot).accuser = accuser;
      }
      return null;
    }
    transition(nowNanos, slot, latestClaim, state, accuser);
    return eventKind(state);
  }

  /// Returns the gone members that this live member replaces by taking their name. They stay in the
  /// table, so that a delayed rumor about them is not mistaken for a join.
  List<Integer> replacedBy(int slot) {
    // If another live member has this name, that member has already replaced the gone ones.
    List<Integer> others = names.living(slot) > 1 ? List.of() : names.others(slot);
    return others.isEmpty() ? others : others.stream().filter(this::isReplaced).toList();
  }

  /// Picks a namesake to evict if more than `limit` members with this member's name are gone.
  /// Returns the slot of the one that has been gone longest, or [#NONE] if the limit is not
  /// exceeded.
  int goneLongest(int slot, int limit) {
    int longest = NONE;
    if (names.gone(slot) > limit) {
      for (int other : names.others(slot)) {
        boolean longer = longest == NONE || sinceNanos(other) < sinceNanos(longest);
        longest = !participates(other) && longer ? other : longest;
      }
    }
    return longest;
  }

  /// Returns whether the member is gone and a live member, or this node, has its name.
  boolean isReplaced(int slot) {
    return !participates(slot) && (names.living(slot) > 0 || name(slot).equals(ownName));
  }

  /// Returns whether this incarnation and state override what the table has.
  boolean isNewer(NodeId id, long incarnation, MemberState reported) {
    return outranks(incarnation, reported, ranks.get(id));
  }

  /// Removes a member, and frees its slot for reuse.
  void remove(int slot) {
    subtractFromDigest(slot);
    unindexName(slot);
    ranks.remove(id(slot));
    participants -= oneIf(participates(slot));
    dead -= oneIf(state(slot) == MemberState.DEAD);
    bytes -= claim(slot).bytesMax();
    if (slot < accusationStates.length) {
      accusationStates[slot] = null;
    }
    if (slot < rttMicros.length) {
      rttMicros[slot] = 0;
    }
    claims[slot] = null;
    free.add(slot);
    checkCounters();
  }

  /// Returns the first slot that matches, or [#NONE].
  int find(IntPredicate matches) {
    for (int slot = 0; slot < slots; slot++) {
      if (has(slot) && matches.test(slot)) {
        return slot;
      }
    }
    return NONE;
  }

  /// Returns up to `count` distinct random slots that match.
  List<Integer> pick(int count, Choice choice, IntPredicate matches) {
    List<Integer> picked = new ArrayList<>(count);
    BitSet taken = new BitSet(slots);
    // Try random slots first, which is cheap if most slots match. Limit the attempts in case few
    // do.
    int tries = Math.min(slots * 2, count * 8);
    for (int i = 0; i < tries && picked.size() < count; i++) {
      addIfMatch(choice.below(slots), matches, taken, picked);
    }
    if (picked.size() < count && slots > 0) {
      // Few match, for example because most members are dead: scan from a random offset.
      int offset = choice.below(slots);
      for (int i = 0; i < slots && picked.size() < count; i++) {
        addIfMatch((offset + i) % slots, matches, taken, picked);
      }
    }
    return picked;
  }

  private void addIfMatch(int slot, IntPredicate matches, BitSet taken, List<Integer> picked) {
    if (!taken.get(slot) && has(slot) && matches.test(slot)) {
      taken.set(slot);
      picked.add(slot);
    }
  }

  private static boolean outranks(long incarnation, MemberState reported, long storedRank) {
    return MemberIndex.rank(incarnation, reported) > storedRank;
  }

  private DecodedClaim decodedClaim(int slot) {
    return Invariant.present(claims[slot], "no member is in this slot");
  }

  private MemberEvent.@Nullable Kind insert(
      long nowNanos, DecodedClaim received, MemberState state, NodeId accuser) {
    int added = received.claim().bytesMax();
    if (size() >= MEMBERS_MAX || bytes + added > BYTES_MAX) {
      return null;
    }
    bytes += added;
    int slot = free.isEmpty() ? slots++ : free.removeLast();
    if (slot == claims.length) {
      // Grow by only a quarter: these columns are most of a large simulation's memory.
      int length = slot + slot / 4;
      claims = Arrays.copyOf(claims, length);
      states = Arrays.copyOf(states, length);
    }
    Invariant.check(!has(slot), "a new member needs a free slot");
    claims[slot] = received;
    states[slot] = (byte) MemberIndex.code(MemberState.ALIVE);
    participants++;
    indexName(slot);
    ranks.add(id(slot), slot, rank(slot));
    addToDigest(slot);
    if (state != MemberState.ALIVE) {
      transition(nowNanos, slot, received, state, accuser);
    }
    return state.participates() ? MemberEvent.Kind.JOINED : eventKind(state);
  }

  private void transition(
      long nowNanos, int slot, DecodedClaim claim, MemberState state, NodeId accuser) {
    set(slot, claim, state);
    AccusationState details =
        state == MemberState.ALIVE ? accusationStateOrNull(slot) : accusationState(slot);
    if (details != null) {
      if (state == MemberState.SUSPECT) {
        details.evidence = null;
      }
      details.accuser = accuser;
      details.sinceNanos = nowNanos;
    }
  }

  /// Every update of a row goes through here, which keeps the counters, indexes and digest
  /// consistent.
  private void set(int slot, DecodedClaim claim, MemberState state) {
    Invariant.check(claim.claim().id().equals(id(slot)), "a slot must keep its member");
    subtractFromDigest(slot);
    participants += oneIf(state.participates()) - oneIf(participates(slot));
    dead += oneIf(state == MemberState.DEAD) - oneIf(state(slot) == MemberState.DEAD);
    bytes += claim.claim().bytesMax() - claim(slot).bytesMax();
    boolean wasLive = participates(slot);
    boolean renamed = !claim.profile().name().equals(name(slot));
    if (renamed) {
      unindexName(slot);
    }
    claims[slot] = claim;
    states[slot] = (byte) MemberIndex.code(state);
    if (renamed) {
      indexName(slot);
    } else {
      names.changed(slot, wasLive);
    }
    ranks.rank(id(slot), rank(slot));
    addToDigest(slot);
    checkCounters();
  }

  private void checkCounters() {
    Invariant.check(
        participants >= 0 && dead >= 0 && participants + dead <= size() && bytes >= 0,
        "the table's counters do not match its rows");
  }

  /// Returns the member's incarnation and state as one comparable number ([MemberIndex#rank]).
  long rank(int slot) {
    return MemberIndex.rank(incarnation(slot), state(slot));
  }

  /// Subtracts a member from the digest before its row changes. `addToDigest` adds it back
  /// afterwards.
  ///
  /// The digest omits replaced members, because some nodes never learn of them. Changing this row
  /// can change which of its namesakes count as replaced, so those are subtracted and added back
  /// too.
  private void subtractFromDigest(int slot) {
    subtractOne(slot);
    affectedNamesakes(slot).forEach(this::subtractOne);
  }

  private void addToDigest(int slot) {
    addOne(slot);
    affectedNamesakes(slot).forEach(this::addOne);
  }

  /// Returns the namesakes for which [#isReplaced] may change when this member's state changes. The
  /// list is empty if another namesake is live, because the gone ones then stay replaced.
  private List<Integer> affectedNamesakes(int slot) {
    return names.living(slot) > oneIf(participates(slot)) ? List.of() : names.others(slot);
  }

  private void subtractOne(int slot) {
    if (!isReplaced(slot)) {
      digest.subtract(MemberIndex.hash(id(slot)), rank(slot));
    }
  }

  private void addOne(int slot) {
    if (!isReplaced(slot)) {
      digest.add(MemberIndex.hash(id(slot)), rank(slot));
    }
  }

  /// Adds the slot to the name index. If all other members with this name are gone, this member may
  /// now replace them, so they are first subtracted from the digest. The caller's `addToDigest`
  /// adds back those that are not replaced.
  private void indexName(int slot) {
    int first = names.slot(name(slot));
    if (first != NONE && names.living(first) == 0) {
      subtractOne(first);
      names.others(first).forEach(this::subtractOne);
    }
    names.add(slot);
  }

  /// Removes a slot from the name index. The caller must already have subtracted the member and its
  /// namesakes with `subtractFromDigest`. This method adds the namesakes back, unless they are
  /// still replaced.
  private void unindexName(int slot) {
    List<Integer> affectedNamesakes = affectedNamesakes(slot);
    names.remove(slot);
    affectedNamesakes.forEach(this::addOne);
  }

  private static int oneIf(boolean condition) {
    return condition ? 1 : 0;
  }

  private @Nullable AccusationState accusationStateOrNull(int slot) {
    return slot < accusationStates.length ? accusationStates[slot] : null;
  }

  private AccusationState accusationState(int slot) {
    AccusationState details = accusationStateOrNull(slot);
    if (details == null) {
      if (slot >= accusationStates.length) {
        accusationStates = Arrays.copyOf(accusationStates, claims.length);
      }
      details = new AccusationState();
      accusationStates[slot] = details;
    }
    return details;
  }

  /// Returns the event for a state that an accusation or a departure caused.
  private static MemberEvent.Kind eventKind(MemberState state) {
    return switch (state) {
      case ALIVE -> MemberEvent.Kind.REVIVED;
      case SUSPECT -> MemberEvent.Kind.SUSPECTED;
      case DEAD -> MemberEvent.Kind.DIED;
      case LEFT -> MemberEvent.Kind.LEFT;
    };
  }

  /// Returns the event for a claim that a member is alive.
  ///
  /// @param rebooted whether the claim has a higher boot number
  private static MemberEvent.Kind eventKindOfClaim(MemberState before, boolean rebooted) {
    return switch (before) {
      case LEFT -> MemberEvent.Kind.JOINED;
      case DEAD -> MemberEvent.Kind.REVIVED;
      case SUSPECT -> rebooted ? MemberEvent.Kind.RESTARTED : MemberEvent.Kind.REFUTED;
      case ALIVE -> rebooted ? MemberEvent.Kind.RESTARTED : MemberEvent.Kind.UPDATED;
    };
  }
}
