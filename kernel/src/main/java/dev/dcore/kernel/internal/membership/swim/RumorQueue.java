package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.identity.IdTable;
import dev.dcore.kernel.internal.wire.Frame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rumors that this node is gossiping (SWIM section 4.1), like memberlist's
/// `TransmitLimitedQueue`. Each is transmitted O(log n) times, and the least transmitted go first.
///
/// Rumors wait in two queues, called *lanes*, which share the bytes of each message by deficit
/// round robin (Shreedhar and Varghese 1995). The urgent lane holds accusations (SWIM's Suspect and
/// Confirm messages) and their refutations. The normal lane holds everything else. A mass join
/// therefore cannot delay a suspicion, and a storm of suspicions cannot starve joins.
///
/// If this node receives a duplicate of a queued [Claim] (SWIM's Alive message), the claim is
/// probably widely known. So when more rumors are queued than fit in one datagram, each duplicate
/// counts as a transmission, and the claim leaves the queue sooner. This is the feedback variant in
/// Demers et al., "Epidemic algorithms", PODC 1987.
///
/// Invariant: a rumor is never sent after a newer one has replaced it ([Rumor#replaces]), so the
/// queue holds only a few rumors per member.
final class RumorQueue {
  /// The normal lane's guaranteed share of a message, in quarters.
  private static final int NORMAL_QUARTERS = 1;

  /// A join is gossiped only if fewer than this many rumors are queued. Otherwise anti-entropy
  /// spreads it. A node sends a few hundred rumors per second, so gossiping every join of a mass
  /// start would take minutes, and quadratic memory across the cluster.
  static final int JOINS_MAX = 256;

  /// The transmit limit is divided by this number for [GrayReport]s. A gray report, or *doubt*,
  /// says that most of one member's pings to another fail. At the full limit, these reports would
  /// dominate the traffic on a bad network.
  ///
  /// With `s` transmissions per member, a fraction `e^-s` of the members misses a report. That is
  /// acceptable, since removing a member takes several reports and a vote.
  private static final int DOUBT_SENDS_DIVISOR = 3;

  /// The least number of transmissions of a gray report.
  private static final int DOUBT_SENDS_MIN = 3;

  /// The lanes are compacted when the replaced entries outnumber the current ones by this many.
  private static final int REPLACED_SLACK = 64;

  private static final class Entry {
    final Rumor rumor;
    final boolean urgent;
    int transmits;
    boolean replaced;

    /// The next entry about the same member; usually null.
    @Nullable Entry next;

    Entry(Rumor rumor, boolean urgent) {
      this.rumor = rumor;
      this.urgent = urgent;
    }
  }

  private final TransmitLimit limits;

  /// The current entries, as a linked list per member. Each is also in exactly one lane.
  private final IdTable<Entry> bySubject = new IdTable<>();

  private final Lane urgent = new Lane();
  private final Lane normal = new Lane();

  /// The normal lane's deficit counter.
  private int normalCreditBytes;

  /// The number of entries in both lanes, including replaced ones.
  private int held;

  /// The number of entries that have not been replaced. [#liveBytes] is their total size, and
  /// [#liveDoubts] counts the gray reports among them.
  private int live;

  private int liveBytes;
  private int liveDoubts;

  RumorQueue(int transmitMultiplier) {
    this.limits = new TransmitLimit(transmitMultiplier);
  }

  /// Queues a rumor, and drops those that it replaces. Accusations use the urgent lane.
  void add(Rumor rumor) {
    add(rumor, rumor instanceof Accusation);
  }

  /// Queues a rumor, such as a refutation, in the urgent lane.
  void addUrgent(Rumor rumor) {
    add(rumor, true);
  }

  /// Queues the claim of a new member, unless the backlog has reached [#JOINS_MAX].
  void addJoin(Rumor rumor) {
    if (live < JOINS_MAX) {
      add(rumor, false);
    }
  }

