package dev.dcore.node.internal.operations.doctor;

import dev.dcore.node.MemberReport;
import dev.dcore.node.Overview;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.node.internal.store.StoreTiming;
import dev.dcore.node.internal.store.Votes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The checks that `dcore doctor` runs on the replicated store. They find stopped replicas, failing
/// checkpoints, missing voters, and risks to the majority.
public final class StoreChecks {
  private final List<Finding> findings;

  private final Set<Alert> explained = EnumSet.noneOf(Alert.class);

  /// The status of the running replica with the highest commit index. That replica has the most
  /// recent list of voters.
  private @Nullable GroupStatus newest;

  /// The status of the leader with the highest term.
  private @Nullable GroupStatus leader;

  /// Whether any responding replica is the leader or knows one.
  private boolean hasLeader;

  /// The names of the voters that have reported on their running replica.
  private final Set<String> heard = new HashSet<>();

  /// The names of the voters that are not alive.
  private final Set<String> absent = new HashSet<>();

  /// The names of the running agents whose replica has stopped or has not opened.
  private final Set<String> agentsWithoutReplica = new HashSet<>();

  public StoreChecks(List<Finding> findings) {
    this.findings = findings;
  }

  /// Returns the alerts that the findings of these checks already cover.
  Set<Alert> explained() {
    return explained;
  }

  /// Checks one agent's replica.
  ///
  /// @param label how messages refer to the agent, such as `n1 (pid 4711)`
  /// @param policyBlocks whether the agent is the leader and its quorum policy blocks all writes
  public void replica(String label, GroupStatus group, boolean policyBlocks) {
    String check = group.name();
    String stopped = group.stopped();
    String notes = group.notes();
    if (stopped != null) {
      explained.add(Alert.STORE_STOPPED);
      agentsWithoutReplica.add(check);
      String repair =
          group.diskFull()
              ? ""
              : "; if files are damaged or missing, repair it with `dcore backup FILE`, `dcore down` and"
                  + " `dcore restore FILE`";
      findings.add(
          Finding.wrong(
              check, label + " has stopped its replica of the store: " + stopped + repair));
    } else if (group.failing() != null) {
      explained.add(Alert.CHECKPOINTS_FAIL);
      findings.add(
          Finding.wrong(check, "the store of " + label + ": " + notes + "; look at its directory"));
    } else if (notes != null && policyBlocks) {
      findings.add(
          Finding.wrong(
              "store",
              notes
                  + "; start or tag the voters that the quorum policy requires, or run "
                  + "`dcore quorum set none`"));
    } else if (notes != null) {
      findings.add(Finding.note(check, "the store of " + label + ": " + notes));
    } else if (group.upstream() != null) {
      findings.add(
          Finding.ok(check, label + " has no replica, and uses that of " + group.upstream()));
    }
    String conflict = group.conflict();
    if (conflict != null) {
      explained.add(Alert.TWO_STORES);
      findings.add(Finding.wrong(check, label + " sees that " + conflict));
    }
    for (String risk : group.risks()) {
      explained.add(Alert.ZONE_HOLDS_MAJORITY);
      Finding finding = Finding.note("store", risk);
      if (!findings.contains(finding)) {
        findings.add(finding);
      }
    }
    if (stopped == null && group.voters().contains(check)) {
      heard.add(check);
    }
    hasLeader |= stopped == null && group.leader() != null;
    boolean leads = stopped == null && group.leads() && group.upstream() == null;
    if (leads && (leader == null || group.term() > leader.term())) {
      leader = group;
    }
    keepIfNewest(group);
  }

  private void keepIfNewest(GroupStatus group) {
    GroupStatus known = newest;
    if (group.stopped() == null
        && (known == null
            || group.commit() > known.commit()
            || (group.leads() && group.commit() == known.commit()))) {
      newest = group;
    }
  }

  /// Reports an agent whose replica of the store has not opened.
  void unavailable(String name, String message) {
    agentsWithoutReplica.add(name);
    findings.add(Finding.wrong(name, message));
  }

