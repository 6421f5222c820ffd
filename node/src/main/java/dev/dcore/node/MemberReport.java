package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The load, resources and state that a member reports about itself.
///
/// @param phase the member's lifecycle phase, in lower case
/// @param load the machine's one-minute load average; negative if that is unavailable
/// @param alive the number of members that this member considers alive
/// @param store the status of the member's store, or null if it has none
/// @param trouble the error that prevented reading the store's status, or empty
/// @param applications the status of each application instance on the member
/// @param reports custom values from [Cluster#report] by name: `String`s, `Long`s and `Double`s
@Api
public record MemberReport(
    String name,
    String id,
    String phase,
    String version,
    String coordinator,
    double load,
    int processors,
    long heapBytes,
    long heapBytesMax,
    int alive,
    @Field(value = "Absent while the agent has no store.", optional = true) @Nullable Store store,
    String trouble,
    @Field(since = "0.2") List<ApplicationReport> applications,
    Map<String, Object> reports) {
  /// The member's replica of the replicated store, or its standalone store.
  ///
  /// @param leader the leader's name or ID, or empty if no leader is known
  /// @param position the older name of [#revision]
  /// @param keys the number of keys at that revision
  /// @param jobs the number of jobs that are waiting or in progress
  public record Store(
      boolean replicated,
      String leader,
      @Field(name = "revision", alias = "position") long position,
      long keys,
      long bytes,
      int queues,
      long jobs,
      int topics) {
    /// Returns the store's revision at this member, which may lag behind the leader's.
    public long revision() {
      return position;
    }
  }

  public MemberReport {
    // Nodes of earlier releases do not report applications.
    applications = List.copyOf(Objects.requireNonNullElse(applications, List.of()));
    reports = new TreeMap<>(reports);
  }
}
