package dev.dcore.kernel.node;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.voters.MemberKind;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Asks other members for their [MemberKind], once for each of their runs. A tag would need no
/// request, but would appear among the user's tags and count towards their limit.
final class MemberKinds {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private final Host host;
  private final Predicate<NodeId> isVoter;
  private final Map<NodeId, MemberKind> known = new TreeMap<>();
  private final Set<NodeId> asked = new TreeSet<>();
  private MemberKind own = MemberKind.EMBEDDED;

  MemberKinds(Host host, Predicate<NodeId> isVoter) {
    this.isVoter = isVoter;
    this.host = host;
    host.serve(MemberKind.SUBJECT, (_, _, answer) -> answer.accept(new Outcome.Ok(own().encode())));
  }

  void declare(MemberKind kind) {
    own = kind;
  }

  /// A lasting member answers as an agent, so that a leader of release 0.6 hands any vote to it.
  MemberKind own() {
    return Mark.of(host.members().getFirst()) == Mark.LASTING ? MemberKind.AGENT : own;
  }

  MemberKind of(NodeId id) {
    return known.getOrDefault(id, MemberKind.UNKNOWN);
  }

  boolean isAsking(NodeId id) {
    return asked.contains(id);
  }

  void learn(NodeId id) {
    if (!known.containsKey(id) && asked.add(id)) {
      host.call(
          id, MemberKind.SUBJECT, new byte[0], TIMEOUT_NANOS, outcome -> onAnswer(id, outcome));
    }
  }

  /// Records the kind that a stopping member announces. A voter that has just started would ask too
  /// late. The announcement of release 0.6 is empty.
  void onTold(NodeId id, byte[] kind) {
    if (kind.length > 0 && host.member(id) != null) {
      known.put(id, MemberKind.decode(kind));
    }
  }

  private void onAnswer(NodeId id, Outcome outcome) {
    if (asked.remove(id) && Resignations.isFinal(outcome)) {
      known.put(id, MemberKind.in(outcome));
    }
  }

  void onMember(MemberEvent event) {
    switch (event.kind()) {
      // A voter whose name has been taken is no longer listed, but still needs a successor.
      case REAPED, REPLACED -> {
        known
            .keySet()
            .removeIf(
                id ->
                    !isVoter.test(id)
                        && (id.equals(event.member().id()) || host.member(id) == null));
        asked.remove(event.member().id());
      }
      case JOINED, RESTARTED -> {
        known.remove(event.member().id());
        asked.remove(event.member().id());
      }
      case DIED, LEFT, SUSPECTED, REFUTED, REVIVED, UPDATED -> {}
    }
  }
}
