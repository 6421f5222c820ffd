package dev.dcore.cli.coordination;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.io.coordinators.Contender;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvItem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `dcore schedules`. Reads the run history that the Spring starter writes to the store. The
/// starter's `RunHistory` documents the format.
@Command(
    name = "schedules",
    description = {
      "Shows where and when each scheduled method last ran.",
      "Lists the @OnOneInstance methods of Spring applications, with their current "
          + "leaders. The state of a run is running, succeeded, failed or unknown. It is "
          + "unknown if the instance lost the leadership without recording the result."
    })
public final class SchedulesCommand extends AskingCommand {
  private static final String RUN_KEY_PREFIX = "dcore/scheduled-run/";

  /// Matches a stored run. The groups are its state, start time, end time, fencing token and
  /// instance name.
  private static final Pattern RUN =
      Pattern.compile("(running|succeeded|failed) (\\S+) (\\S+) (\\d{1,18}) (.+)", Pattern.DOTALL);

  record Schedules(List<Method> methods) {}

  record Method(String name, @Nullable String leader, @Nullable Run lastRun) {}

  record Run(
      String instance, String began, @Nullable String ended, String state, long fencingToken) {}

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    List<Method> methods = new ArrayList<>();
    try (LinearizableStore store = CoordinationOptions.open(agents)) {
      for (KvItem item : StoreCalls.list(store.store(), Bytes.utf8(RUN_KEY_PREFIX))) {
        String name =
            new String(item.key(), StandardCharsets.UTF_8).substring(RUN_KEY_PREFIX.length());
        Optional<Contender> leader = store.election("scheduled/" + name).leader();
        Run run = run(new String(item.value(), StandardCharsets.UTF_8), leader.orElse(null));
        methods.add(new Method(name, leader.map(Contender::name).orElse(null), run));
      }
    } catch (KvStoreFailed e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
    return output.lines(new Schedules(methods), SchedulesCommand::text);
  }

  private static @Nullable Run run(String stored, @Nullable Contender leader) {
    Matcher fields = RUN.matcher(stored);
    if (!fields.matches()) {
      return null;
    }
    long token = Long.parseLong(fields.group(4));
    if (!fields.group(1).equals("running")) {
      return new Run(fields.group(5), fields.group(2), fields.group(3), fields.group(1), token);
    }
    // The run is still active only if its instance has stayed the leader. A higher fencing token
    // means that the instance lost the leadership and was elected again.
    boolean stillLeader =
        leader != null && leader.name().equals(fields.group(5)) && leader.fencingToken() <= token;
    return new Run(
        fields.group(5), fields.group(2), null, stillLeader ? "running" : "unknown", token);
  }

  private static String text(Schedules schedules) {
    if (schedules.methods().isEmpty()) {
      return "no scheduled methods found\n";
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("METHOD", "LEADER", "LAST RAN ON", "BEGAN", "ENDED", "STATE"));
    for (Method method : schedules.methods()) {
      String leader = Output.orDash(method.leader());
      Run run = method.lastRun();
      rows.add(
          run == null
              ? List.of(method.name(), leader, "-", "-", "-", "not run yet")
              : List.of(
                  method.name(),
                  leader,
                  run.instance(),
                  truncateToSeconds(run.began()),
                  truncateToSeconds(Output.orDash(run.ended())),
                  run.state()));
    }
    return Output.table(rows);
  }

  private static String truncateToSeconds(String time) {
    return time.replaceFirst("\\.\\d+Z$", "Z");
  }
}
