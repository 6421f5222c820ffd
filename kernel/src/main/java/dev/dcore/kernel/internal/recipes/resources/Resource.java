package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.resources.ResourceSpec;
import java.util.ArrayList;
import java.util.List;

/// The stored record of a resource, such as a shard, that one member owns at a time. The record is
/// immutable, so its methods return updated copies.
///
/// @param owner the `Host.id` of the owner, or empty if the resource is unassigned
/// @param epoch a number that increases with each change of owner
/// @param target the host id of the member that the resource is moving to, or empty if it is not
///   moving
/// @param runs whether the owner runs the resource with a user-supplied handler. If a handler for
///   its type is registered only later, the resource is reassigned
/// @param prepared whether the target is ready to take over
/// @param ending whether the resource is to be deleted once its owner has stopped it
/// @param reason a short explanation of the placement
/// @param refused the host ids of the members that failed to take the resource
public record Resource(
    ResourceSpec spec,
    String owner,
    long epoch,
    String target,
    boolean runs,
    boolean prepared,
    boolean ending,
    String reason,
    List<String> refused) {
  /// Maximum size of `refused`. A full list is cleared, so that those members are tried again.
  private static final int REFUSED_MAX = 20;

  public Resource {
    refused = List.copyOf(refused);
  }

  public static Resource fresh(ResourceSpec spec) {
    return new Resource(spec, "", 0, "", false, false, false, "", List.of());
  }

  /// Returns the target during a move, and otherwise the owner.
  String place() {
    return target.isEmpty() ? owner : target;
  }

  /// Assigns the resource to `host`, and ends any move in progress.
  Resource ownedBy(String host, boolean run, String newReason, long nextEpoch) {
    return new Resource(
        spec, host, nextEpoch, "", run, false, ending, newReason, refusedAfterAssigning(host));
  }

  /// Starts or cancels a move.
  ///
  /// @param host the target's host id, or empty to cancel the move
  public Resource movingTo(String host, String newReason) {
    return new Resource(
        spec, owner, epoch, host, runs, false, ending, newReason, refusedAfterAssigning(host));
  }

  Resource preparedAtTarget() {
    return new Resource(spec, owner, epoch, target, runs, true, ending, reason, refused);
  }

  /// Marks the resource for deletion.
  public Resource endingSoon() {
    return new Resource(spec, owner, epoch, target, runs, prepared, true, reason, refused);
  }

  /// Returns the resource without an owner, after the owner has failed to start it or given it up.
  Resource refusedByOwner(String newReason) {
    return new Resource(spec, "", epoch, "", false, false, ending, newReason, refusedWith(owner));
  }

  /// Cancels the move, after the target has failed to prepare.
  Resource refusedByTarget(String newReason) {
    return new Resource(
        spec, owner, epoch, "", runs, false, ending, newReason, refusedWith(target));
  }

  /// Keeps the resource with its owner, because the handover could not be written to the store. The
  /// target, if any, is added to `refused`.
  Resource withHandoverCancelled(String newReason) {
    return target.isEmpty() ? movingTo("", newReason) : refusedByTarget(newReason);
  }

  private List<String> refusedWith(String host) {
    List<String> hosts = new ArrayList<>(refused.size() < REFUSED_MAX ? refused : List.of());
    hosts.add(host);
    return hosts;
  }

  /// Returns the new `refused` list when the resource is assigned to `host`. A host on the list is
  /// chosen only when failed hosts get another chance, so in that case the whole list is cleared.
  /// Otherwise the list is unchanged.
  private List<String> refusedAfterAssigning(String host) {
    return refused.contains(host) ? List.of() : refused;
  }

  Resource withoutRefusals() {
    return new Resource(spec, owner, epoch, target, runs, prepared, ending, reason, List.of());
  }
}