  /// Reports a store without a leader. That may be transient, since an election takes a second or
  /// two.
  public void leader() {
    GroupStatus group = newest;
    if (group != null && !hasLeader) {
      explained.add(Alert.NO_LEADER);
      // A majority that was not asked may have a leader, on the other side of a partition.
      String problem =
          2 * heard.size() >= group.voters().size()
              ? "the store has no leader, so it accepts no writes"
              : "the store has no leader that the checked agents can reach, so their writes fail,"
                  + " though the other voters may have one";
      findings.add(
          Finding.wrong(
              "store",
              problem
                  + ": if this lasts longer than a few seconds, check that a majority of its"
                  + " voters is running and connected (`dcore voters`, `dcore reachability`)"));
    }
  }

  /// Returns the store's fault tolerance, or null if its leader has not answered.
  ///
  /// @param silent the names of the members that did not answer
  public @Nullable Votes votes(Set<String> silent) {
    GroupStatus group = leader;
    Set<String> stopped = new HashSet<>(silent);
    stopped.addAll(agentsWithoutReplica);
    // A new leader counts every follower as heard at first.
    stopped.addAll(absent);
    return group == null ? null : Votes.of(group, stopped);
  }

  /// Checks that all replicas have the same election timeout.
  static List<Finding> electionTimeouts(Overview overview) {
    Map<Object, List<String>> membersByTimeout = new LinkedHashMap<>();
    for (MemberReport member : overview.members()) {
      MemberReport.Store store = member.store();
      if (store != null && store.replicated()) {
        // A member that reports no election timeout uses the default.
        Object timeout =
            member.reports().getOrDefault(StoreTiming.STATEMENT, StoreTiming.DEFAULT.text());
        membersByTimeout.computeIfAbsent(timeout, _ -> new ArrayList<>()).add(member.name());
      }
    }
    if (membersByTimeout.size() < 2) {
      return List.of();
    }
    List<String> groups = new ArrayList<>();
    membersByTimeout.forEach(
        (timeout, memberNames) -> groups.add(timeout + " on " + String.join(", ", memberNames)));
    return List.of(
        Finding.note(
            "store",
            ("the election timeouts differ (%s): this is safe while you roll out a new "
                    + "value, but afterwards give every agent the same --election-timeout")
                .formatted(String.join("; ", groups))));
  }

  /// Says how to replace a voter that is not running, while a majority is.
  String replacement(String id) {
    return Votes.missingVoterRemedy(Objects.requireNonNull(newest), id);
  }

  /// Reports every voter that is not alive. If all are alive, reports how many can vote.
  ///
  /// @param recorded the ids of the agents that `dcore up` starts
  /// @param alive the ids of all live agents
  /// @param remedy a function that returns advice for the operator, given the missing voter's id
  ///   and whether a majority is alive
  public void voters(
      Set<String> recorded, Set<String> alive, BiFunction<String, Boolean, String> remedy) {
    GroupStatus group = newest;
    if (group == null) {
      return;
    }
    List<String> ids = group.voterIds();
    List<String> names = group.voters();
    long aliveCount = ids.stream().filter(alive::contains).count();
    int needed = ids.size() / 2 + 1;
    if (aliveCount == ids.size()) {
      long voting = aliveCount - names.stream().filter(agentsWithoutReplica::contains).count();
      Votes votes = new Votes(aliveCount, voting);
      if (voting < aliveCount) {
        findings.add(Finding.note("store", votes.text()));
      } else if (votes.spare() == 0 && recorded.size() > aliveCount) {
        findings.add(
            Finding.note("store", votes.text() + ": add voters with `dcore voters --add`"));
      } else {
        findings.add(Finding.ok("store", votes.text()));
      }
    }
    for (int i = 0; i < ids.size(); i++) {
      String id = ids.get(i);
      if (!alive.contains(id)) {
        absent.add(names.get(i));
        explained.addAll(List.of(Alert.REPLICA_SILENT, Alert.VOTER_MISSING));
        String label = names.get(i).equals(id) ? id : names.get(i) + " (" + id + ")";
        findings.add(
            Finding.wrong(
                "store",
                "the voter "
                    + label
                    + " is not alive: the store has "
                    + aliveCount
                    + " of "
                    + ids.size()
                    + " voters and needs "
                    + needed
                    + "; "
                    + remedy.apply(id, aliveCount >= needed)));
      }
    }
  }
}
