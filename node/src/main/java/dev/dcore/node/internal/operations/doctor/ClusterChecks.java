package dev.dcore.node.internal.operations.doctor;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Overview;
import dev.dcore.node.internal.base.Words;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.internal.coordination.resources.ResourcesApi;
import dev.dcore.node.internal.coordination.resources.ResourcesApi.ResourceInfo;
import dev.dcore.node.internal.coordination.schedules.SchedulesApi;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.AgentStatus;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.messaging.queue.QueueApi;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFault;
import dev.dcore.node.internal.store.Votes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The one judge of a cluster's health, for `dcore doctor` and the dashboard. Call [#survey] for
/// one agent and [#check] for each, and then [#conclude]. Not thread-safe.
public final class ClusterChecks {
  /// The backup to restore after a majority is lost, because a restore loses any writes that the
  /// chosen replica lacks.
  public static final String NEWEST_BACKUP =
      "the backup with the highest term (on a tie, the highest revision)";

  /// An agent paces its requests to all members, so a large cluster with many silent members takes
  /// this long.
  private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(70);

  /// Each page has up to 1,000 queues, and costs the leader tens of milliseconds.
  private static final int QUEUE_PAGES_MAX = 10;

  private final List<Finding> findings;
  private final boolean expectsSharedStore;
  private final SequencedMap<String, List<MemberInfo>> views = new LinkedHashMap<>();
  private final StoreChecks store;
  private final CrdtChecks crdts = new CrdtChecks();
  private final AlertChecks alerts = new AlertChecks();

  /// Findings that are listed last, with the alerts.
  private final List<Finding> remarks = new ArrayList<>();

  /// Alerts to suppress, because another check has reported the same problem.
  private final Set<Alert> explained = EnumSet.noneOf(Alert.class);

  /// The ids of the agents that the cluster rejects.
  private final Set<String> rejected = new TreeSet<>();

  /// The problems already reported. A problem that several agents see is reported only once.
  private final Set<String> reported = new TreeSet<>();

  /// True once a check has reported that the agents cannot share data because their options differ.
  private boolean dataSplitReported;

  /// @param findings the list to add the findings to
  /// @param expectsSharedStore whether a standalone store deserves a note
  public ClusterChecks(List<Finding> findings, boolean expectsSharedStore) {
    this.findings = findings;
    this.expectsSharedStore = expectsSharedStore;
    this.store = new StoreChecks(findings);
  }

  /// Returns whether an agent in this lifecycle phase is healthy. A draining agent counts as
  /// healthy, because an operator asked it to drain.
  public static boolean isHealthyPhase(String phase) {
    return phase.equals("up") || phase.equals("draining");
  }

  /// Checks what one agent can tell about all members: their options, versions, resources and
  /// queues.
  ///
  /// @return false, with no finding added, if the agent does not answer
  public boolean survey(Witness agent) {
    MembersApi.Mismatches options;
    Overview overview;
    try {
      options = Json.shown(agent.call(MembersApi.MISMATCHES, None.NONE, SURVEY_TIMEOUT));
      overview = Json.shown(agent.call(MembersApi.OVERVIEW, None.NONE, SURVEY_TIMEOUT));
    } catch (IOException _) {
      return false;
    }
    for (var each : options.mismatches()) {
      dataSplitReported |= each.splitsData();
      findings.add(
          each.splitsData()
              ? Finding.wrong("options", each.problem())
              : Finding.note("options", each.problem()));
    }
    remarks.addAll(StoreChecks.electionTimeouts(overview));
    Map<String, String> versions = new TreeMap<>();
    for (MemberReport member : overview.members()) {
      versions.putIfAbsent(member.name(), member.version());
    }
    AlertChecks.versions(versions).ifPresent(remarks::add);
    checkResources(agent);
    checkQueues(agent);
    checkSchedules(agent);
    return true;
  }

