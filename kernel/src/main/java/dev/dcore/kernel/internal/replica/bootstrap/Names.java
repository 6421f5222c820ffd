package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Host;
import java.util.Collection;
import java.util.List;

/// Formats a bounded list of node names for a message to the operator.
final class Names {
  /// The most names that one message lists. The rest are only counted.
  private static final int NAMED_MAX = 5;

  private Names() {}

  /// Formats the names of the given nodes. A node that is not a member is listed by its id.
  static String of(Host host, Collection<NodeId> nodes) {
    return abbreviate(nodes.stream().map(id -> name(host, id)).sorted().toList());
  }

  /// Joins the first few names, and appends "and N more" for the rest.
  static String abbreviate(List<String> names) {
    int more = names.size() - NAMED_MAX;
    return more <= 0
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, NAMED_MAX)) + " and " + more + " more";
  }

  private static String name(Host host, NodeId id) {
    Member member = host.member(id);
    return member == null ? id.toString() : member.name();
  }
}