  private void add(Rumor rumor, boolean isUrgent) {
    Entry entry = new Entry(rumor, isUrgent);
    Entry old = bySubject.put(rumor.subject(), entry);
    while (old != null) {
      Entry next = old.next;
      if (rumor.replaces(old.rumor)) {
        markReplaced(old);
      } else {
        old.next = entry.next;
        entry.next = old;
      }
      old = next;
    }
    (isUrgent ? urgent : normal).put(entry);
    updateCounters(rumor, 1);
    if (held > 2 * live + REPLACED_SLACK) {
      urgent.compact();
      normal.compact();
      held = live;
    }
  }

  private void markReplaced(Entry old) {
    old.replaced = true;
    updateCounters(old.rumor, -1);
  }

  private void updateCounters(Rumor rumor, int sign) {
    live += sign;
    liveBytes += sign * rumor.bytesMax();
    liveDoubts += rumor instanceof GrayReport ? sign : 0;
  }

  /// Records that a known claim was received again. `rank` encodes the claim's incarnation and
  /// state.
  void onDuplicate(NodeId subject, long rank) {
    if (liveBytes <= Frame.DATAGRAM_BODY_BYTES_MAX) {
      return;
    }
    for (Entry entry = bySubject.get(subject); entry != null; entry = entry.next) {
      if (entry.rumor instanceof Claim claim
          && MemberIndex.rank(claim.incarnation(), claim.state()) == rank) {
        entry.transmits++;
      }
    }
  }

  boolean isEmpty() {
    return bySubject.isEmpty();
  }

  /// Returns whether anything other than gray reports is queued.
  boolean hasUpdates() {
    return live > liveDoubts;
  }

  boolean holds(NodeId subject) {
    return bySubject.contains(subject);
  }

  /// Returns the number of entries in memory, including replaced ones.
  int held() {
    return held;
  }

  /// Returns the rumors for one message, and counts a transmission of each.
  ///
  /// @param first a rumor to put before all others, or null. Its transmission is not counted
  Rumors take(int budgetBytes, int members, @Nullable Rumor first) {
    if (first == null && bySubject.isEmpty()) {
      return Rumors.NONE;
    }
    List<Claim> claims = new ArrayList<>();
    List<Accusation> accusations = new ArrayList<>();
    List<GrayReport> doubts = new ArrayList<>(0);
    int remainingBytes = budgetBytes;
    if (first != null) {
      Invariant.check(
          first.bytesMax() <= remainingBytes, "the first rumor must fit in the message");
      remainingBytes -= first.bytesMax();
      addTo(first, claims, accusations, doubts);
    }
    int limit = limits.at(members);
    for (Entry entry : takeFairly(remainingBytes, limit)) {
      addTo(entry.rumor, claims, accusations, doubts);
    }
    return Rumors.of(claims, accusations, doubts);
  }

  private List<Entry> takeFairly(int budgetBytes, int limit) {
    List<Entry> taken = new ArrayList<>();
    normalCreditBytes =
        normal.isEmpty()
            ? 0
            : Math.min(budgetBytes, normalCreditBytes + budgetBytes * NORMAL_QUARTERS / 4);
    int remainingBytes = budgetBytes;
    remainingBytes -= urgent.take(remainingBytes - normalCreditBytes, limit, taken);
    int spent = normal.take(remainingBytes, limit, taken);
    normalCreditBytes = Math.max(0, normalCreditBytes - spent);
    remainingBytes -= spent;
    urgent.take(remainingBytes, limit, taken);
    for (Entry entry : taken) {
      entry.transmits++;
      if (entry.transmits >= limit(entry.rumor, limit)) {
        remove(entry);
      } else {
        (entry.urgent ? urgent : normal).put(entry);
      }
    }
    return taken;
  }

  private static int limit(Rumor rumor, int limit) {
    return rumor instanceof GrayReport
        ? Math.max(DOUBT_SENDS_MIN, limit / DOUBT_SENDS_DIVISOR)
        : limit;
  }

  private void remove(Entry finished) {
    NodeId subject = finished.rumor.subject();
    Entry first = Invariant.present(bySubject.get(subject), "a sent rumor must be in the queue");
    updateCounters(finished.rumor, -1);
    if (first == finished) {
      if (first.next == null) {
        bySubject.remove(subject);
      } else {
        bySubject.put(subject, first.next);
      }
      return;
    }
    Entry previous = first;
    while (previous.next != finished) {
      previous = Invariant.present(previous.next, "a sent rumor must be in the queue");
    }
    previous.next = finished.next;
  }

