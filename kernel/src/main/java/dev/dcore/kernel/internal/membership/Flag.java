package dev.dcore.kernel.internal.membership;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.Metadata;
import java.util.Map;

/// The tags that an option without a value sets. Being tags, they are stored, forwarded and shown
/// by every member.
public enum Flag {
  /// The member's disk outlasts any stop.
  LASTING("dcore.lasting", "true"),

  /// The others need not ask the member whether it could serve them or vote.
  WITHOUT_REPLICA("dcore.replica", "false");

  private final String tag;
  private final String value;

  Flag(String tag, String value) {
    this.tag = tag;
    this.value = value;
  }

  public String tag() {
    return tag;
  }

  /// Returns the tags with this one added.
  ///
  /// @throws IllegalArgumentException if the tags become too large
  public Metadata mark(Metadata tags) {
    Map<String, String> marked = tags.asMap();
    marked.put(tag, value);
    return Metadata.of(marked);
  }

  public boolean marks(Metadata tags) {
    return tags.value(tag).equals(value);
  }

  public boolean marks(Member member) {
    return marks(member.metadata());
  }
}
