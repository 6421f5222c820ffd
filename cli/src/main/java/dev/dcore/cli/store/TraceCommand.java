package dev.dcore.cli.store;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.operations.tracing.TracingApi;
import dev.dcore.node.internal.operations.tracing.TracingApi.Trace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore trace`.
@Command(
    name = "trace",
    description = {
      "Shows where slow writes spent their time.",
      "Lists the slowest key writes of the last ten minutes. For each write, shows how long "
          + "every replica took to make it durable and to apply it."
    })
public final class TraceCommand extends AskingCommand {
  private static final int BAR_CHARS = 30;

  @Option(names = "--slow", description = "Sorts by slowest first, instead of newest first.")
  private boolean slow;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Number of writes to show (default: 5).")
  private int limit = 5;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (limit < 1) {
      throw CommandFailed.usage("--limit must be 1 or more, not " + limit);
    }
    List<Trace> traces = new ArrayList<>();
    // Collect the traces of every agent that the command line selects.
    for (AdminClient agent : agents.targets()) {
      try {
        traces.addAll(Caller.of(agent).call(TracingApi.TRACES).traces());
      } catch (IOException e) {
        System.err.println(agent.name() + " did not return its traces: " + e.getMessage());
      }
    }
    Comparator<Trace> order =
        slow ? Comparator.comparingDouble(Trace::tookMillis) : Comparator.comparing(Trace::at);
    return output.line(
        new TraceList(traces.stream().sorted(order.reversed()).limit(limit).toList()),
        TraceCommand::text);
  }

  /// The traces to print, selected from those of all agents.
  record TraceList(List<Trace> traces) {}

  private static String text(TraceList list) {
    List<Trace> traces = list.traces();
    StringBuilder text = new StringBuilder();
    for (Trace trace : traces) {
      double totalMillis = trace.tookMillis();
      text.append(
          String.format(
              Locale.ROOT,
              "%.1f ms: write %d, received by %s at %s\n",
              totalMillis,
              trace.revision(),
              trace.node(),
              trace.at()));
      List<List<String>> rows = new ArrayList<>();
      for (TracingApi.TracePart part : trace.parts()) {
        double from = part.fromMillis();
        double duration = part.tookMillis();
        rows.add(
            List.of(
                "  " + part.node() + (part.leads() ? " leads" : ""),
                part.work(),
                String.format(Locale.ROOT, part.ended() ? "%.1f ms" : "> %.1f ms", duration),
                bar(from / totalMillis, (from + duration) / totalMillis)));
      }
      text.append(
          rows.isEmpty()
              ? "  the replicas no longer have timings for this write\n"
              : Output.table(rows));
    }
    return traces.isEmpty()
        ? "no key writes in the last ten minutes; writes to etcd and ZooKeeper have no traces\n"
        : text.toString();
  }

  /// Draws a timeline in which one interval is highlighted.
  ///
  /// @param from the start of the interval. Both `from` and `to` are fractions of the total time.
  private static String bar(double from, double to) {
    int begin = (int) Math.clamp(from * BAR_CHARS, 0, BAR_CHARS - 1);
    int end = (int) Math.clamp(Math.ceil(to * BAR_CHARS), begin + 1, BAR_CHARS);
    return "·".repeat(begin) + "━".repeat(end - begin) + "·".repeat(BAR_CHARS - end);
  }
}
