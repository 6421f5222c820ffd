package dev.dcore.kernel.restore;

import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// The starting point of a restored store. Invariant: replicas that apply the same era to the same
/// backup have the same state.
///
/// @param backup the digest of the backup file
/// @param position the first position, above all that the store has issued
/// @param term the first term
/// @param voters the first voters, all of which have staged the backup
public record Era(long backup, long position, long term, List<NodeId> voters) {
  /// Asks a node that has staged a backup for its era; answered once that is decided.
  public record Ask() implements Question<Era> {}

  /// The era of a store that was never restored.
  public static final Era NONE = new Era(0, 0, 0, List.of());

  /// The system record of a backup with the number that all eras of one store share.
  public static final String LINEAGE = "lineage";

  public static final RecordCodec<Era> CODEC = RecordCodec.plain("era", Era.class);

  public Era {
    voters = Configuration.of(voters).voters();
  }

  public boolean isNone() {
    return position == 0;
  }
}
