package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Keeps a durable list of the nodes that hold the cluster's store. It runs on members that have no
/// replica themselves.
///
/// The list matters when all holders have temporarily left the cluster. Without it, a newcomer
/// would find no store among the members, and would bootstrap a second one. While all holders are
/// away, members therefore pass the list on to newcomers.
///
/// Invariant: the list can only prevent a bootstrap. A node never joins a store because of the
/// list, but only after a response from one of that store's nodes.
final class KnownHolders implements Service {
  /// A voter of the store, or a node that has proposed to create a store.
  record Holder(NodeId id, String name) {
    static final RecordCodec<Holder> CODEC = RecordCodec.plain("holder", Holder.class);

    static Holder of(Member member) {
      return new Holder(member.id(), member.name());
    }
  }

  private record Holders(List<Holder> all) {}

  private static final RecordCodec<Holders> CODEC = RecordCodec.plain("holders", Holders.class);
  private static final String REMEMBER = "store-holders";
  private static final String FORGET = "store-holders-lost";

  /// Maximum number of holders that are remembered. No store has this many voters.
  private static final int HOLDERS_MAX = 64;

  /// About this many members inform each newcomer, however large the cluster is.
  private static final int INFORMERS = 8;

  /// The delay before the list of holders is sent to new members. It gives them time to finish
  /// joining, and gives this node time to learn the member list if it has just started.
  private static final long INFORM_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

  private final Host host;
  private final DurableValue disk;
  private final Timers<String> timers;
  private final Choice sampling;

  /// The members that have joined since the timer was set.
  private final Set<NodeId> newcomers = new TreeSet<>();

  private List<Holder> holders = List.of();

  KnownHolders(Host host) {
    this.host = host;
    this.disk = host.value(REMEMBER);
    this.timers = host.timers(_ -> informNewcomers());
    this.sampling = host.choices().choice("tells");
    // Accept another member's list only if this node has none. An existing list may have come from
    // the leader, and must not be replaced by a second-hand one.
    host.serve(REMEMBER, (_, body, _) -> replace(holders.isEmpty() ? decode(body) : holders));
    host.serve(FORGET, (_, body, _) -> decode(body).forEach(each -> forget(each.id())));
    host.answer(Surroundings.GiveUp.class, (lost, _) -> onForcedLeave(lost.member()));
  }

  static byte[] encode(List<Holder> holders) {
    return CODEC.encode(new Holders(holders));
  }

  /// Decodes a list of holders. Returns an empty list if the bytes are malformed.
  static List<Holder> decode(byte[] bytes) {
    try {
      return CODEC.decode(bytes).all();
    } catch (MalformedFrame _) {
      return List.of();
    }
  }

  @Override
  public void start(NodeIdentity self) {
    holders = decode(disk.get());
  }

  @Override
  public void onMember(MemberEvent event) {
    // The event has an `accuser` only if another node forced the member to leave. A holder that
    // left voluntarily may return with its data, so it stays in the list.
    if (event.kind() == MemberEvent.Kind.LEFT && !event.accuser().isEmpty()) {
      forget(event.member().id());
    } else if (event.kind() == MemberEvent.Kind.JOINED && !holders.isEmpty()) {
      if (newcomers.isEmpty()) {
        timers.set(REMEMBER, INFORM_DELAY_NANOS);
      }
      newcomers.add(event.member().id());
    }
  }

  List<Holder> holders() {
    return holders;
  }

  /// Adds a holder, and runs `onSaved` once the list is durable.
  void add(Holder holder, Runnable onSaved) {
    holders =
        Stream.concat(holders.stream(), Stream.of(holder)).distinct().limit(HOLDERS_MAX).toList();
    disk.save(encode(holders), onSaved);
  }

  void replace(List<Holder> next) {
    if (!next.equals(holders)) {
      holders = next.stream().limit(HOLDERS_MAX).toList();
      disk.saveIfPossible(encode(holders)); // After a restart, the leader sends the list again.
    }
  }

  private void forget(NodeId lost) {
    replace(holders.stream().filter(each -> !each.id().equals(lost)).toList());
  }

  /// Called when an operator forces a member to leave. If the member had already left, its state
  /// does not change and gossip spreads nothing, so this node tells all members directly to forget
  /// it.
  private void onForcedLeave(Member lost) {
    if (lost.state() == MemberState.LEFT) {
      byte[] body = encode(List.of(Holder.of(lost)));
      host.members().stream()
          .filter(Member::alive)
          .forEach(member -> host.tell(member.id(), FORGET, body));
    }
  }

  private void informNewcomers() {
    if (holders.stream().noneMatch(each -> isAlive(each.id()))) {
      int members = host.members().size();
      for (NodeId newcomer : newcomers) {
        if (isAlive(newcomer) && sampling.below(members) < INFORMERS) {
          host.tell(newcomer, REMEMBER, encode(holders));
        }
      }
    }
    newcomers.clear();
  }

  private boolean isAlive(NodeId id) {
    Member member = host.member(id);
    return member != null && member.alive();
  }
}
