package dev.dcore.node.internal.operations.doctor;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.internal.base.Words;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.base.metrics.Sample;
import dev.dcore.node.internal.diagnostics.Finding;
import java.util.ArrayList;
import java.util.Arrays;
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
import org.jspecify.annotations.Nullable;

/// The part of `dcore doctor` that checks for the same problems as the Prometheus alerts. It
/// reports every [Alert] whose condition holds now, unless another check has explained the same
/// problem better.
public final class AlertChecks {
  /// The words of the alerts' conditions, which include the series that they read.
  private static final Set<String> SERIES =
      Arrays.stream(Alert.values())
          .flatMap(each -> Arrays.stream(each.expression().split("\\W+")))
          .collect(Collectors.toSet());

  /// Cluster-wide alerts. Every agent raises them, so only the first agent's alert is reported.
  private static final Set<Alert> CLUSTER_WIDE =
      EnumSet.of(
          Alert.MEMBER_DEAD, Alert.CRDT_REPLICA_GONE, Alert.JOBS_DEAD, Alert.SCHEDULE_FAILED);

  /// Maps an early warning to the critical alert that suppresses it.
  private static final Map<Alert, Alert> SUPPRESSED_BY =
      Map.of(
          Alert.STORE_FILLS, Alert.STORE_FULL,
          Alert.CERTIFICATE_NOT_RENEWED, Alert.CERTIFICATE_EXPIRES,
          Alert.AUTHORITY_EXPIRES, Alert.AUTHORITY_EXPIRED);

  private record RaisedAlert(Alert alert, Finding finding) {}

  /// The raised alerts, keyed by message so that an alert about the shared store appears only once.
  private final Map<String, RaisedAlert> raised = new LinkedHashMap<>();

  /// Keeps only the lines of an agent's metrics that an alert reads.
  static List<String> relevant(String metrics) {
    return metrics
        .lines()
        .filter(line -> !line.startsWith("#") && SERIES.contains(line.split("[{ ]", 2)[0]))
        .toList();
  }

  /// Replaces an agent's "not ready" alert with its readiness probe's answer, which gives the
  /// reason.
  ///
  /// @param reason null if the probe has passed since
  void explainReadiness(String check, String agentLabel, @Nullable String reason) {
    raised.values().removeIf(it -> it.alert == Alert.NOT_READY && it.finding.check().equals(check));
    if (reason != null) {
      raise(Alert.NOT_READY, check, Alert.NOT_READY.problem(agentLabel, "") + ": " + reason);
    }
  }

  /// Raises each alert whose condition holds for an agent's metrics, unless a more severe alert
  /// suppresses it.
  public void evaluate(String check, String agentLabel, List<Sample> samples) {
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
        String problem = alert.problem(agentLabel, Words.number(breach.value()), labels);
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
  public static Optional<Finding> versions(Map<String, String> byMember) {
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
  public List<Finding> findings(Set<Alert> explained, List<Finding> others) {
    Set<String> failed =
        others.stream()
            .filter(each -> each.level() == Finding.Level.WRONG)
            .map(Finding::check)
            .collect(Collectors.toSet());
    List<Finding> found = new ArrayList<>();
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
