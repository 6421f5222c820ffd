package dev.dcore.kernel.internal.protocols.aggregation;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.Tag;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Aggregates the values that several members publish under the same name. Immutable.
///
/// @param all the summary of all values
/// @param sampledNanos when the oldest of the values was published
/// @param byTag the same values, broken down by the members' tags. For example, the key `zone` maps
///   to one summary for each zone
public record Series(Summary all, long sampledNanos, NavigableMap<String, Groups> byTag) {
  /// The maximum number of tags. It is limited because each tag adds its own summaries to every
  /// reply. If there are more tags, the first in alphabetical order are kept.
  public static final int TAGS_MAX = 16;

  /// The maximum number of values per tag. Otherwise a tag such as a host name would make replies
  /// grow with the cluster.
  public static final int GROUPS_MAX = 32;

  /// Maps each value of one tag to the summary of the members with that value. The map is empty if
  /// the tag has more than [Series#GROUPS_MAX] values.
  public record Groups(NavigableMap<String, Summary> byValue) {
    static final Groups TOO_MANY = new Groups(new TreeMap<>());

    public Groups {
      byValue =
          byValue.size() > GROUPS_MAX
              ? Collections.emptyNavigableMap()
              : Table.first(GROUPS_MAX, byValue);
    }

    public boolean areTooMany() {
      return byValue.isEmpty();
    }

    Groups plus(Groups other) {
      return areTooMany() || other.areTooMany()
          ? TOO_MANY
          : new Groups(Table.union(byValue, other.byValue, Summary::plus));
    }
  }

  public Series {
    byTag = Table.first(TAGS_MAX, byTag);
  }

  /// Returns the series of one member.
  static Series of(Summary values, long sampledNanos, Metadata tags) {
    NavigableMap<String, Groups> byTag = new TreeMap<>();
    for (Tag tag : tags.tags()) {
      NavigableMap<String, Summary> group = new TreeMap<>();
      group.put(tag.value(), values);
      byTag.put(tag.key(), new Groups(group));
    }
    return new Series(values, sampledNanos, byTag);
  }

  Series plus(Series other) {
    return new Series(
        all.plus(other.all),
        sampledNanos - other.sampledNanos < 0 ? sampledNanos : other.sampledNanos,
        Table.union(byTag, other.byTag, Groups::plus));
  }

  /// Returns a copy without the per-tag summaries, for a reply that would be too large.
  Series withoutGroups() {
    NavigableMap<String, Groups> emptied = new TreeMap<>(byTag);
    emptied.replaceAll((_, _) -> Groups.TOO_MANY);
    return new Series(all, sampledNanos, emptied);
  }
}
