package dev.dcore.kernel.internal.protocols.crdt;

import static dev.dcore.kernel.crdt.Consistency.MAJORITY;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// One list of the store's voters, as the replicas count it. See [VoterSets].
///
/// @param number orders the sets, also across a restore, which changes `store`
/// @param store see [VoterList#store]
/// @param version see [VoterList#version]
/// @param voters sorted by id
record VoterSet(long number, long store, long version, List<Voter> voters) {
  /// Two sets are equal in this order if they differ only in who is ready.
  static final Comparator<VoterSet> ORDER =
      Comparator.comparingLong(VoterSet::number)
          .thenComparingLong(VoterSet::version)
          .thenComparingLong(VoterSet::store)
          .thenComparing(set -> set.ids().toString());

  /// @param ready whether the voter has copied all that earlier sets have acknowledged
  record Voter(NodeId id, String name, boolean ready) {}

  VoterSet {
    if (voters.isEmpty() || number < 0 || number > Formats.NUMBER_MAX) {
      throw new IllegalArgumentException("a set of voters is empty, or its number is out of range");
    }
  }

  static VoterSet of(long number, VoterList list) {
    List<Voter> voters =
        list.voters().stream()
            .map(each -> new Voter(each.id(), each.name(), false))
            .sorted(Comparator.comparing(Voter::id))
            .toList();
    return new VoterSet(number, list.store(), list.version(), voters);
  }

  List<NodeId> ids() {
    return voters.stream().map(Voter::id).toList();
  }

  List<NodeId> ready() {
    return voters.stream().filter(Voter::ready).map(Voter::id).toList();
  }

  VoterSet withReady(Collection<NodeId> more) {
    List<Voter> all =
        voters.stream()
            .map(it -> new Voter(it.id(), it.name(), it.ready() || more.contains(it.id())))
            .toList();
    return new VoterSet(number, store, version, all);
  }

  /// Returns a hash that leaves out the names, which members may have learned at different times.
  long digest() {
    long digest = Mix.combine(Mix.combine(number, store), version);
    for (Voter each : voters) {
      digest = Mix.combine(digest, each.id().low() + (each.ready() ? 1 : 0));
    }
    return digest;
  }

  int majority() {
    return MAJORITY.required(voters.size());
  }

  int countAmong(Collection<NodeId> members) {
    return (int) voters.stream().filter(each -> members.contains(each.id())).count();
  }

  boolean hasMajority(Collection<NodeId> members) {
    return countAmong(members) >= majority();
  }

  /// Returns whether every majority has a ready voter, so that earlier sets are no longer needed.
  boolean isComplete() {
    return hasMajority(ready());
  }
}
