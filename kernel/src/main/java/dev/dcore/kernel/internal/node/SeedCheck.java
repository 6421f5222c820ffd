package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.swim.Evidence;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.internal.wire.RequestMessages;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Reports the seeds (configured contact addresses) and former members that this node has not
/// reached. A node waits for them before it bootstraps a new store, because they may already hold a
/// store.
///
/// A seed may be listed under an address other than the one it advertises, and may be this node
/// itself. So a seed whose address matches no member is probed with a request, and the reply
/// identifies the node at that address.
///
/// Invariant: a seed counts as reached only if it maps to a known member, or is an unused alias of
/// a reached address ([#isAlias]).
final class SeedCheck {
  /// The subject of a probe request, which normally selects the receiver's handler. No node has a
  /// handler for this subject, so every node replies with a rejection. That reply carries the
  /// seed's node id, which is all that the probe needs.
  private static final String SUBJECT = "seed-check";

  private static final long PROBE_PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

  /// The kinds of host in an address. A node listens on only one kind.
  private enum HostKind {
    IPV4,
    IPV4_LOOPBACK,
    IPV6,
    NAME;

    static HostKind of(Address address) {
      String host = address.host();
      if (host.contains(":")) {
        return IPV6;
      }
      if (!host.chars().allMatch(c -> c == '.' || Character.isDigit(c))) {
        return NAME;
      }
      return host.startsWith("127.") ? IPV4_LOOPBACK : IPV4;
    }
  }

  private final Loop loop;
  private final Swim swim;
  private final Predicate<NodeId> isWrittenOff;
  private final FrameRouter router;
  private final Address ownAddress;

  /// The id of the probe for each seed. Retries reuse it.
  private final Map<Address, Long> probeIds = new LinkedHashMap<>();

  /// The node that answered each seed's probe.
  private final Map<Address, NodeId> nodeIdBySeed = new LinkedHashMap<>();

  /// Members from before the restart that have not been seen since.
  private final List<MembersSnapshot.Living> missingMembers = new ArrayList<>();

  private long nextProbeNanos = Long.MIN_VALUE;

  SeedCheck(
      Loop loop,
      Swim swim,
      Predicate<NodeId> isWrittenOff,
      FrameRouter router,
      Address ownAddress) {
    this.loop = loop;
    this.swim = swim;
    this.isWrittenOff = isWrittenOff;
    this.router = router;
    this.ownAddress = ownAddress;
  }

  void remember(MembersSnapshot snapshot) {
    missingMembers.addAll(snapshot.living());
  }

  /// Describes the unreached seeds and former members. Also probes the seeds, at most once a
  /// second.
  List<String> unreached() {
    List<String> unreached = unreachedSeeds();
    missingMembers.forEach(each -> unreached.add("the former member " + each.name()));
    return unreached;
  }

  /// Returns the members that this node has reached as its seeds. A node that has no seeds is the
  /// one that the others join, so it returns itself.
  List<NodeId> seedIds() {
    List<Address> seeds = swim.seeds();
    return swim.members().stream()
        .filter(
            each ->
                seeds.isEmpty()
                    ? swim.isSelf(each.id())
                    : seeds.contains(each.address()) || nodeIdBySeed.containsValue(each.id()))
        .map(Member::id)
        .toList();
  }

  /// Returns whether there are seeds, and each is the address of written-off members only.
  boolean areAllWrittenOff() {
    return !swim.awaitsSeeds()
        && !swim.seeds().isEmpty()
        && swim.seeds().stream().allMatch(this::isWrittenOffAt);
  }

  private boolean isWrittenOffAt(Address seed) {
    List<NodeId> known = new ArrayList<>();
    swim.members().stream()
        .filter(it -> it.address().equals(seed))
        .forEach(it -> known.add(it.id()));
    missingMembers.stream()
        .filter(it -> it.address().equals(seed))
        .forEach(it -> known.add(it.id()));
    return !known.isEmpty() && known.stream().allMatch(isWrittenOff);
  }

  /// Describes the seeds that are unreached, or are now suspected or dead.
  List<String> silentSeeds() {
    List<String> silent = unreachedSeeds();
    List<Member> members = swim.members();
    for (Address seed : swim.seeds()) {
      List<Member> atSeed =
          members.stream()
              .filter(each -> each.state() != MemberState.LEFT)
              .filter(
                  each -> each.address().equals(seed) || each.id().equals(nodeIdBySeed.get(seed)))
              .toList();
      if (!atSeed.isEmpty() && atSeed.stream().noneMatch(Member::alive)) {
        silent.add("the seed " + seed);
      }
    }
    return silent;
  }

