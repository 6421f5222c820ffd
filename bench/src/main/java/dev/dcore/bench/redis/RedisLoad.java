package dev.dcore.bench.redis;

import dev.dcore.node.Overview;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Runs `redis-benchmark` against one server. That tool takes a request count instead of a
/// duration, so the count is estimated from the previous run.
final class RedisLoad {
  static final int CLIENTS = 256;

  private static final int VALUE_BYTES = 256;
  private static final int KEYS = 10_000;
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /// The throughput assumed for the first run.
  private static final double INITIAL_OPS_PER_SECOND = 5_000;

  private final int port;

  /// The last throughput, by test and pipeline depth.
  private final Map<String, Double> rates = new TreeMap<>();

  RedisLoad(int port) {
    this.port = port;
  }

  /// Waits until an agent (one of our servers) runs the Redis example application, and returns a
  /// load generator for that application's port.
  ///
  /// @param home the agent's data directory
  static RedisLoad ofAgent(Path home) throws TestbedFailed, InterruptedException {
    return Child.await("an agent that serves Redis", START_TIMEOUT, List.of(), () -> find(home));
  }

  private static Optional<RedisLoad> find(Path home) throws TestbedFailed {
    try {
      AgentFacts facts = AgentFacts.read(home).orElseThrow();
      Overview overview = Caller.of(AdminClient.of(facts, home)).call(MembersApi.OVERVIEW);
      return overview.members().stream()
          .filter(member -> member.name().equals(facts.name()))
          .flatMap(member -> member.applications().stream())
          .filter(each -> each.state().equals("running"))
          .map(each -> each.address().substring(each.address().lastIndexOf(':') + 1))
          .map(port -> new RedisLoad(Integer.parseInt(port)))
          .findFirst();
    } catch (IOException e) {
      throw new TestbedFailed("cannot list an agent's applications: " + e.getMessage(), e);
    }
  }

  /// Runs one test without pipelining.
  ///
  /// @param test `set` or `get`
  /// @param duration the approximate duration
  /// @return operations per second
  double run(String test, Duration duration) throws TestbedFailed {
    return run(test, 1, duration);
  }

  /// Like [#run(String, Duration)], but pipelines the requests. It uses fewer connections, so that
  /// the total number of requests in flight stays the same.
  ///
  /// @param pipeline how many operations each client sends at once
  double run(String test, int pipeline, Duration duration) throws TestbedFailed {
    String load = test + pipeline;
    double requestCount =
        rates.getOrDefault(load, INITIAL_OPS_PER_SECOND) * duration.toMillis() / 1_000;
    List<String> command =
        List.of(
            "redis-benchmark",
            "-p",
            String.valueOf(port),
            "-c",
            String.valueOf(CLIENTS / pipeline),
            "-P",
            String.valueOf(pipeline),
            "-n",
            String.valueOf(Math.max(CLIENTS, (long) requestCount)),
            "-d",
            String.valueOf(VALUE_BYTES),
            "-r",
            String.valueOf(KEYS),
            "-t",
            test,
            "--csv");
    // The output is a header, and a line that begins with the test's name and throughput.
    String last = Child.run(LIMIT, command).out().lines().reduce("", (_, line) -> line);
    String[] fields = last.replace("\"", "").split(",", -1);
    if (fields.length < 2) {
      throw new TestbedFailed("unexpected output from redis-benchmark: \"" + last + "\"");
    }
    double rate = Double.parseDouble(fields[1]);
    rates.put(load, rate);
    return rate;
  }
}
