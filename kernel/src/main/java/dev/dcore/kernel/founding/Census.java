package dev.dcore.kernel.founding;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The answers to one [Proposal]. An answer is the node's [Standing], followed by a field with the
/// digest of the members that it knows.
final class Census {
  /// The digest of a node that has not heard from all its seeds; it equals no other.
  static final long INCOMPLETE = 1;

  /// Nodes of release 0.2 send no digest.
  private static final long ABSENT = 0;

  private record View(long digest) {}

  private static final RecordCodec<View> VIEW =
      RecordCodec.<View>of("view").number(9, View::digest).build(in -> new View(in.number(9)));

  private final Map<NodeId, Standing> standings = new LinkedHashMap<>();
  private final Map<NodeId, Long> digests = new LinkedHashMap<>();
  private final Set<NodeId> answered = new TreeSet<>();

  static byte[] answer(Standing standing, long digest) {
    return Bytes.joined(Standing.CODEC.encode(standing), VIEW.encode(new View(digest)));
  }

  static long digest(Set<NodeId> members) {
    long sum = 0;
    for (NodeId id : members) {
      sum += Mix.combine(id.high(), id.low());
    }
    return sum >>> 2 | 2;
  }

  /// Whether the node that was asked says that it has no such service, and so no replica.
  static boolean hasNoReplica(Outcome outcome) {
    return outcome instanceof Outcome.Rejected(String reason) && reason.startsWith("no handler");
  }

  void add(NodeId node, Outcome outcome) {
    if (outcome instanceof Outcome.Ok(byte[] answer)) {
      try {
        digests.put(node, VIEW.decode(answer).digest());
        standings.put(node, Standing.CODEC.decode(answer));
        answered.add(node);
      } catch (MalformedFrame _) {
        // As no answer: a later release may say more than this one knows.
      }
    } else if (hasNoReplica(outcome)) {
      answered.add(node);
    }
  }

  Map<NodeId, Standing> standings() {
    return standings;
  }

  boolean hasAnswered(NodeId node) {
    return answered.contains(node);
  }

  /// The nodes that know other members than the digest stands for, or not all their seeds.
  List<NodeId> differingFrom(long digest) {
    List<NodeId> differing = new ArrayList<>();
    digests.forEach(
        (node, its) -> {
          if (its != ABSENT && its != digest) {
            differing.add(node);
          }
        });
    return differing;
  }
}
