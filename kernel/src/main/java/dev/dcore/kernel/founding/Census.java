package dev.dcore.kernel.founding;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.founding.StoreMemory.Holder;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The answers to one [Proposal]. An answer is the node's [AcceptorState], followed by fields with
/// the digest of the members that it knows, and with its [StoreMemory].
final class Census {
  /// The digest of a node that has not heard from all its seeds; it equals no other.
  static final long INCOMPLETE = 1;

  /// Nodes of release 0.2 send no digest, nor do those that wait for no store.
  private static final long ABSENT = 0;

  private record View(long digest, List<Holder> holders) {}

  private static final RecordCodec<View> VIEW =
      RecordCodec.<View>of("view")
          .number(9, View::digest)
          .list(10, Holder.CODEC, View::holders)
          .build(in -> new View(in.number(9), in.list(10, Holder.CODEC)));

  private final Map<NodeId, AcceptorState> standings = new LinkedHashMap<>();
  private final Map<NodeId, Long> digests = new LinkedHashMap<>();
  private final Set<NodeId> answered = new TreeSet<>();
  private final Set<Holder> holders = new LinkedHashSet<>();

  /// Of a node that has no replica and wants none.
  static byte[] answer(List<Holder> holders) {
    return answer(AcceptorState.waiting(0), ABSENT, holders);
  }

  static byte[] answer(AcceptorState acceptor, long digest, List<Holder> holders) {
    return Bytes.joined(
        AcceptorState.CODEC.encode(acceptor), VIEW.encode(new View(digest, holders)));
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
    return outcome instanceof Outcome.Rejected why && why.code() == ErrorCode.UNSUPPORTED;
  }

  void add(NodeId node, Outcome outcome) {
    if (outcome instanceof Outcome.Ok(byte[] answer)) {
      try {
        View view = VIEW.decode(answer);
        AcceptorState acceptor = AcceptorState.CODEC.decode(answer);
        digests.put(node, view.digest());
        holders.addAll(view.holders());
        if (acceptor.expected() > 0 || acceptor.begun()) {
          standings.put(node, acceptor);
        }
        answered.add(node);
      } catch (MalformedFrame _) {
        // As no answer: a later release may say more than this one knows.
      }
    } else if (hasNoReplica(outcome)) {
      answered.add(node);
    }
  }

  Map<NodeId, AcceptorState> standings() {
    return standings;
  }

  /// The nodes that any of them remembers to hold a store.
  Set<Holder> holders() {
    return holders;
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
