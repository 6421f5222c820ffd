package dev.dcore.bench.features;

import dev.dcore.bench.process.Dcore;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// Calls the agent that leads the store, over persistent HTTP connections and with commands.
final class Leader implements AutoCloseable {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run).build();
  private final Dcore dcore;
  private final Path home;
  private final AgentFacts facts;
  private final AdminClient admin;

  /// @param home the agent's data directory
  Leader(Dcore dcore, Path home) throws IOException {
    this.dcore = dcore;
    this.home = home;
    this.facts = AgentFacts.read(home).orElseThrow();
    this.admin = AdminClient.of(facts, home);
  }

  String name() {
    return facts.name();
  }

  /// Sends a request, and fails unless its status is 200.
  JsonObject send(String method, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + facts.admin() + path))
            .header("Authorization", "Bearer " + admin.token())
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(response + ": " + response.body());
    }
    return JsonObject.parse(response.body());
  }

  JsonObject post(String path, String body) throws IOException, InterruptedException {
    return send("POST", path, body);
  }

  AdminClient.Events stream(String path, Object... parameters) throws IOException {
    return admin.stream(path, parameters);
  }

  /// Runs a command and returns its output. It fails unless the exit code is 0.
  ///
  /// @param words the command and its options, separated by spaces
  String run(String words, String... arguments) throws TestbedFailed {
    List<String> command = command(words, arguments);
    try {
      return Child.run(Turn.PATIENCE, command).out().strip();
    } catch (TestbedFailed e) {
      // The manual shows this message, so it must not name local paths.
      throw new TestbedFailed(e.sentence().replace(String.join(" ", command), "dcore " + words), e);
    }
  }

  /// Starts a command that keeps running, and passes on each line of its output.
  Child start(Consumer<String> onLine, String words, String... arguments) throws TestbedFailed {
    Path log = dcore.scratch().resolve("commands.out");
    return Child.start(words, command(words, arguments), log, onLine);
  }

  private List<String> command(String words, String... arguments) {
    List<String> command = dcore.command(words.split(" ", -1));
    // Dozens of starting JVMs must not starve the agents into an election.
    command.addFirst("nice");
    command.add("--data-dir=" + home);
    command.addAll(List.of(arguments));
    return command;
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
