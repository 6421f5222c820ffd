package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.resources.ResourceSpec;

/// A sharded resource, such as a chat room, that this node currently owns. It is passed to the
/// resource's [ResourceHandler]. Thread-safe.
@Api
public abstract class OwnedResource {
  /// Constructor for the implementation and for test fakes.
  protected OwnedResource() {}

  /// Returns the resource's name, which is unique in the cluster.
  public abstract String name();

  /// Returns the type, weight and constraints with which the resource was created.
  public abstract ResourceSpec spec();

  /// Returns a number that increases with each new owner, or 0 before [ResourceHandler#start]. Pass
  /// it to the systems that you write to, and have them reject lower tokens: a node that was paused
  /// may not know that the resource has a new owner.
  public abstract long fencingToken();

  /// Returns whether this node is certainly still the only owner, assuming that this machine's
  /// clock runs at the correct rate. It is false once [ResourceHandler#stop] has returned.
  public abstract boolean held();

  /// Saves state for the next owner, in case this node dies.
  ///
  /// @throws KvStoreFailed if this node no longer owns the resource, or the write to the store
  ///   fails
  public abstract void save(byte[] state) throws KvStoreFailed, InterruptedException;

  /// Stops the resource and hands it to another node. Call this when this node cannot run the
  /// resource properly. If no other node can take over, the resource is assigned to this node again
  /// after 30 seconds.
  ///
  /// @param reason an explanation, which `dcore resource explain` shows
  public abstract void giveUp(String reason);
}
