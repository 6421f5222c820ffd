package dev.dcore.cli.members;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.internal.members.NetworkApi;
import dev.dcore.node.internal.members.NetworkApi.Place;
import dev.dcore.node.internal.members.NetworkApi.Position;
import dev.dcore.node.internal.members.NetworkApi.TopologyInfo;
import dev.dcore.node.internal.members.NetworkApi.ZonePair;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `dcore topology`.
@Command(
    name = "topology",
    description = {
      "Draws a map of zones and round-trip times between members.",
      "The times are estimated from network coordinates. A member's zone comes from its "
          + "`zone` tag."
    })
public final class TopologyCommand extends AskingCommand {
  /// The maximum number of names to list per zone.
  private static final int NAMES_MAX = 8;

  private static final String NO_ZONE = "(none)";

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return output.lines(agents.survey(NetworkApi.TOPOLOGY), TopologyCommand::text);
  }

  static String text(TopologyInfo topology) {
    Map<String, List<String>> zones = new TreeMap<>();
    List<TopologyMap.Point> points = new ArrayList<>();
    for (Place member : topology.members()) {
      String zone = zone(member.zone());
      String name = member.name();
      String state = member.state();
      String marked = state.equals("alive") ? name : name + " (" + state + ")";
      zones.computeIfAbsent(zone, _ -> new ArrayList<>()).add(marked);
      Position at = member.coordinate();
      if (at != null) {
        points.add(new TopologyMap.Point(name, zone, at.x(), at.y(), at.z()));
      }
    }
    Map<String, String> roundTrips = new LinkedHashMap<>();
    for (ZonePair pair : topology.roundTrips()) {
      String from = zone(pair.from());
      String to = zone(pair.to());
      String millis = millis(pair.millis());
      roundTrips.put(from + "\n" + to, millis);
      roundTrips.put(to + "\n" + from, millis);
    }
    return zones(zones)
        + "\nround trips between zones, estimated from coordinates (median of all pairs)\n"
        + matrix(
            List.copyOf(zones.keySet()),
            (from, to) -> roundTrips.getOrDefault(from + "\n" + to, "-"))
        + TopologyMap.draw(points);
  }

  private static String zones(Map<String, List<String>> zones) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("ZONE", "MEMBERS", "NAMES"));
    zones.forEach(
        (zone, names) -> rows.add(List.of(zone, Integer.toString(names.size()), names(names))));
    return Output.table(rows);
  }

  private static String names(List<String> names) {
    String first =
        names.stream()
            .sorted(NaturalOrder.BY_NAME)
            .limit(NAMES_MAX)
            .collect(Collectors.joining(", "));
    return names.size() <= NAMES_MAX ? first : first + ", …";
  }

  /// Formats a table with a row and a column for each name.
  static String matrix(List<String> names, BinaryOperator<String> cell) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(Stream.concat(Stream.of(""), names.stream()).toList());
    for (String from : names) {
      rows.add(
          Stream.concat(Stream.of(from), names.stream().map(to -> cell.apply(from, to))).toList());
    }
    return Output.table(rows);
  }

  private static String zone(@Nullable String zone) {
    return zone == null ? NO_ZONE : zone;
  }

  static String millis(@Nullable Double millis) {
    return millis == null ? "-" : String.format(Locale.ROOT, "%.2f ms", millis);
  }
}
