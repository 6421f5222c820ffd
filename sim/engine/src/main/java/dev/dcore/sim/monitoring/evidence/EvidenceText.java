package dev.dcore.sim.monitoring.evidence;

import static java.util.stream.Collectors.joining;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats [Evidence] as a few lines of a campaign's summary. A line with nothing to say is
/// omitted.
public final class EvidenceText {
  private static final int NAMES_LISTED = 5;
  private static final int PLACES_LISTED = 3;

  private EvidenceText() {}

  public static String of(Evidence evidence) {
    return counts("HTTP requests", Count.OF_REQUESTS, evidence)
        + names("never succeeded", keys(evidence.calls(), false))
        + counts("transactions", Count.OF_TRANSACTIONS, evidence)
        + places(evidence.places())
        + names("reached", keys(evidence.reached(), true));
  }

  public static String ofProtocol(Evidence evidence) {
    return counts("operations", Count.OF_OPERATIONS, evidence);
  }

  private static String counts(String title, List<Count> counts, Evidence evidence) {
    return counts.stream().allMatch(each -> evidence.total(each) == 0)
        ? ""
        : counts.stream()
            .filter(each -> each != Count.UPGRADED || evidence.total(each) > 0)
            .map(each -> String.format(Locale.ROOT, "%,d %s", evidence.total(each), each.words))
            .collect(joining(", ", "  " + title + ": ", "\n"));
  }

  private static String names(String title, List<String> names) {
    String end =
        names.size() > NAMES_LISTED ? "; and " + (names.size() - NAMES_LISTED) + " more\n" : "\n";
    return names.isEmpty()
        ? ""
        : names.stream().limit(NAMES_LISTED).collect(joining("; ", "  " + title + ": ", end));
  }

  /// Lists the places that lack the most faults.
  private static String places(Map<String, Map<String, Boolean>> places) {
    List<Map.Entry<String, List<String>>> open =
        places.entrySet().stream()
            .map(each -> Map.entry(each.getKey(), keys(each.getValue(), false)))
            .filter(each -> !each.getValue().isEmpty())
            .sorted(
                Comparator.comparingInt(
                    each ->
                        each.getValue().contains(Evidence.ANY_FAULT)
                            ? Integer.MIN_VALUE
                            : -each.getValue().size()))
            .toList();
    String head =
        "  places that met every fault: "
            + (places.size() - open.size())
            + (places.size() < Evidence.PLACES_MAX ? " of " : " of the first ")
            + places.size()
            + "\n";
    String end =
        open.size() > PLACES_LISTED ? "    and " + (open.size() - PLACES_LISTED) + " more\n" : "";
    return places.isEmpty()
        ? ""
        : open.stream()
            .limit(PLACES_LISTED)
            .map(
                each ->
                    "    "
                        + each.getKey()
                        + " has not met: "
                        + String.join(", ", each.getValue())
                        + "\n")
            .collect(joining("", head, end));
  }

  private static List<String> keys(Map<String, Boolean> flags, boolean value) {
    return flags.entrySet().stream()
        .filter(each -> each.getValue() == value)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
