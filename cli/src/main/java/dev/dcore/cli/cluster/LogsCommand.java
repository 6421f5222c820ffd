package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.logging.LogLevel;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.diagnostics.AgentLog;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi.LogLine;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi.ReadLog;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore logs`.
@Command(
    name = "logs",
    description = {
      "Prints the most recent lines of the agents' logs.",
      "Merges the logs of all agents by time; --agent selects one agent. Also works for "
          + "stopped agents in this data directory."
    })
public final class LogsCommand extends AskingCommand {
  /// The maximum number of lines buffered for a slow terminal. When the buffer is full, reading
  /// from the agents blocks.
  private static final int BUFFERED_LINES_MAX = 1_000;

  @Option(
      names = {"-f", "--follow"},
      description = "Keeps printing new lines until Ctrl-C.")
  private boolean follow;

  @Option(
      names = "--lines",
      paramLabel = "N",
      defaultValue = "100",
      description = "Number of recent lines to print per agent (default: ${DEFAULT-VALUE}).")
  private int lines;

  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      defaultValue = "step",
      description =
          "Minimum level to print: ${COMPLETION-CANDIDATES} (default: everything logged).")
  private LogLevel level = LogLevel.STEP;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Only lines newer than this, such as 10m or 2h.")
  private @Nullable Duration since;

  /// A line of one agent's log.
  private record Line(String agent, @Field(flat = true) AgentLog.Entry entry) {}

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (lines < 0 || lines > AgentLog.Wanted.PAST_MAX) {
      throw CommandFailed.usage(
          "--lines must be a number from 0 to " + AgentLog.Wanted.PAST_MAX + ", not " + lines);
    }
    Map<String, Path> stopped = agents.known().stopped();
    List<AdminClient> running = running(stopped);
    List<Line> past = new ArrayList<>();
    for (Map.Entry<String, Path> each : stopped.entrySet()) {
      past.addAll(read(each.getKey(), each.getValue()));
    }
    // Ctrl-C ends the command with exit code 0.
    try (Interrupts _ = Interrupts.to(() -> 0)) {
      BlockingQueue<Line> newLines = new LinkedBlockingQueue<>(BUFFERED_LINES_MAX);
      for (AdminClient agent : running) {
        try {
          past.addAll(follow ? follow(agent, newLines) : fetchRecent(agent));
        } catch (CommandFailed e) {
          if (running.size() == 1) {
            throw e;
          }
          System.err.println(e.getMessage());
          followWhenRunning(agent.name(), newLines);
        }
      }
      stopped.keySet().forEach(agent -> followWhenRunning(agent, newLines));
      past.sort(Comparator.comparing(line -> line.entry().at()));
      for (Line line : past) {
        print(line);
      }
      while (follow) {
        print(newLines.take());
      }
    }
    return 0;
  }

  private List<AdminClient> running(Map<String, Path> stopped) throws CommandFailed {
    // If all selected agents are stopped, their logs are read from disk only.
    if (!stopped.isEmpty() && stopped.equals(agents.known().homes())) {
      return List.of();
    }
    return agents.targets();
  }

  private List<Line> read(String agent, Path home) throws CommandFailed {
    Instant from = since == null ? Instant.EPOCH : Instant.now().minus(since);
    try (AgentLog log = new AgentLog(home, new AgentLog.Wanted(lines, minimumLevel(), from))) {
      return log.past().stream().map(entry -> new Line(agent, entry)).toList();
    } catch (IOException e) {
      throw new CommandFailed("the log of " + agent + " in " + home + " cannot be read", e);
    }
  }

  private List<Line> fetchRecent(AdminClient agent) throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agent,
        client ->
            Caller.of(client)
                .call(DiagnosticsApi.LOG, new ReadLog(lines, minimumLevel(), since))
                .stream()
                .map(entry -> new Line(agent.name(), entry))
                .toList());
  }

  private TraceEvent.Level minimumLevel() {
    return TraceEvent.Level.valueOf(level.name());
  }

  /// Starts following this agent's log on a background thread.
  ///
  /// @param newLines the queue to which that thread adds new lines
  /// @return the lines that were logged before this call
  private List<Line> follow(AdminClient agent, BlockingQueue<Line> newLines)
      throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agent,
        client -> {
          List<Line> past = new ArrayList<>();
          Events<LogLine> events = follow(client, lines, since, past);
          Thread.startVirtualThread(() -> keepFollowing(agent.name(), events, newLines));
          return past;
        });
  }

  private Events<LogLine> follow(
      AdminClient agent, int count, @Nullable Duration age, List<Line> past) throws IOException {
    Events<LogLine> events =
        Caller.of(agent).stream(DiagnosticsApi.FOLLOW_LOG, new ReadLog(count, minimumLevel(), age));
    // The first event says how many earlier lines precede the new ones.
    for (int left = next(events, LogLine::past); left > 0; left--) {
      past.add(new Line(agent.name(), next(events, LogLine::entry)));
    }
    return events;
  }

  private static <T> T next(Events<LogLine> events, Function<LogLine, @Nullable T> part)
      throws IOException {
    T value = part.apply(Objects.requireNonNull(events.next(Long.MAX_VALUE)));
    if (value == null) {
      throw new IOException("the agent sent a malformed log line");
    }
    return value;
  }

  /// With `--follow`, follows a stopped agent's log once the agent is back.
  private void followWhenRunning(String agent, BlockingQueue<Line> newLines) {
    if (follow) {
      Thread.startVirtualThread(() -> keepFollowing(agent, null, newLines));
    }
  }

  /// Follows a log until the command exits, reconnecting whenever the agent restarts.
  ///
  /// @param initial the open stream, or null if the agent is not running
  private void keepFollowing(
      String agent, @Nullable Events<LogLine> initial, BlockingQueue<Line> newLines) {
    Events<LogLine> events = initial;
    Instant last = Instant.now();
    try {
      while (true) {
        try (Events<LogLine> open = events) {
          while (open != null) {
            Line line = new Line(agent, next(open, LogLine::entry));
            last = line.entry().at();
            newLines.put(line);
          }
        } catch (IOException e) {
          System.err.println(agent + " stopped answering: " + e.getMessage());
        }
        List<Line> missed = new ArrayList<>();
        events = reconnect(agent, last, missed);
        for (Line line : missed) {
          if (line.entry().at().isAfter(last)) {
            newLines.put(line);
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Events<LogLine> reconnect(String agent, Instant last, List<Line> missed)
      throws InterruptedException {
    Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(2));
    while (true) {
      Thread.sleep(backoff.next());
      missed.clear();
      try {
        Duration age = Duration.between(last, Instant.now());
        return follow(
            agents.named(agent),
            BUFFERED_LINES_MAX,
            age.isNegative() ? Duration.ZERO : age,
            missed);
      } catch (CommandFailed | IOException _) {
        // The agent is not back yet.
      }
    }
  }

  private void print(Line line) throws CommandFailed {
    AgentLog.Entry entry = line.entry();
    Output.next(
        output.json()
            ? Output.json(line)
            : String.format(
                "%s %s %-7s %s",
                entry.at(),
                ShownText.of(line.agent()),
                entry.level().name().toLowerCase(Locale.ROOT),
                ShownText.lines(entry.text())));
  }
}
