package dev.dcore.kernel.resources;

import dev.dcore.kernel.annotations.Internal;

/// The settings that all resources of one type share.
///
/// @param handled whether application code (a handler) runs the resources of this type. If not, the
///   cluster only assigns an owner to each resource
/// @param strategy the name of the [Strategy] that chooses the owners
/// @param quota the maximum number of resources, or 0 for no limit
@Internal
public record ResourceType(boolean handled, String strategy, long quota) {
  public static final ResourceType DEFAULT = new ResourceType(false, "least", 0);

  public ResourceType {
    if (quota < 0) {
      throw new IllegalArgumentException("the quota must be 0 or more");
    }
  }

  public ResourceType withHandler() {
    return new ResourceType(true, strategy, quota);
  }
}