  /// Describes the former members that may still return. These are the members that are dead or
  /// stopped, and those that this node has not seen since it restarted.
  List<String> formerMembers() {
    var _ = unreachedSeeds(); // Called only to update missingMembers.
    return Stream.concat(
            missingMembers.stream().map(MembersSnapshot.Living::name),
            swim.members().stream()
                .filter(each -> !each.state().participates() && !isDismissed(each.id()))
                .map(Member::name))
        .map(name -> "the former member " + name)
        .toList();
  }

  /// Describes the unreached seeds. As side effects, sends probes to them (at most once a second),
  /// and forgets the former members that have returned.
  List<String> unreachedSeeds() {
    Set<Address> memberAddresses = new LinkedHashSet<>();
    swim.members().stream()
        .filter(this::countsAsContact)
        .forEach(each -> memberAddresses.add(each.address()));
    List<Address> seeds = new ArrayList<>(swim.seeds());
    probeIds.keySet().retainAll(seeds);
    nodeIdBySeed.keySet().retainAll(seeds);
    seeds.removeIf(seed -> memberAddresses.contains(seed) || isIdentified(seed));
    probe(seeds);
    List<Address> reached = new ArrayList<>(swim.seeds());
    reached.removeAll(seeds);
    reached.add(ownAddress);
    reached.removeIf(each -> HostKind.of(each) == HostKind.NAME);
    seeds.removeIf(seed -> router.hasCluster() && isAlias(seed, reached));
    missingMembers.removeIf(
        each ->
            swim.member(each.id()) != null
                || isWrittenOff.test(each.id())
                || swim.member(each.name()) != null
                || memberAddresses.contains(each.address()));

    List<String> unreached = new ArrayList<>();
    if (swim.awaitsSeeds()) {
      unreached.add("the seeds of its file or DNS name");
    }
    seeds.forEach(seed -> unreached.add("the seed " + seed));
    return unreached;
  }

  /// Returns whether an operator has removed the given member, either by forcing the member to
  /// leave or by starting another node under the same name.
  boolean isDismissed(NodeId id) {
    return swim.isReplaced(id) || wasForcedToLeave(id);
  }

  boolean wasForcedToLeave(NodeId id) {
    if (isWrittenOff.test(id)) {
      return true;
    }
    Evidence evidence = swim.evidence(loop.nowNanos(), id.toString());
    return evidence != null
        && evidence.state() == MemberState.LEFT
        && !evidence.accuser().equals(NodeId.NONE);
  }

  /// Records which node is at a seed's address, based on the reply to a probe. If this node
  /// receives its own probe, then the seed is this node.
  void onMessage(NodeId from, RequestMessage message) {
    if (message instanceof RequestMessage.Reply reply) {
      identify(from, reply.id());
    } else if (message instanceof RequestMessage.Request request && swim.isSelf(from)) {
      identify(from, request.id());
    }
  }

  private void identify(NodeId node, long request) {
    probeIds.forEach(
        (seed, id) -> {
          if (id == request) {
            nodeIdBySeed.put(seed, node);
          }
        });
  }

  /// Returns whether an unreached seed is probably just a second address of a node that has been
  /// reached. A host name often resolves to both an IPv4 and an IPv6 address, and a machine's own
  /// name may resolve to its loopback address.
  ///
  /// If some node was reached at the same kind of address, that kind is in use in this cluster, and
  /// the seed is taken to be a separate node.
  private boolean isAlias(Address seed, List<Address> reached) {
    HostKind kind = HostKind.of(seed);
    if (kind == HostKind.NAME || reached.stream().anyMatch(each -> HostKind.of(each) == kind)) {
      return false;
    }
    boolean ipv6 = kind == HostKind.IPV6;
    return (kind == HostKind.IPV4_LOOPBACK && seed.port() == ownAddress.port())
        || reached.stream()
            .anyMatch(
                each -> each.port() == seed.port() && ipv6 != (HostKind.of(each) == HostKind.IPV6));
  }

  private boolean isIdentified(Address seed) {
    NodeId id = nodeIdBySeed.get(seed);
    Member member = id == null ? null : swim.member(id);
    return member != null && countsAsContact(member);
  }

  /// Returns whether knowing this member is enough to count its seed address as reached. A member
  /// that has left gracefully does not count unless an operator has removed it, because its disk
  /// may still hold the store.
  private boolean countsAsContact(Member seed) {
    return seed.state() != MemberState.LEFT || isDismissed(seed.id());
  }

  private void probe(List<Address> seeds) {
    if (loop.nowNanos() < nextProbeNanos || !router.hasCluster()) {
      return;
    }
    nextProbeNanos = loop.nowNanos() + PROBE_PERIOD_NANOS;
    for (Address seed : seeds) {
      long id = probeIds.computeIfAbsent(seed, _ -> router.nextRequest());
      RequestMessage request =
          new RequestMessage.Request(id, SUBJECT, ownAddress, new byte[0], RequestMessage.ANY_NODE);
      router.data(seed, 0, RequestMessages.TABLE, request);
    }
  }
}
