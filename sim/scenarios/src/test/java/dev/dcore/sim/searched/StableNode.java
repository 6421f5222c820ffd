package dev.dcore.sim.searched;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.ChoiceLog;
import dev.dcore.kernel.internal.membership.stable.Stable;
import dev.dcore.kernel.internal.membership.stable.StableEffect;
import dev.dcore.kernel.internal.membership.stable.StableInput;
import dev.dcore.kernel.internal.membership.stable.StableMessage;
import dev.dcore.kernel.internal.membership.stable.StableTimer;
import dev.dcore.kernel.internal.membership.stable.ViewFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs the production [Stable] with a scripted weak view and a scripted clock.
final class StableNode {
  sealed interface Cue {
    /// The weak view reports `node` in `state`, whether or not that is true.
    record Sees(int node, MemberState state) implements Cue {}

    /// Enough time passes for this node to propose a change, or to begin a lineage.
    record Considers() implements Cue {}

    record Retries() implements Cue {}

    /// A ping from `node` reveals that it holds a different view.
    record Pinged(int node) implements Cue {}
  }

  record Sent(NodeId to, StableMessage message) {}

  /// Longer than every delay in the protocol except probation.
  private static final long LOOK_NANOS = Duration.ofSeconds(10).toNanos();

  /// The timer fires once to notice a change, once when it has settled, and once after
  /// higher-ranked proposers have had their turn.
  private static final int LOOKS = 3;

  private static final ChoiceLog QUIET = _ -> (_, _, quiet) -> quiet;

  /// All views that this process has held.
  final List<StableView> held = new ArrayList<>();

  private final WeakView weak;
  private final Stable stable;
  private final List<Sent> unsent = new ArrayList<>();
  private long nowNanos;

  StableNode(NodeIdentity self, List<Member> members) {
    weak = new WeakView(self, members);
    stable = new Stable(weak, Choices.recorded(0, "stable", QUIET, false), ViewFactory.UNSHARED);
    step(new StableInput.Start(self));
    step(new StableInput.PhaseChanged(Phase.UP));
  }

  void perform(Cue cue) {
    switch (cue) {
      case Cue.Sees(int node, MemberState state) -> {
        MemberEvent.Kind kind =
            switch (state) {
              case ALIVE -> MemberEvent.Kind.REVIVED;
              case SUSPECT -> MemberEvent.Kind.SUSPECTED;
              case DEAD -> MemberEvent.Kind.DIED;
              case LEFT -> MemberEvent.Kind.LEFT;
            };
        step(new StableInput.MemberChanged(new MemberEvent(kind, weak.set(node, state))));
      }
      case Cue.Considers _ -> {
        for (int i = 0; i < LOOKS; i++) {
          nowNanos += LOOK_NANOS;
          step(new StableInput.TimerFired(StableTimer.CONSIDER));
        }
      }
      case Cue.Retries _ -> step(new StableInput.TimerFired(StableTimer.PROPOSAL));
      case Cue.Pinged(int node) -> step(new StableInput.PeerMarked(weak.id(node), 1));
    }
  }

  void step(StableInput input) {
    stable.step(
        nowNanos,
        input,
        effect -> {
          if (effect instanceof StableEffect.Send(var address, StableMessage message)) {
            unsent.add(new Sent(weak.at(address), message));
          } else if (effect instanceof StableEffect.ViewChanged(StableView view, boolean _)) {
            held.add(view);
          }
        });
  }

  List<Sent> takeUnsent() {
    List<Sent> taken = List.copyOf(unsent);
    unsent.clear();
    return taken;
  }
}