  /// Reports the keys that dead jobs hold back. An alert reports the dead jobs themselves.
  private void checkQueues(Witness agent) {
    List<QueueApi.Counts> blocked = new ArrayList<>();
    try {
      String after = null;
      for (int pages = 0; pages == 0 || (after != null && pages < QUEUE_PAGES_MAX); pages++) {
        var page = agent.call(QueueApi.QUEUES, new QueueApi.ListQueues(after), Witness.PROMPT);
        page.queues().stream().filter(each -> each.deadKeys() > 0).forEach(blocked::add);
        after = page.more() && !page.queues().isEmpty() ? page.queues().getLast().queue() : null;
      }
    } catch (IOException _) {
      // The cluster has no queues, or no working store, which other checks report.
    }
    if (!blocked.isEmpty()) {
      int keys = blocked.stream().mapToInt(QueueApi.Counts::deadKeys).sum();
      String first = Json.shown(blocked.getFirst()).queue();
      String others =
          blocked.size() == 1 ? "" : " and " + Words.count(blocked.size() - 1, "other queue");
      remarks.add(
          Finding.note(
              "queues",
              ("dead jobs hold back %s in the queue \"%s\"%s: find them with `dcore queue list"
                      + " QUEUE --dead`, then run `dcore queue retry QUEUE --dead`, or delete them")
                  .formatted(Words.count(keys, "key"), first, others)));
    }
  }

  private void checkResources(Witness agent) {
    List<ResourceInfo> all;
    try {
      all = agent.call(ResourcesApi.LIST, new ResourcesApi.Find(null), Witness.PROMPT).resources();
    } catch (IOException _) {
      return; // The cluster has no resources, or no working store, which other checks report.
    }
    List<ResourceInfo> unowned =
        all.stream().filter(each -> each.owner() == null && each.movesTo() == null).toList();
    if (!unowned.isEmpty()) {
      ResourceInfo first = Json.shown(unowned.getFirst());
      remarks.add(
          Finding.note(
              "resources",
              "no member owns %s, such as %s (%s): `dcore resource explain NAME` says why"
                  .formatted(
                      Words.count(unowned.size(), "resource"), first.name(), first.reason())));
    }
  }

  private void checkSchedules(Witness agent) {
    try {
      for (SchedulesApi.ScheduleInfo each : agent.call(SchedulesApi.LIST).schedules()) {
        String problem = Json.shown(each).problem();
        if (problem != null) {
          remarks.add(Finding.note("schedules", problem));
          explained.add(Alert.SCHEDULE_FAILED);
        }
      }
    } catch (IOException _) {
      // The cluster has no schedules, or no working store, which other checks report.
    }
  }

  /// Judges one agent's answers.
  ///
  /// @param check the agent's name, which labels the findings
  /// @param label how messages refer to the agent, such as `n1 (pid 4711)`
  /// @param log the path or command that shows the agent's log
  public void check(String check, String label, String log, Evidence answers) {
    Evidence evidence = Json.shown(answers);
    AgentStatus status = evidence.status();
    Evidence.Details details = evidence.details();
    if (details == null) {
      findings.add(
          Finding.wrong(check, label + " is rejected by the cluster: " + status.rejection()));
      rejected.add(status.id());
      return;
    }
    details.faults().forEach(this::reportFault);
    if (evidence.views() != null) {
      checkViews(check, evidence.views());
    }
    checkMetrics(check, label, details.metrics());
    checkStore(check, label, details.store());
    if (details.coordinator() != null) {
      findings.add(coordinator(check, details.coordinator()));
    }
    String phaseText = label + " is " + status.phase();
    if (isHealthyPhase(status.phase())) {
      findings.add(Finding.ok(check, phaseText + " and sees " + status.alive() + " alive"));
    } else {
      String why = status.phaseDetail() == null ? "" : " (" + status.phaseDetail() + ")";
      findings.add(Finding.wrong(check, phaseText + why + ": see its log, " + log));
      explained.add(Alert.NOT_JOINED);
    }
  }

  /// Reports an injected fault, which usually explains the other findings.
  private void reportFault(ActiveFault active) {
    if (reported.add(active.fault())) {
      findings.add(
          Finding.note(
              "chaos",
              "the fault `%s` was injected, and expires in %s: `dcore chaos heal` clears it"
                  .formatted(active.fault(), TypedSpan.text(active.left().toMillis()))));
    }
  }

