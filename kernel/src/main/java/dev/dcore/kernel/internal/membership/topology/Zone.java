package dev.dcore.kernel.internal.membership.topology;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.Metadata;

/// The zone of a member: its failure domain, such as a data centre or a rack. A zone is the value
/// of the tag `zone`, so it is gossiped, updated and displayed like any other tag.
public final class Zone {
  /// The reserved tag.
  public static final String TAG = "zone";

  /// The zone of members without the tag.
  public static final String NONE = "";

  private Zone() {}

  public static String of(Member member) {
    return of(member.metadata());
  }

  /// Returns the zone, or [#NONE] if the tag is absent.
  public static String of(Metadata metadata) {
    return metadata.value(TAG);
  }
}
