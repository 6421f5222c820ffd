package dev.dcore.cli.doctor;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.monitoring.MetricsCommand;
import dev.dcore.cli.monitoring.MetricsTable;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Overview;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.diagnostics.DiagnosticsApi;
import dev.dcore.node.diagnostics.Finding;
import dev.dcore.node.endpoints.Caller;
import dev.dcore.node.members.MembersApi;
import dev.dcore.node.monitoring.Alert;
import dev.dcore.node.monitoring.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// The part of `dcore doctor` that checks for the same problems as the Prometheus alerts. It
/// reports every [Alert] whose condition holds now, unless another check has explained the same
/// problem better.
final class AlertChecks {
  /// Request timeout. An agent may itself wait several seconds for a store leader or for
  /// unresponsive members.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Cluster-wide alerts. Every agent raises them, so only the first agent's alert is reported.
  private static final Set<Alert> CLUSTER_WIDE =
      EnumSet.of(Alert.MEMBER_DEAD, Alert.CRDT_REPLICA_GONE, Alert.JOBS_DEAD);

  /// Maps an early warning to the critical alert that suppresses it.
  private static final Map<Alert, Alert> SUPPRESSED_BY =
      Map.of(
          Alert.STORE_FILLS, Alert.STORE_FULL,
          Alert.CERTIFICATE_NOT_RENEWED, Alert.CERTIFICATE_EXPIRES,
          Alert.AUTHORITY_EXPIRES, Alert.AUTHORITY_EXPIRED);

  private record RaisedAlert(Alert alert, Finding finding) {}

  /// The raised alerts, keyed by message so that an alert about the shared store appears only once.
  private final Map<String, RaisedAlert> raised = new LinkedHashMap<>();

  private final List<Finding> nonAlertFindings = new ArrayList<>();
  private boolean versionsKnown;

  /// Fetches an agent's metrics and evaluates the alerts.
  ///
  /// @param check the agent's name, which labels the findings
  /// @param agentLabel how messages refer to the agent, such as `n1 (pid 4711)`
  void ask(String check, String agentLabel, AdminClient client) {
    AdminClient agentClient = client.within(TIMEOUT);
    try {
      List<Sample> samples = MetricsCommand.samples(agentClient);
      evaluate(check, agentLabel, samples);
      if (Alert.NOT_READY.worst(samples).isPresent()) {
        checkReadiness(check, agentLabel, Caller.of(agentClient));
      }
    } catch (IOException e) {
      nonAlertFindings.add(
          Finding.note(check, agentLabel + " did not return its metrics: " + e.getMessage()));
    }
    try {
      if (!versionsKnown) {
        Overview overview =
            Caller.of(client.within(AgentCalls.SURVEY_TIMEOUT)).call(MembersApi.OVERVIEW);
        nonAlertFindings.addAll(TimingChecks.findings(Output.shown(overview)));
        versions(
                overview.members().stream()
                    .collect(
                        Collectors.toMap(
                            MemberReport::name, MemberReport::version, (first, _) -> first)))
            .ifPresent(nonAlertFindings::add);
        versionsKnown = true;
      }
    } catch (IOException _) {
      // Ask the next agent for the versions instead.
    }
  }

  private void checkReadiness(String check, String agentLabel, Caller agent) throws IOException {
    // Replace the metric's alert with the readiness endpoint's answer, which gives the reason.
    raised.values().removeIf(it -> it.alert == Alert.NOT_READY && it.finding.check().equals(check));
    try {
      var _ = agent.call(DiagnosticsApi.READY);
    } catch (AdminClient.Refused e) {
      raise(
          Alert.NOT_READY, check, Alert.NOT_READY.problem(agentLabel, "") + ": " + e.getMessage());
    }
  }

  /// Raises each alert whose condition holds for an agent's metrics, unless a more severe alert
  /// suppresses it.
  void evaluate(String check, String agentLabel, List<Sample> samples) {
    for (Alert each : Alert.values()) {
      Alert worse = SUPPRESSED_BY.get(each);
      if (worse == null || worse.worst(samples).isEmpty()) {
        raiseAll(each, check, agentLabel, samples);
      }
    }
  }

  /// Raises an alert once for each subject that its text names, such as a table.
  private void raiseAll(Alert alert, String check, String agentLabel, List<Sample> samples) {
    Set<String> subjects = new HashSet<>();
    for (Sample breach : alert.breaches(samples)) {
      UnaryOperator<String> labels =
          name -> ShownText.of(breach.labels().getOrDefault(name, name.toUpperCase(Locale.ROOT)));
      if (subjects.add(alert.problem(agentLabel, "", labels))) {
        String problem = alert.problem(agentLabel, MetricsTable.number(breach.value()), labels);
        raise(alert, check, problem + ": " + alert.remedy());
      }
    }
  }

  private void raise(Alert alert, String check, String message) {
    Finding finding =
        alert.severity() == Alert.Severity.CRITICAL
            ? Finding.wrong(check, message)
            : Finding.note(check, message);
    raised.putIfAbsent(
        CLUSTER_WIDE.contains(alert) ? alert.name() : message, new RaisedAlert(alert, finding));
  }

  /// Returns a finding if the members run different versions.
  ///
  /// @param byMember the version of each member
  static Optional<Finding> versions(Map<String, String> byMember) {
    Map<String, List<String>> members = new TreeMap<>();
    new TreeMap<>(byMember)
        .forEach(
            (name, version) -> members.computeIfAbsent(version, _ -> new ArrayList<>()).add(name));
    if (members.size() < 2) {
      return Optional.empty();
    }
    String summary =
        members.entrySet().stream()
            .map(each -> each.getKey() + " on " + String.join(", ", each.getValue()))
            .collect(Collectors.joining("; "));
    return Optional.of(
        Finding.note(
            "versions",
            "the members run different versions (" + summary + "): finish the upgrade"));
  }

  /// Returns the findings, except those that would repeat what other checks have reported.
  ///
  /// @param explained the alerts whose problems other checks have reported
  /// @param others the findings of the other checks. If they include an error about an agent or the
  ///   store, that agent's "not ready" alert is omitted
  List<Finding> findings(Set<Alert> explained, List<Finding> others) {
    Set<String> failed =
        others.stream()
            .filter(each -> each.level() == Finding.Level.WRONG)
            .map(Finding::check)
            .collect(Collectors.toSet());
    List<Finding> found = new ArrayList<>(nonAlertFindings);
    for (RaisedAlert each : raised.values()) {
      boolean redundant =
          each.alert == Alert.NOT_READY
              && (failed.contains(each.finding.check()) || failed.contains("store"));
      if (!redundant && !explained.contains(each.alert)) {
        found.add(each.finding);
      }
    }
    return found;
  }
}
