package dev.dcore.kernel.founding;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Remembers, on a member without a replica, who holds its cluster's store. Holders that have left
/// are no members, so without this a newcomer would begin a second store while they are away.
///
/// The memory only keeps a store from beginning; a node joins a store on a holder's word alone.
/// While all holders are away, members pass it on to those that join.
final class StoreMemory implements Service {
  /// A node that has a vote in the store, or has proposed one.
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

  /// More than a store has voters.
  private static final int HOLDERS_MAX = 64;

  /// About so many members tell a newcomer, however large the cluster is.
  private static final int TELLERS = 8;

  /// A newcomer has been let in by then, and a node that starts knows the members.
  private static final long TELL_NANOS = Duration.ofSeconds(1).toNanos();

  private final Host host;
  private final DurableValue disk;
  private final Timers<String> timers;
  private final Choice tells;
  private final Set<NodeId> newcomers = new TreeSet<>();
  private List<Holder> holders = List.of();

  StoreMemory(Host host) {
    this.host = host;
    this.disk = host.value(REMEMBER);
    this.timers = host.timers(_ -> tellNewcomers());
    this.tells = host.choices().choice("tells");
    // What a leader has said is newer than what a member passes on.
    host.serve(REMEMBER, (_, body, _) -> replace(holders.isEmpty() ? decode(body) : holders));
    host.serve(FORGET, (_, body, _) -> decode(body).forEach(each -> forget(each.id())));
    host.answer(Surroundings.GiveUp.class, (lost, _) -> onGivenUp(lost.member()));
  }

  static byte[] encode(List<Holder> holders) {
    return CODEC.encode(new Holders(holders));
  }

  /// @return none when the bytes are malformed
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
    if (event.kind() == MemberEvent.Kind.LEFT && !event.accuser().isEmpty()) {
      forget(event.member().id());
    } else if (event.kind() == MemberEvent.Kind.JOINED && !holders.isEmpty()) {
      if (newcomers.isEmpty()) {
        timers.set(REMEMBER, TELL_NANOS);
      }
      newcomers.add(event.member().id());
    }
  }

  List<Holder> holders() {
    return holders;
  }

  /// @param saved runs when it is on the disk
  void add(Holder holder, Runnable saved) {
    save(Stream.concat(holders.stream(), Stream.of(holder)).distinct().toList(), saved);
  }

  void replace(List<Holder> next) {
    if (!next.equals(holders)) {
      save(next, () -> {});
    }
  }

  private void save(List<Holder> next, Runnable saved) {
    holders = next.stream().limit(HOLDERS_MAX).toList();
    disk.save(encode(holders), saved);
  }

  private void forget(NodeId lost) {
    replace(holders.stream().filter(each -> !each.id().equals(lost)).toList());
  }

  /// Membership does not spread a forced leave of a member that has left already.
  private void onGivenUp(Member lost) {
    if (lost.state() == MemberState.LEFT) {
      byte[] body = encode(List.of(Holder.of(lost)));
      host.members().stream()
          .filter(Member::alive)
          .forEach(member -> host.tell(member.id(), FORGET, body));
    }
  }

  private void tellNewcomers() {
    if (holders.stream().noneMatch(each -> isAlive(each.id()))) {
      int members = host.members().size();
      for (NodeId newcomer : newcomers) {
        if (isAlive(newcomer) && tells.below(members) < TELLERS) {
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
