package dev.dcore.cli.coordination;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.coordination.schedules.SchedulesApi;
import dev.dcore.node.internal.coordination.schedules.SchedulesApi.ScheduleInfo;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/// `dcore schedules`.
@Command(
    name = "schedules",
    description = {
      "Shows where and when each schedule last ran.",
      "Lists the schedules of Dcore.schedule and of Spring's @OnOneInstance, with their current "
          + "leaders. The state of a run is running, succeeded, failed or unknown. It is "
          + "unknown if the instance lost the leadership without recording the result."
    })
public final class SchedulesCommand extends AskingCommand {
  /// Scripts read the list under the name `methods`.
  record Schedules(List<ScheduleInfo> methods) {}

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.lines(
        new Schedules(agents.call(SchedulesApi.LIST).schedules()), SchedulesCommand::text);
  }

  private static String text(Schedules schedules) {
    if (schedules.methods().isEmpty()) {
      return "no schedules found\n";
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "LEADER", "LAST RAN ON", "BEGAN", "ENDED", "STATE"));
    for (ScheduleInfo schedule : schedules.methods()) {
      String leader = Output.orDash(schedule.leader());
      SchedulesApi.Run run = schedule.lastRun();
      rows.add(
          run == null
              ? List.of(schedule.name(), leader, "-", "-", "-", "not run yet")
              : List.of(
                  schedule.name(),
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
