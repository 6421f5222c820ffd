package dev.dcore.kernel.resources;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.store.NamedRules;

/// Describes a resource, and constrains which member may own it.
///
/// @param type the resource's type. Placement is planned separately for each type
/// @param weight how much of a member's capacity the resource uses
/// @param spread the name of a member tag, such as `zone`, or empty for none. Resources of this
///   type are spread evenly over the tag's values
/// @param needs the tags that the owner must have
/// @param tags user-defined metadata
/// @param origin the name of the member at which the resource was created
/// @param from the inclusive start of the resource's key range; empty for no lower bound
/// @param to the exclusive end of the key range; empty for no upper bound
@Api
public record ResourceSpec(
    String type,
    long weight,
    String spread,
    Metadata needs,
    Metadata tags,
    String origin,
    String from,
    String to) {
  /// The maximum weight. A thousand times this value still fits in a `long`.
  public static final long WEIGHT_MAX = 1_000_000_000_000L;

  /// @throws IllegalArgumentException if a component is invalid
  public ResourceSpec {
    String refusal = NamedRules.name("the type of a resource", type);
    if (!refusal.isEmpty()) {
      throw new IllegalArgumentException(refusal);
    }
    if (weight < 1 || weight > WEIGHT_MAX) {
      throw new IllegalArgumentException(
          "the weight of a resource must be 1 to " + WEIGHT_MAX + ", not " + weight);
    }
    if (!to.isEmpty() && from.compareTo(to) >= 0) {
      throw new IllegalArgumentException("the range ends before it begins");
    }
  }

  /// Returns the specification of a resource of weight 1 that any member may own.
  public static ResourceSpec of(String type) {
    return new ResourceSpec(type, 1, "", Metadata.EMPTY, Metadata.EMPTY, "", "", "");
  }

  /// Returns this spec with the member as its origin, unless it already has an origin.
  ///
  /// @hidden
  @Internal
  public ResourceSpec madeBy(String member) {
    return origin.isEmpty()
        ? new ResourceSpec(type, weight, spread, needs, tags, member, from, to)
        : this;
  }

  /// Returns whether the resource represents a key range that contains the key.
  public boolean has(String key) {
    return isRange() && key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0);
  }

  /// Returns whether the resource's key range has a lower or an upper bound.
  public boolean isRange() {
    return !from.isEmpty() || !to.isEmpty();
  }
}