  private void checkViews(String check, Evidence.Views seen) {
    List<MemberInfo> members = seen.members();
    views.put(check, members);
    if (seen.stable() != null) {
      ViewChecks.findStuckView(seen.stable()).ifPresent(this::reportOnce);
    }
    ViewChecks.findAllDraining(members).ifPresent(this::reportOnce);
    if (seen.crdt() != null) {
      Mark mark = members.isEmpty() ? Mark.NONE : Mark.of(Metadata.of(members.getFirst().tags()));
      crdts.add(seen.crdt(), mark);
    }
  }

  private void reportOnce(Finding finding) {
    if (reported.add(finding.check())) {
      findings.add(finding);
    }
  }

  private void checkMetrics(String check, String label, Evidence.Metrics metrics) {
    alerts.evaluate(check, label, Sample.parse(String.join("\n", metrics.samples())));
    if (metrics.failure() == null) {
      alerts.explainReadiness(check, label, metrics.notReady());
    } else {
      remarks.add(Finding.note(check, label + " did not return its metrics: " + metrics.failure()));
    }
  }

  private void checkStore(String check, String label, Evidence.Store replica) {
    if (replica.group() != null) {
      store.replica(label, replica.group(), replica.policyBlocks());
    } else if (replica.unavailable() != null) {
      store.unavailable(check, label + ": " + replica.unavailable());
    } else if (replica.standalone() && expectsSharedStore && !dataSplitReported) {
      findings.add(
          Finding.note(
              check,
              label
                  + " has a standalone store, which no other agent shares: to use the "
                  + "cluster's store, start it with an empty directory, seeds and the "
                  + "other agents' --coordinator"));
    }
  }

  private static Finding coordinator(String agent, Evidence.Coordinator status) {
    if (status.failure() != null) {
      return Finding.note(
          "coordinator", agent + " did not report its coordinator's status: " + status.failure());
    }
    return status.problem() == null
        ? Finding.ok("coordinator", status.name() + " answers " + agent)
        : Finding.wrong("coordinator", status.problem());
  }

  /// Compares the agents' answers, and adds the remaining findings.
  ///
  /// @param recorded the ids of the agents that `dcore up` starts
  /// @param remedy returns advice about a voter that is not alive, given its id and whether a
  ///   majority is alive
  public void conclude(Set<String> recorded, BiFunction<String, Boolean, String> remedy) {
    if (views.size() > 1) {
      findings.add(ViewChecks.agreement(views));
    }
    findings.addAll(crdts.findings());
    if (crdts.reportsUnreachableMember()) {
      explained.add(Alert.CRDT_REPLICA_GONE);
    }
    Set<String> alive = new TreeSet<>();
    for (List<MemberInfo> view : views.values()) {
      view.stream().filter(MemberInfo::alive).map(MemberInfo::id).forEach(alive::add);
    }
    store.leader();
    store.voters(
        recorded,
        alive,
        (id, majority) ->
            rejected.contains(id)
                ? "the cluster rejects it: readmit it, or remove it with `dcore voters --remove %s`"
                    .formatted(id)
                : remedy.apply(id, majority));
    explained.addAll(store.explained());
    findings.addAll(remarks);
    findings.addAll(alerts.findings(explained, findings));
  }

  /// Returns advice about a voter that is not alive, and that `dcore up` did not start.
  public String remedy(String id, boolean majority) {
    return majority
        ? store.replacement(id)
        : "start it; if a majority has stopped for good, run `dcore voters --take-over`, or back"
            + " up each surviving agent with `backup FILE --read local`, stop all agents, and on"
            + " all of them restore "
            + NEWEST_BACKUP;
  }

  /// Returns the store's fault tolerance, or null if its leader was not checked.
  ///
  /// @param silent the names of the members that did not answer
  public @Nullable Votes votes(Set<String> silent) {
    return store.votes(silent);
  }
}
