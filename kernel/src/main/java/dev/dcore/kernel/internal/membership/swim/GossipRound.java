package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.Member;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Shows the [MemberTable] to a [GossipPolicy], and translates its answer into slots.
record GossipRound(MemberTable table, long nowNanos, int fanout, Choice choice)
    implements GossipPolicy.Round {
  /// How long a member that was declared dead or forced to leave still receives gossip, so that it
  /// can refute a mistake.
  private static final long GOSSIP_TO_DEAD_NANOS = Duration.ofSeconds(30).toNanos();

  /// Members that are created on demand. A policy that returns such a list creates none.
  private static final class Peers extends AbstractList<Member> {
    private final GossipRound round;
    private final List<Integer> slots;

    Peers(GossipRound round, List<Integer> slots) {
      this.round = round;
      this.slots = slots;
    }

    @Override
    public Member get(int index) {
      return round.table.view(slots.get(index));
    }

    @Override
    public int size() {
      return slots.size();
    }
  }

  @Override
  public List<Member> peers() {
    IntStream slots = IntStream.range(0, table.slots()).filter(table::has).filter(this::isPeer);
    return new Peers(this, slots.boxed().toList());
  }

  @Override
  public List<Member> random(int count) {
    // All counts beyond the table's size draw alike, and a huge one would overflow.
    int bounded = Math.min(count, table.slots() + 1);
    return new Peers(this, table.pick(bounded, choice, this::isPeer));
  }

  /// Returns the slots of the policy's targets.
  @SuppressWarnings("ReferenceEquality") // Slots that another round has listed may be outdated.
  List<Integer> targets(GossipPolicy policy) {
    List<Member> targets = policy.targets(this);
    if (targets instanceof Peers peers && peers.round == this) {
      return peers.slots;
    } else if (targets == null) {
      throw new IllegalArgumentException("it returned null");
    }
    return targets.stream().map(this::slot).distinct().toList();
  }

  private int slot(@Nullable Member target) {
    int slot = target == null ? MemberTable.NONE : table.slot(target.id());
    if (slot == MemberTable.NONE || !isPeer(slot)) {
      throw new IllegalArgumentException(
          "it chose " + (target == null ? null : target.name()) + ", which is not among the peers");
    }
    return slot;
  }

  private boolean isPeer(int slot) {
    return table.participates(slot)
        || (!table.claim(slot).left() && nowNanos - table.sinceNanos(slot) < GOSSIP_TO_DEAD_NANOS);
  }
}
