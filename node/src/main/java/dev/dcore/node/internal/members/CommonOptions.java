package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.node.internal.members.MembersApi.Mismatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One member's values for the options that should be the same on all members. Only another
/// coordinator prevents a member from joining. Null values are not compared.
///
/// @param coordinator null if the member has no coordinator; such a member is compatible with any
///   cluster
/// @param history the store's history limits; null for a member without a Raft replica
public record CommonOptions(
    @Nullable String coordinator,
    boolean sharedKeys,
    long probePeriodMillis,
    @Nullable String history) {
  /// How to compare one option. `splitsData` is true if members that disagree on it cannot see each
  /// other's data.
  private record Rule(
      String option,
      Function<CommonOptions, @Nullable Object> value,
      boolean splitsData,
      String remedy) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "the coordinator",
              CommonOptions::coordinator,
              true,
              "they do not see each other's keys and services; start all members with the same"
                  + " --coordinator"),
          new Rule(
              "--shared-keys",
              each -> each.sharedKeys ? "on" : "off",
              true,
              "they do not see each other's keys; start all members with the same"
                  + " --shared-keys=true or false (NodeBuilder.sharedKeys)"),
          new Rule(
              "the probe period",
              each -> TypedSpan.text(each.probePeriodMillis),
              false,
              "start all members with the same --detect-within (NodeBuilder.swim)"),
          new Rule(
              "the store's history",
              CommonOptions::history,
              false,
              "the retained history depends on which member leads; start all members with the same"
                  + " --history and --history-size"));

  public static CommonOptions of(
      @Nullable String coordinator,
      boolean sharedKeys,
      SwimConfig swim,
      @Nullable HistoryLimits history) {
    return new CommonOptions(
        coordinator,
        sharedKeys,
        Duration.ofNanos(swim.probe().periodNanos()).toMillis(),
        history == null ? null : text(history));
  }

  private static String text(HistoryLimits history) {
    return TypedSpan.text(Duration.ofNanos(history.nanos()).toMillis())
        + (history.bytes() == 0 ? "" : " within " + history.bytes() + " bytes");
  }

  /// Returns whether these are the default options, either of a standalone agent or of an agent in
  /// a local cluster. The two differ only in the history's size limit.
  boolean areDefaults() {
    return areDefaults(HistoryLimits.DEFAULT.bytes()) || areDefaults(HistoryLimits.SHARE_BYTES_MIN);
  }

  private boolean areDefaults(long historyBytes) {
    HistoryLimits limits = new HistoryLimits(HistoryLimits.DEFAULT.nanos(), historyBytes);
    CommonOptions defaults = of("raft", false, SwimConfig.DEFAULT, limits);
    return mismatches(new TreeMap<>(Map.of("default", defaults, "own", this))).isEmpty();
  }

  /// Returns one mismatch for each option on which the members disagree.
  ///
  /// @param members each member's options, by member name
  static List<Mismatch> mismatches(SortedMap<String, CommonOptions> members) {
    List<Mismatch> found = new ArrayList<>();
    for (Rule rule : RULES) {
      Map<String, List<String>> names = new TreeMap<>();
      members.forEach(
          (name, options) -> {
            Object value = rule.value.apply(options);
            if (value != null) {
              names.computeIfAbsent(value.toString(), _ -> new ArrayList<>()).add(name);
            }
          });
      if (names.size() > 1) {
        String message =
            "the members differ in %s (%s): %s"
                .formatted(rule.option, Conflicts.formatByValue(names), rule.remedy);
        found.add(new Mismatch(message, rule.splitsData));
      }
    }
    return found;
  }
}
