package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import org.jspecify.annotations.Nullable;

/// The actions that a node must carry out for the resources (units of work, such as shards) that
/// are assigned to it. [ResourceDuty] produces them, at most one at a time for each resource. The
/// node must call [Hosting#done] when it has finished an action.
///
/// [Changed] is only a notification, so neither rule applies to it.
public sealed interface ResourceEffect {
  /// Prepare for a resource that is about to move here.
  record Prepare(String name, Resource resource) implements ResourceEffect {}

  /// Start a resource that this member now owns.
  ///
  /// @param resource the resource's stored record, with its revisions
  /// @param state the state to start with, if this member is restarting a resource that it has just
  ///   stopped. If null, the state must be read from the store
  record Start(String name, Kept resource, byte @Nullable [] state) implements ResourceEffect {}

  /// Stop a resource that is moving away, or that this member has already lost.
  record Stop(String name) implements ResourceEffect {}

  /// Clean up after a resource that has left this member.
  record Release(String name) implements ResourceEffect {}

  /// Reports a change of a resource's record.
  ///
  /// @param resource null if it was deleted
  record Changed(String name, @Nullable Kept resource) implements ResourceEffect {}
}
