package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.ArrayList;
import java.util.List;

/// Builds the transactions with which users create, delete, move and rebalance resources. A
/// resource is a named unit of work that runs on one member, its owner.
///
/// Several methods take the `current` resource, as the caller read it from the store together with
/// its revision (a `Kept`). Their transactions have no effect if the resource has changed since.
public final class ResourceTransactions {
  private ResourceTransactions() {}

  /// Creates a resource, unless one with this name exists.
  public static KvMutation.Txn create(String name, ResourceSpec spec) {
    byte[] key = ResourceKeys.resource(name);
    return new KvMutation.Txn(
        List.of(KvCompare.absent(key)),
        List.of(
            new KvOp.Put(key, ResourceKeys.RESOURCES.encode(Resource.fresh(spec))),
            KvOp.Delete.of(ResourceKeys.state(name))),
        List.of());
  }

  /// Like [#create(String, ResourceSpec)], but succeeds only if the settings of the resource's type
  /// have not changed since they were read. If the type has a quota, the transaction also rewrites
  /// those settings. Concurrent creations then conflict, so they cannot exceed the quota together.
  public static KvMutation.Txn create(String name, ResourceSpec spec, Inventory.KeptType type) {
    KvMutation.Txn plain = create(name, spec);
    byte[] key = ResourceKeys.type(spec.type());
    List<KvCompare> compares = new ArrayList<>(plain.compares());
    compares.add(KvCompare.revisionIs(key, type.revision()));
    List<KvOp> operations = new ArrayList<>(plain.then());
    if (type.type().quota() > 0) {
      operations.add(new KvOp.Put(key, ResourceKeys.TYPES.encode(type.type())));
    }
    return new KvMutation.Txn(compares, operations, List.of());
  }

  /// Marks a resource for deletion, which happens once its owner has stopped it.
  public static KvMutation.Txn delete(String name, Kept current) {
    return change(name, current, current.resource().endingSoon());
  }

  /// Deletes a resource at once, provided that its owner no longer hosts its type.
  public static KvMutation.Txn deleteOrphan(String name, Kept current) {
    byte[] key = ResourceKeys.resource(name);
    Resource resource = current.resource();
    return new KvMutation.Txn(
        List.of(
            KvCompare.revisionIs(key, current.revision()),
            KvCompare.absent(ResourceKeys.host(resource.spec().type(), resource.owner()))),
        List.of(KvOp.Delete.of(key), KvOp.Delete.of(ResourceKeys.state(name))),
        List.of());
  }

  /// Moves a resource to another member, once its owner has stopped it.
  ///
  /// @param to the host id of an eligible member. Passing the current owner cancels a pending move
  /// @param knownRevision a revision that the store is known to have reached. The next fencing
  ///   token will be higher
  public static KvMutation.Txn move(
      String name, Kept current, String to, String reason, long knownRevision) {
    // If no handler runs the resource, there is nothing to stop, so the owner changes at once.
    Resource resource = current.resource();
    return change(
        name,
        current,
        resource.runs()
            ? resource.movingTo(to.equals(resource.owner()) ? "" : to, reason)
            : current.ownedBy(to, false, reason, knownRevision));
  }

  private static KvMutation.Txn change(String name, Kept current, Resource next) {
    byte[] key = ResourceKeys.resource(name);
    return new KvMutation.Txn(
        List.of(KvCompare.revisionIs(key, current.revision())),
        List.of(new KvOp.Put(key, ResourceKeys.RESOURCES.encode(next))),
        List.of());
  }

  /// Requests an immediate rebalancing of a type.
  public static KvMutation balance(String type) {
    return new KvOp.Put(ResourceKeys.balance(type), new byte[0]);
  }
}
