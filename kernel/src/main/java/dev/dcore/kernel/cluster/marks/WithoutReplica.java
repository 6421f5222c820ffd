package dev.dcore.kernel.cluster.marks;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.Metadata;
import java.util.Map;

/// The tag `dcore.replica=false`, which saves the others from asking a member whether it could
/// serve them or vote.
public final class WithoutReplica {
  public static final String TAG = "dcore.replica";

  private static final String VALUE = "false";

  private WithoutReplica() {}

  /// Returns the tags with the mark added.
  ///
  /// @throws IllegalArgumentException if the tags become too large
  public static Metadata mark(Metadata tags) {
    Map<String, String> marked = tags.asMap();
    marked.put(TAG, VALUE);
    return Metadata.of(marked);
  }

  public static boolean marks(Metadata tags) {
    return tags.value(TAG).equals(VALUE);
  }

  public static boolean marks(Member member) {
    return marks(member.metadata());
  }
}
