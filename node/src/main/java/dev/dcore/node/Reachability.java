package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.topology.PeerReport;
import java.util.List;
import java.util.Map;

/// Pairs of members that can reach each other directly, put together from the members' reports on
/// their last direct pings.
///
/// @param observer the member that asked the others
/// @param members that take part, in the observer's order
/// @param paths what each member that answered says of each other one; in a large cluster only
///   those on which the last ping was not answered
/// @param broken the paths that do not pass, with the direction that fails
/// @param silent the members that did not answer, with the reason
public record Reachability(
    String observer,
    List<Member> members,
    List<Path> paths,
    List<Broken> broken,
    Map<String, String> silent) {
  public Reachability {
    members = List.copyOf(members);
    paths = List.copyOf(paths);
    broken = List.copyOf(broken);
  }

  /// @param row what `from` says of `to`
  public record Path(String from, String to, PeerReport.Row row) {}

  /// Datagrams from `from` do not arrive at `to`.
  ///
  /// @param bothWays whether neither do those that go back
  /// @param certain whether both ends said so; otherwise `to` is silent, or the way back may be the
  ///   one that fails
  public record Broken(String from, String to, boolean bothWays, boolean certain) {}
}
