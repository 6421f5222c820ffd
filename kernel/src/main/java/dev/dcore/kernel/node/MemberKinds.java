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

/// Asks other members for their [MemberKind], once for each of their runs. A tag would need no
/// request, but would appear among the user's tags and count towards their limit.
final class MemberKinds {
  private static final String SUBJECT = "dcore-kind";
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private final Host host;
  private final Map<NodeId, MemberKind> known = new TreeMap<>();
  private final Set<NodeId> asked = new TreeSet<>();
  private MemberKind own = MemberKind.EMBEDDED;

  MemberKinds(Host host) {
    this.host = host;
    host.serve(SUBJECT, (_, _, answer) -> answer.accept(new Outcome.Ok(own().encode())));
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
      host.call(id, SUBJECT, new byte[0], TIMEOUT_NANOS, outcome -> onAnswer(id, outcome));
    }
  }

  private void onAnswer(NodeId id, Outcome outcome) {
    if (asked.remove(id) && Resignations.isFinal(outcome)) {
      known.put(id, in(outcome));
    }
  }

  static MemberKind in(Outcome outcome) {
    return outcome instanceof Outcome.Ok(byte[] body)
        ? MemberKind.decode(body)
        : MemberKind.UNKNOWN;
  }

  void onMember(MemberEvent event) {
    switch (event.kind()) {
      case JOINED, RESTARTED, REAPED, REPLACED -> {
        known.remove(event.member().id());
        asked.remove(event.member().id());
      }
      case DIED, LEFT, SUSPECTED, REFUTED, REVIVED, UPDATED -> {}
    }
  }
}
