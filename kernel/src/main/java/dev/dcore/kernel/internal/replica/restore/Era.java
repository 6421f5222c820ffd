package dev.dcore.kernel.internal.replica.restore;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// The initial Raft state of a store that is restored from a backup. Each restore begins a new
/// *era*. First the backup is *staged*, that is, loaded into each member's data directory. The
/// members then agree on the values in this record, and each applies them to its own copy.
///
/// Invariant: replicas that apply the same era to the same backup have the same state.
///
/// @param backup the digest of the backup file
/// @param position the first log position. It is higher than any position that the store has used
///   before.
/// @param term the first Raft term
/// @param voters the initial voters, all of which have staged the backup
public record Era(long backup, long position, long term, List<NodeId> voters) {
  /// Requests the era from a node that has staged a backup. The node replies once the era is
  /// decided.
  public record Ask() implements Question<Era> {}

  /// The era of a store that was never restored.
  public static final Era NONE = new Era(0, 0, 0, List.of());

  /// The name of the system record that holds a backup's *lineage*: an id that the store keeps
  /// across restores.
  public static final String LINEAGE = "lineage";

  public static final RecordCodec<Era> CODEC = RecordCodec.plain("era", Era.class);

  public Era {
    voters = Configuration.of(voters).voters();
  }

  public boolean isNone() {
    return position == 0;
  }
}
