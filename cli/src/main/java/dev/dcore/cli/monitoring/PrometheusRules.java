package dev.dcore.cli.monitoring;

import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.base.metrics.Alert;

/// Generates Prometheus alerting rules from [Alert].
final class PrometheusRules {
  /// The start of the YAML file, with two hand-written rules. These rules are not in [Alert],
  /// because a single agent's metrics cannot reveal their problems.
  private static final String HEAD =
      """
      groups:
        - name: dcore
          rules:
            - alert: DcoreAgentDown
              expr: up{job="dcore"} == 0
              for: 10s
              labels:
                severity: critical
              annotations:
                summary: "{{ $labels.instance }} does not answer"
                description: "`dcore status` shows whether it runs; start it again"
            - alert: DcoreMixedVersions
              expr: count by (job) (count by (job, version) (dcore_build_info)) > 1
              for: 1h
              labels:
                severity: warning
              annotations:
                summary: "the agents run {{ $value }} different versions"
                description: "finish the upgrade; `dcore overview` lists the versions"
      """;

  private PrometheusRules() {}

  /// Returns the rules as YAML.
  static String render() {
    StringBuilder yaml = new StringBuilder(HEAD);
    for (Alert each : Alert.values()) {
      yaml.append(
          """
                - alert: %s
                  expr: %s
                  for: %ds
                  labels:
                    severity: %s
                  annotations:
                    summary: %s
                    description: %s
          """
              .formatted(
                  each.title(),
                  each.expression(),
                  each.lasts().toSeconds(),
                  each.severity().label(),
                  Output.json(
                      each.problem(
                          "{{ $labels.instance }}",
                          "{{ $value | humanize }}",
                          label -> "{{ $labels." + label + " }}")),
                  Output.json(each.remedy())));
    }
    return yaml.toString();
  }
}
