package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE_MILLIS;

import dev.dcore.cli.cluster.FreePorts;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// A real Prometheus server on loopback, from the Debian package `prometheus`.
record Prometheus(Process process, String address) implements AutoCloseable {
  /// The scrape interval is generous, because a scrape that exceeds it fails and resets pending
  /// alerts.
  private static final String CONFIG =
      """
      global: {scrape_interval: 5s, evaluation_interval: 1s}
      rule_files: [rules.yml]
      scrape_configs:
        - job_name: dcore
          static_configs:
      """;

  /// Starts a server that scrapes the agents, using each agent's name as its `instance` label.
  static Prometheus start(Path directory, String rules, List<AdminClient> agents) throws Exception {
    StringBuilder config = new StringBuilder(CONFIG);
    for (AdminClient each : agents) {
      config.append(
          "      - {targets: ['%s'], labels: {instance: %s}}\n"
              .formatted(each.address(), each.name()));
    }
    Files.writeString(directory.resolve("prometheus.yml"), config);
    Files.writeString(directory.resolve("rules.yml"), rules);
    String address = "127.0.0.1:" + FreePorts.find(1, Set.of()).getFirst();
    Process process =
        new ProcessBuilder(
                Programs.path("prometheus").toString(),
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=series",
                "--web.listen-address=" + address)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("prometheus.log").toFile())
            .start();
    return new Prometheus(process, address);
  }

  /// The values of one label in the result of a query.
  Set<String> labels(String label, String query) throws IOException {
    String encoded = URLEncoder.encode(query, StandardCharsets.UTF_8);
    URLConnection connection =
        URI.create("http://" + address + "/api/v1/query?query=" + encoded).toURL().openConnection();
    connection.setReadTimeout(PATIENCE_MILLIS);
    Set<String> values = new TreeSet<>();
    try (InputStream in = connection.getInputStream()) {
      JsonObject answer = JsonObject.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      for (JsonObject series : answer.object("data").list("result")) {
        values.add(series.object("metric").text(label));
      }
    }
    return values;
  }

  /// Returns the agents whose last scrape succeeded, or an empty set while the server is starting.
  Set<String> scraped() {
    try {
      return labels("instance", "up == 1");
    } catch (IOException _) {
      return Set.of();
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
