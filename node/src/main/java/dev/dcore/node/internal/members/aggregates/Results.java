package dev.dcore.node.internal.members.aggregates;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.protocols.aggregation.Series;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.kernel.internal.protocols.aggregation.Table;
import dev.dcore.node.Aggregate;
import dev.dcore.node.internal.base.Names;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A snapshot of the aggregates, which are cluster-wide statistics over numbers that the members
/// publish. Its methods convert them to the public API's types.
///
/// @param table the aggregation protocol's data. Sample times are relative to the moment of the
///   snapshot, so negating one gives the sample's age
public record Results(Table table) {
  static String requireName(String name) {
    return Names.require("an aggregate's name", name);
  }

  static String requireTag(String key) {
    return new Tag(key, "").key();
  }

  public SortedMap<String, Aggregate> all() {
    SortedMap<String, Aggregate> aggregates = new TreeMap<>();
    table.series().forEach((name, series) -> aggregates.put(name, aggregate(series, series.all())));
    return aggregates;
  }

  Optional<Aggregate> get(String name) {
    return Optional.ofNullable(table.series().get(requireName(name)))
        .map(series -> aggregate(series, series.all()));
  }

  SortedMap<String, Aggregate> byTag(String name, String tag) throws DcoreException {
    SortedMap<String, Aggregate> aggregates = new TreeMap<>();
    Series series = table.series().get(requireName(name));
    String key = requireTag(tag);
    if (series == null) {
      return aggregates;
    }
    Series.Groups groups = series.byTag().get(key);
    // A series tracks only the first TAGS_MAX tags in alphabetical order. If the requested tag
    // sorts after all of those, members may have it even though it is missing here. An empty result
    // could be wrong in that case, so fail instead.
    if (groups == null
        ? series.byTag().headMap(key).size() == Series.TAGS_MAX
        : groups.areTooMany()) {
      throw new DcoreException(
          ErrorCode.LIMIT_EXCEEDED,
          "%s cannot be grouped by %s: the limits are %d values of a tag, %d tags, and 256 KiB for all groups"
              .formatted(name, key, Series.GROUPS_MAX, Series.TAGS_MAX));
    }
    if (groups != null) {
      groups
          .byValue()
          .forEach((value, summary) -> aggregates.put(value, aggregate(series, summary)));
    }
    return aggregates;
  }

  private static Aggregate aggregate(Series series, Summary summary) {
    return new Aggregate(
        summary.members(),
        Duration.ofNanos(-series.sampledNanos()),
        summary.count(),
        summary.sum(),
        summary.min(),
        summary.max(),
        summary.buckets(),
        summary.relativeError());
  }
}