  private static void addTo(
      Rumor rumor, List<Claim> claims, List<Accusation> accusations, List<GrayReport> doubts) {
    switch (rumor) {
      case GrayReport doubt -> doubts.add(doubt);
      case Claim claim -> claims.add(claim);
      case Accusation accusation -> accusations.add(accusation);
    }
  }

  /// The entries of one priority, in buckets by transmit count. A replaced entry is removed lazily,
  /// when `take` reaches it or the lane is compacted. Compaction is needed because a node without
  /// peers never calls `take`, so its replaced entries would pile up.
  private final class Lane {
    private final List<Deque<Entry>> byTransmits = new ArrayList<>();

    /// The non-empty buckets. Usually nearly all are empty.
    private final BitSet filled = new BitSet();

    boolean isEmpty() {
      return filled.isEmpty();
    }

    void put(Entry entry) {
      while (byTransmits.size() <= entry.transmits) {
        byTransmits.add(new ArrayDeque<>());
      }
      byTransmits.get(entry.transmits).add(entry);
      filled.set(entry.transmits);
      held++;
    }

    void compact() {
      for (int transmits = 0; transmits < byTransmits.size(); transmits++) {
        byTransmits.get(transmits).removeIf(each -> each.replaced);
        filled.set(transmits, !byTransmits.get(transmits).isEmpty());
      }
    }

    /// Takes entries, the least transmitted first, until one does not fit.
    ///
    /// @return an upper bound of their encoded size
    int take(int budgetBytes, int limit, List<Entry> taken) {
      int spent = 0;
      for (int transmits = filled.nextSetBit(0);
          transmits >= 0;
          transmits = filled.nextSetBit(transmits + 1)) {
        Deque<Entry> bucket = byTransmits.get(transmits);
        while (!bucket.isEmpty()) {
          Entry entry = bucket.getFirst();
          // An entry is in the wrong bucket if duplicates have raised its transmit count.
          boolean stale = entry.replaced || entry.transmits > transmits;
          if (!stale && entry.rumor.bytesMax() > budgetBytes - spent) {
            return spent;
          }
          bucket.removeFirst();
          held--;
          if (!stale) {
            spent += entry.rumor.bytesMax();
            taken.add(entry);
          } else if (!entry.replaced && entry.transmits >= limit(entry.rumor, limit)) {
            remove(entry);
          } else if (!entry.replaced) {
            put(entry);
          }
        }
        filled.clear(transmits);
      }
      return spent;
    }
  }

  /// The number of times that each member passes on a rumor: a multiple of the logarithm of the
  /// cluster's size (SWIM section 4.1), so that it reaches all members with high probability.
  ///
  /// Every message needs the limit, so the cluster sizes at which it rises are precomputed.
  static final class TransmitLimit {
    /// Minimum number of transmissions. With `s` transmissions per member, a fraction `e^-s` of the
    /// members misses a rumor. A limit of 4 is too low: when 16 members join at once, some joins
    /// are missed until anti-entropy runs half a second later.
    private static final int MIN = 8;

    /// The size of the precomputed table, and so the highest possible limit.
    private static final int STEPS = 128;

    /// Element i is the smallest cluster size whose limit exceeds i.
    private final int[] sizeAbove = new int[STEPS];

    TransmitLimit(int multiplier) {
      for (int limit = 0; limit < STEPS; limit++) {
        double size = StrictMath.pow(10, (limit + 1.0) / multiplier) - 1;
        sizeAbove[limit] = (int) Math.min(Integer.MAX_VALUE, StrictMath.ceil(size));
      }
    }

    /// Returns `max(8, multiplier * log10(members + 1))`, rounded down.
    int at(int members) {
      int limit = MIN;
      while (limit < STEPS && sizeAbove[limit] <= members) {
        limit++;
      }
      return limit;
    }
  }
}
