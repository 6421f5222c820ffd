package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// The voters of a group, and the quorum arithmetic on them. During a membership change the
/// configuration is joint: every election and commit then needs a majority of both the old and the
/// new voters (section 4.3 of Ongaro's dissertation), so the two sets cannot decide independently.
///
/// @param voters the current voters (C-old), sorted by id
/// @param incoming the voters that will replace them (C-new); empty unless the configuration is
///   joint
/// @param policy what a commit needs in addition to a majority
public record Configuration(List<NodeId> voters, List<NodeId> incoming, QuorumPolicy policy) {
  /// Maximum number of voters. More would slow down every commit for no useful gain in fault
  /// tolerance.
  public static final int VOTERS_MAX = 15;

  /// The empty configuration, without voters.
  public static final Configuration NONE = new Configuration(List.of(), List.of());

  private record Id(NodeId id) {}

  private static final RecordCodec<Id> ID =
      RecordCodec.<Id>of("voter").id(1, Id::id).build(in -> new Id(in.id(1)));

  public static final RecordCodec<Configuration> CODEC =
      RecordCodec.<Configuration>of("configuration")
          .list(1, ID, configuration -> configuration.voters().stream().map(Id::new).toList())
          .list(2, ID, configuration -> configuration.incoming().stream().map(Id::new).toList())
          .number(3, configuration -> configuration.policy().zones())
          .text(4, configuration -> String.join(",", configuration.policy().roles()))
          .number(5, configuration -> configuration.policy().weight())
          .build(
              in ->
                  new Configuration(
                      ids(in.list(1, ID)),
                      ids(in.list(2, ID)),
                      QuorumPolicy.of(in.integer(3), in.text(4), in.number(5))));

  /// @throws IllegalArgumentException if there are too many voters, or a duplicate
  public Configuration {
    voters = sorted(voters);
    incoming = sorted(incoming);
  }

  /// Creates a configuration without a policy.
  public Configuration(List<NodeId> voters, List<NodeId> incoming) {
    this(voters, incoming, QuorumPolicy.NONE);
  }

  public static Configuration of(List<NodeId> voters) {
    return new Configuration(voters, List.of());
  }

  public Configuration with(QuorumPolicy next) {
    return new Configuration(voters, incoming, next);
  }

  public boolean joint() {
    return !incoming.isEmpty();
  }

  /// Returns the voters that will remain after the current change. The quorum policy applies only
  /// to these voters, for two reasons: the disks of outgoing voters may soon be gone, and it must
  /// be possible to replace the voters of a failed zone.
  List<NodeId> latest() {
    return joint() ? incoming : voters;
  }

  /// Returns whether the node is a voter in either set.
  public boolean votes(NodeId id) {
    return voters.contains(id) || incoming.contains(id);
  }

  /// The voters of both sets, without duplicates, sorted by id.
  public List<NodeId> all() {
    if (!joint()) {
      return voters;
    }
    TreeSet<NodeId> all = new TreeSet<>(voters);
    all.addAll(incoming);
    return List.copyOf(all);
  }

  /// Whether the voters that satisfy the predicate form a quorum: a majority of each set.
  public boolean decides(Predicate<NodeId> predicate) {
    return majority(voters, predicate) && (!joint() || majority(incoming, predicate));
  }

  /// Whether the voters that satisfy the predicate form a majority of at least one set.
  boolean hasMajorityOfEither(Predicate<NodeId> predicate) {
    return majority(voters, predicate) || (joint() && majority(incoming, predicate));
  }

  /// Whether that node is the only voter.
  public boolean isOnly(NodeId id) {
    return voters.size() <= 1 && all().equals(List.of(id));
  }

  /// Whether that node is the only voter of at least one set.
  public boolean decidesAlone(NodeId id) {
    List<NodeId> alone = List.of(id);
    return voters.equals(alone) || incoming.equals(alone);
  }

  /// Returns the highest value that a quorum of voters has reached. For example, if `valueOf` gives
  /// each voter's match index, the result is the last entry that is stored on a quorum.
  long quorumValue(ToLongFunction<NodeId> valueOf) {
    long value = quorumValue(voters, valueOf);
    return joint() ? Math.min(value, quorumValue(incoming, valueOf)) : value;
  }

  public byte[] encode() {
    return CODEC.encode(this);
  }

  /// @throws IllegalArgumentException if the bytes are not a configuration
  public static Configuration decode(byte[] bytes) {
    try {
      return CODEC.decode(bytes);
    } catch (MalformedFrame e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
  }

  private static boolean majority(List<NodeId> ids, Predicate<NodeId> predicate) {
    int count = 0;
    for (NodeId id : ids) {
      count += predicate.test(id) ? 1 : 0;
    }
    return count > ids.size() / 2;
  }

  private static long quorumValue(List<NodeId> ids, ToLongFunction<NodeId> valueOf) {
    if (ids.isEmpty()) {
      return 0;
    }
    long[] numbers = new long[ids.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = valueOf.applyAsLong(ids.get(i));
    }
    Arrays.sort(numbers);
    return numbers[(numbers.length - 1) / 2];
  }

  private static List<NodeId> ids(List<Id> ids) {
    return ids.isEmpty() ? List.of() : ids.stream().map(Id::id).toList();
  }

  private static List<NodeId> sorted(List<NodeId> ids) {
    if (ids.isEmpty()) {
      return List.of();
    }
    if (ids.size() > VOTERS_MAX) {
      throw new IllegalArgumentException("a group can have at most " + VOTERS_MAX + " voters");
    }
    TreeSet<NodeId> sorted = new TreeSet<>(ids);
    if (sorted.size() != ids.size() || sorted.contains(NodeId.NONE)) {
      throw new IllegalArgumentException("the voters must have distinct, valid ids");
    }
    return List.copyOf(sorted);
  }
}
