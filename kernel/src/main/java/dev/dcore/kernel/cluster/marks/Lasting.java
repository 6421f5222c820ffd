package dev.dcore.kernel.cluster.marks;

import dev.dcore.kernel.identity.Metadata;
import java.util.Map;

/// The tag `dcore.lasting=true`, with which a member says that its disk outlasts any stop. Being a
/// tag, it is stored, forwarded and shown by members of every release.
public final class Lasting {
  public static final String TAG = "dcore.lasting";

  private static final String VALUE = "true";

  private Lasting() {}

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
}
