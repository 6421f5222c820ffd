package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.recipes.resources.Planner;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.node.internal.base.Fakes;
import dev.dcore.node.internal.base.Names;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/// Cluster sharding. A resource, such as a room, a shard or a key range, is owned by one node at a
/// time. The cluster places resources, and moves them when nodes join, leave or drain. Thread-safe.
///
/// ```java
/// node.resources().type("room", new RoomHandler());
/// node.resources().create("room-7", ResourceSpec.of("room"));
/// String answer = node.resources().request("room-7", new Join("ann"), String.class, timeout).join();
/// ```
///
/// All methods need the cluster's replicated store, or another coordinator that the nodes share.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public abstract class Resources {
  /// Constructor for the implementation and for test fakes.
  protected Resources() {}

  // --------------------------------------------------------------------------------------- hosting

  /// Registers the handler for a type, which lets this node own resources of that type.
  ///
  /// @throws IllegalArgumentException if this node already has a handler for the type
  public void type(String type, ResourceHandler handler) {
    type(type, handler, 0);
  }

  /// Like [#type(String, ResourceHandler)], with a limit on this node's load.
  ///
  /// @param capacity the maximum sum of the weights of the resources that this node takes, or 0 for
  ///   no limit
  public abstract void type(String type, ResourceHandler handler, long capacity);

  /// Lets this node own resources of any type for which no program has registered a handler. It
  /// takes effect once the first resource exists, so a cluster without any has no overhead.
  ///
  /// @hidden
  @Internal
  public void takeAnyWhenUsed() {
    throw Fakes.notOverridden(this);
  }

  /// Sets a custom placement strategy for a type. Set the same strategy on all nodes that run the
  /// type, because whichever of those nodes is oldest makes the placement decisions.
  public abstract void strategy(String type, Strategy strategy);

  // ------------------------------------------------------------------------------------ management

  /// Creates a resource, and waits until a node owns it.
  ///
  /// @param name 1 to 200 characters, unique among all resources
  /// @throws IllegalArgumentException if the name is invalid
  /// @throws KvStoreFailed if the name is taken, or the type has reached its quota
  public abstract ResourceView create(String name, ResourceSpec spec)
      throws KvStoreFailed, InterruptedException;

  /// Deletes a resource, and waits until its owner has stopped it.
  ///
  /// @throws java.util.NoSuchElementException if the resource does not exist
  public abstract void delete(String name) throws KvStoreFailed, InterruptedException;

  /// Moves a resource to a node, and waits until that node owns it. The resource is not pinned: the
  /// cluster can move it again when it has a reason to.
  ///
  /// @throws java.util.NoSuchElementException if the resource does not exist
  /// @throws KvStoreFailed if that node cannot take the resource. An indeterminate failure means
  ///   that the move is still in progress
  public abstract ResourceView move(String name, String member)
      throws KvStoreFailed, InterruptedException;

  /// Rebalances all resources now. Otherwise, the cluster does so a minute after a membership
  /// change.
  public abstract void rebalance() throws KvStoreFailed, InterruptedException;

  /// Updates the placement rules of a type by applying a function to the current rules.
  ///
  /// @throws IllegalArgumentException if the new rules name an unknown strategy
  public abstract ResourceType configure(String type, UnaryOperator<ResourceType> change)
      throws KvStoreFailed, InterruptedException;

  // --------------------------------------------------------------------------------------- queries

  /// Returns this node's view of all resources, sorted by name.
  public abstract List<ResourceView> list() throws KvStoreFailed, InterruptedException;

  /// Looks up a resource and its owner. The result is empty if no resource has this name.
  public abstract Optional<ResourceView> find(String name)
      throws KvStoreFailed, InterruptedException;

  /// For a type whose resources are key ranges, returns the resource whose range contains the key.
  public abstract Optional<ResourceView> ofKey(String type, String key)
      throws KvStoreFailed, InterruptedException;

  /// Returns the candidate owners of a resource: all nodes that accept its type. If a node cannot
  /// take the resource, its entry says why. The first entry is the node that would get the resource
  /// if the current owner left now.
  ///
  /// @throws java.util.NoSuchElementException if the resource does not exist
  /// @hidden
  @Internal
  public List<Planner.Option> options(String name) throws KvStoreFailed, InterruptedException {
    throw Fakes.notOverridden(this);
  }

  // -------------------------------------------------------------------------------------- requests

  /// Sends a request to the current owner of a resource. If the resource is moving, the request
  /// waits.
  ///
  /// @param message an object, or bytes
  /// @return the response. The future fails with [MessageFailed]; after an indeterminate failure,
  ///   the request may have been handled
  public <A> CompletableFuture<A> request(
      String resource, Object message, Class<A> responseType, Duration timeout) {
    return request(resource, Names.ofMessage(message), message, responseType, timeout);
  }

  /// Like [#request(String, Object, Class, Duration)], with an explicit message name.
  public abstract <A> CompletableFuture<A> request(
      String resource, String name, Object message, Class<A> responseType, Duration timeout);
}
