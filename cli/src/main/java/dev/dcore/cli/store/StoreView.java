package dev.dcore.cli.store;

import dev.dcore.cli.command.Output;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.Follower;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.node.internal.store.Votes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A summary of the replicated store for `dcore status`: the leader's statistics, and the state of
/// each replica.
///
/// @param leader the leader's name, or null if no responding agent knows one
/// @param keys the number of user keys, or null if the leader does not respond
/// @param heldBytes the bytes in use, or null if the leader does not respond
/// @param heldBytesMax the store's capacity, or null if the leader does not respond
/// @param replicas the replicas that responded or that the leader knows
/// @param votes the voter counts, or null if the leader does not respond
/// @param conflict a warning that an agent has seen a second store in the cluster, or null
public record StoreView(
    @Nullable String leader,
    long term,
    long commit,
    @Nullable Long keys,
    @Nullable Long heldBytes,
    @Nullable Long heldBytesMax,
    List<Replica> replicas,
    @Nullable Votes votes,
    @Nullable String conflict) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// One agent's replica. Values that no agent has reported are null.
  ///
  /// @param lag how many entries it is behind the leader
  /// @param durable the last entry on its disk
  /// @param checkpoint the last entry in its newest checkpoint
  /// @param state its storage engine, such as `memory`
  /// @param notes warnings about the replica
  /// @param stopped why the replica has stopped
  public record Replica(
      String name,
      @Nullable Long lag,
      @Nullable Long durable,
      @Nullable Long checkpoint,
      @Nullable String state,
      @Nullable String notes,
      @Nullable String stopped) {
    private static Replica unresponsive(String name, @Nullable Long lag) {
      return new Replica(name, lag, null, null, null, null, null);
    }

    private Replica withNote(String note) {
      String combinedNotes = notes == null ? note : note + "; " + notes;
      return new Replica(name, lag, durable, checkpoint, state, combinedNotes, stopped);
    }
  }

  public StoreView {
    replicas = List.copyOf(replicas);
  }

  /// Queries the running agents, and summarizes their answers.
  ///
  /// @param notStarted an output map. For each agent whose replica has not started yet, the agent's
  ///   name and the reason are added.
  /// @return the summary, or null if no agent has a replica
  public static @Nullable StoreView look(
      List<AdminClient> running, Map<String, String> notStarted) {
    List<GroupStatus> groups = new ArrayList<>();
    for (AdminClient agent : running) {
      try {
        groups.add(Output.shown(Caller.of(agent.within(TIMEOUT)).call(GroupApi.STATUS)));
      } catch (IOException e) {
        // UNAVAILABLE means that the replica has not started yet. Any other error means that the
        // agent has no replica or did not respond, which is reported elsewhere.
        if (e instanceof AdminClient.Refused refused && refused.code() == ErrorCode.UNAVAILABLE) {
          notStarted.put(agent.name(), String.valueOf(refused.getMessage()));
        }
      }
    }
    return groups.isEmpty() ? null : of(groups);
  }

  /// Summarizes what the agents have reported.
  ///
  /// @param groups the status of each agent's replica
  public static StoreView of(List<GroupStatus> groups) {
    GroupStatus leader = null;
    String reportedLeaderName = null;
    long term = 0;
    long commit = 0;
    List<String> stopped = new ArrayList<>();
    for (GroupStatus group : groups) {
      if (group.stopped() != null) {
        stopped.add(group.name());
      }
      boolean leads = group.leads() && group.stopped() == null;
      if (leads && (leader == null || group.term() > leader.term())) {
        leader = group;
      }
      if (group.term() > term || (reportedLeaderName == null && group.term() == term)) {
        reportedLeaderName = group.leader();
      }
      term = Math.max(term, group.term());
      commit = Math.max(commit, group.commit());
    }
    Map<String, @Nullable Long> lags = new LinkedHashMap<>();
    Map<String, String> transfers = new LinkedHashMap<>();
    Votes votes = null;
    if (leader != null) {
      term = leader.term();
      commit = leader.commit();
      lags.put(leader.name(), 0L);
      for (Follower follower : leader.followers()) {
        boolean unresponsive = Votes.isSilent(follower);
        lags.put(follower.name(), unresponsive ? null : follower.lag());
        if (!unresponsive && follower.receivesSnapshot()) {
          transfers.put(follower.name(), transfer(follower, leader));
        }
      }
      votes = Votes.of(leader, stopped);
    }
    Map<String, Replica> replicas = replicas(groups, lags);
    transfers.forEach(
        (name, note) -> replicas.computeIfPresent(name, (_, it) -> it.withNote(note)));
    return new StoreView(
        leader == null ? reportedLeaderName : leader.name(),
        term,
        commit,
        leader == null ? null : leader.keys(),
        leader == null ? null : leader.heldBytes(),
        leader == null ? null : leader.heldBytesMax(),
        List.copyOf(replicas.values()),
        votes,
        conflict(groups));
  }

  /// Returns the replicas that responded, and those that only the leader knows.
  private static Map<String, Replica> replicas(
      List<GroupStatus> groups, Map<String, @Nullable Long> lags) {
    Map<String, Replica> replicas = new TreeMap<>(NaturalOrder.BY_NAME);
    lags.forEach((name, lag) -> replicas.put(name, Replica.unresponsive(name, lag)));
    for (GroupStatus group : groups) {
      if (group.upstream() != null) {
        continue;
      }
      String name = group.name();
      replicas.put(
          name,
          new Replica(
              name,
              lags.get(name),
              group.durable(),
              group.checkpoint(),
              group.state(),
              group.notes(),
              group.stopped()));
    }
    return replicas;
  }

  /// Describes the progress of a snapshot transfer to a follower.
  static String transfer(Follower follower, GroupStatus leader) {
    Long sent = follower.sentBytes();
    String message = "receiving a snapshot from the leader";
    return sent == null
        ? message
        : String.format(
            Locale.ROOT,
            "%s: %d of about %d MiB",
            message,
            sent >> 20,
            Math.max(sent, leader.bytes()) >> 20);
  }

  private static @Nullable String conflict(List<GroupStatus> groups) {
    for (GroupStatus group : groups) {
      if (group.conflict() != null) {
        return group.name() + " sees that " + group.conflict();
      }
    }
    return null;
  }

  /// Returns a one-line summary, plus a line for a conflict.
  public String text() {
    return "store: "
        + (leader == null ? "no leader" : leader + " leads")
        + " in term "
        + term
        + ", "
        + commit
        + " entries committed"
        + (heldBytes == null || heldBytesMax == null
            ? ""
            : ", " + fullness(heldBytes, heldBytesMax))
        + (votes == null ? "" : "; " + votes.text())
        + "\n"
        + (conflict == null ? "" : "DANGER: " + conflict + "\n");
  }

  /// Formats the usage, such as `3 % of 256 MiB in use`.
  public static String fullness(long heldBytes, long heldBytesMax) {
    return String.format(
        Locale.ROOT,
        "%.0f %% of %d MiB in use",
        Math.ceil(100.0 * heldBytes / heldBytesMax),
        heldBytesMax >> 20);
  }

  /// Returns a table of the replicas, followed by their warnings.
  public String table() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("REPLICA", "LAG", "DURABLE", "CHECKPOINT", "STATE"));
    StringBuilder warnings = new StringBuilder();
    for (Replica each : replicas) {
      rows.add(
          List.of(
              each.name(),
              Output.orDash(each.lag()),
              Output.orDash(each.durable()),
              Output.orDash(each.checkpoint()),
              Output.orDash(each.state())));
      // A voter is listed by its id instead of a name if no member has that id any more.
      if (NodeId.parse(each.name()) != null) {
        warnings.append("the voter ").append(each.name()).append(" no longer exists: ");
        warnings.append("`dcore voters` prints what to do\n");
      }
      for (String warning : new @Nullable String[] {each.stopped(), each.notes()}) {
        if (warning != null) {
          warnings.append(each.name()).append(": ").append(warning).append('\n');
        }
      }
    }
    return Output.table(rows) + warnings;
  }

  /// The output for `--json`.
  ///
  /// @param lag each follower's lag, by name
  record Summary(
      @Nullable String leader,
      long term,
      long commit,
      @Nullable Long keys,
      @Nullable Long heldBytes,
      @Nullable Long heldBytesMax,
      @Nullable Long voters,
      @Nullable Long survives,
      @Nullable String conflict,
      Map<String, Long> lag,
      List<Replica> replicas) {}

  public JsonObject json() {
    Map<String, Long> lags = new LinkedHashMap<>();
    for (Replica each : replicas) {
      if (each.lag() != null && !each.name().equals(leader)) {
        lags.put(each.name(), each.lag());
      }
    }
    Long voters = votes == null ? null : votes.voters();
    Long survives = votes == null ? null : votes.spare();
    return Json.object(
        new Summary(
            leader,
            term,
            commit,
            keys,
            heldBytes,
            heldBytesMax,
            voters,
            survives,
            conflict,
            lags,
            replicas));
  }
}
