package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.internal.recipes.locks.TokenBase;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.store.KvItem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// This member's in-memory copy of the stored resources, hosts and resource types. A watch keeps
/// the copy up to date, so it may lag behind the store.
///
/// A *resource* is something that the cluster assigns to one member at a time, its owner. The
/// resource's *epoch* increases with each change of owner. A *host* is a member that offers to own
/// resources of one type, and a *handler* is the application code that runs them.
public final class Inventory {
  /// A stored resource, with the revisions at which its key was created and last modified.
  public record Kept(Resource resource, long created, long revision) {
    /// Returns a fencing token, which increases with each new owner.
    ///
    /// That holds even if the resource is deleted and recreated. No token exceeds the store's
    /// revision, because each change of owner is a write. A recreated resource starts at its
    /// creation revision, which is therefore higher than all earlier tokens.
    public long fencingToken() {
      return created + resource.epoch();
    }

    /// Returns a copy of the resource with a new owner and a fencing token greater than `floor`.
    ///
    /// Merely incrementing the epoch could repeat a token, because restoring a backup rolls the
    /// epoch back. The store's revision never goes back, even after a restore, and no token exceeds
    /// it. The epoch is therefore raised until the token is above a recent revision.
    ///
    /// @param run whether a handler runs the resource
    /// @param floor a revision that the store has already reached
    Resource ownedBy(String host, boolean run, String reason, long floor) {
      return resource.ownedBy(host, run, reason, Math.max(resource.epoch(), floor - created) + 1);
    }
  }

  record StoredHost(Host host, long created, long revision) {}

  /// The settings of a type. The revision is 0 if none are stored.
  public record KeptType(ResourceType type, long revision) {
    static final KeptType NONE = new KeptType(ResourceType.DEFAULT, 0);
  }

  /// The member that chooses the owners of a type's resources.
  ///
  /// @param key the type name under which the member's host record is stored. It is the empty
  ///   string if the member acts as a host for types without a handler.
  record Decider(String key, StoredHost host) {}

  private final SortedMap<String, Kept> resources = new TreeMap<>();
  private final SortedMap<String, SortedMap<String, Resource>> byType = new TreeMap<>();
  private final SortedMap<String, SortedMap<String, StoredHost>> hosts = new TreeMap<>();
  private final SortedMap<String, KeptType> types = new TreeMap<>();
  private final SortedMap<String, Long> rebalanceRevisions = new TreeMap<>();
  private long tokenBase;

  // -------------------------------------------------------------------------------------- changes

  /// Identifies what a changed key describes.
  sealed interface Change {
    record OfResource(String name, String type) implements Change {}

    record OfHost(String type) implements Change {}

    record OfType(String type) implements Change {}

    /// A key that needs no reaction, or that this release cannot read.
    record Unknown() implements Change {}
  }

  /// Whether the item is an earlier state of a known resource, as after a restore.
  boolean isRolledBackBy(KvItem item) {
    String key = new String(item.key(), StandardCharsets.UTF_8);
    Kept known =
        key.startsWith(ResourceKeys.AT)
            ? resources.get(key.substring(ResourceKeys.AT.length()))
            : null;
    return known != null && item.version() != 0 && item.revision() < known.revision();
  }

  Change apply(KvItem item) {
    String key = new String(item.key(), StandardCharsets.UTF_8);
    boolean deleted = item.version() == 0;
    try {
      if (key.startsWith(ResourceKeys.AT)) {
        return onResource(key.substring(ResourceKeys.AT.length()), item, deleted);
      } else if (key.startsWith(ResourceKeys.HOST)) {
        return onHost(key.substring(ResourceKeys.HOST.length()), item, deleted);
      } else if (key.startsWith(ResourceKeys.TYPE)) {
        String type = key.substring(ResourceKeys.TYPE.length());
        if (deleted) {
          types.remove(type);
        } else {
          types.put(type, new KeptType(ResourceKeys.TYPES.decode(item.value()), item.revision()));
        }
        return new Change.OfType(type);
      } else if (key.equals(TokenBase.KEY)) {
        tokenBase = TokenBase.of(List.of(item));
      } else if (key.startsWith(ResourceKeys.BALANCE)) {
        String type = key.substring(ResourceKeys.BALANCE.length());
        if (deleted) {
          rebalanceRevisions.remove(type);
        } else {
          rebalanceRevisions.put(type, item.revision());
        }
        return new Change.OfType(type);
      }
    } catch (MalformedFrame _) {
      // Ignore a value that this release cannot decode; a newer release may have written it.
    }
    return new Change.Unknown();
  }

  private Change onResource(String name, KvItem item, boolean deleted) throws MalformedFrame {
    Kept previous = resources.get(name);
    if (previous != null) {
      SortedMap<String, Resource> others = ofType(previous.resource().spec().type());
      others.remove(name);
      if (others.isEmpty()) {
        byType.remove(previous.resource().spec().type());
      }
    }
    if (deleted) {
      resources.remove(name);
      return new Change.OfResource(name, previous == null ? "" : previous.resource().spec().type());
    }
    Resource resource = ResourceKeys.RESOURCES.decode(item.value());
    String type = resource.spec().type();
    resources.put(name, new Kept(resource, item.createRevision(), item.revision()));
    byType.computeIfAbsent(type, _ -> new TreeMap<>()).put(name, resource);
    return new Change.OfResource(name, type);
  }

  private Change onHost(String path, KvItem item, boolean deleted) throws MalformedFrame {
    int slash = path.lastIndexOf('/');
    String type = path.substring(0, Math.max(0, slash));
    String id = path.substring(slash + 1);
    SortedMap<String, StoredHost> typeHosts = hosts.computeIfAbsent(type, _ -> new TreeMap<>());
    if (deleted) {
      typeHosts.remove(id);
    } else {
      Host decoded = ResourceKeys.HOSTS.decode(item.value());
      Host host =
          new Host(
              id,
              decoded.name(),
              decoded.tags(),
              decoded.capacity(),
              decoded.draining(),
              decoded.writes());
      typeHosts.put(id, new StoredHost(host, item.createRevision(), item.revision()));
    }
    return new Change.OfHost(type);
  }

  // --------------------------------------------------------------------------------------- queries

  public SortedMap<String, Kept> resources() {
    return resources;
  }

  /// Returns an upper bound on the fencing tokens issued up to a revision. If the keys were
  /// imported from another coordination service, the bound also covers that service's tokens.
  public long tokenAt(long revision) {
    return tokenBase + revision;
  }

  public @Nullable Kept resource(String name) {
    return resources.get(name);
  }

  /// Returns the resources of one type, by name.
  public SortedMap<String, Resource> ofType(String type) {
    return byType.getOrDefault(type, new TreeMap<>());
  }

  /// Returns the types that have at least one resource.
  public Collection<String> types() {
    return byType.keySet();
  }

  public ResourceType type(String name) {
    return keptType(name).type();
  }

  public KeptType keptType(String name) {
    return types.getOrDefault(name, KeptType.NONE);
  }

  /// Returns the members that accept resources of a type.
  public List<Host> hosts(String type) {
    List<Host> typeHosts = new ArrayList<>();
    hostsOf(type).values().forEach(stored -> typeHosts.add(stored.host()));
    return typeHosts;
  }

  /// Returns a type's hosts by id. If the type has a handler, the hosts are the members that
  /// registered that handler. Otherwise they are the agents (standalone servers), whose host
  /// records are stored under the type name `""`.
  SortedMap<String, StoredHost> hostsOf(String type) {
    return hosts.getOrDefault(type(type).handled() ? type : "", new TreeMap<>());
  }

  @Nullable StoredHost host(String type, String id) {
    SortedMap<String, StoredHost> typeHosts = hosts.get(type);
    return typeHosts == null ? null : typeHosts.get(id);
  }

  /// Returns the member that chooses the owners of a type's resources, which is the type's oldest
  /// host. That member keeps the role until its session ends, so there is only one decider at any
  /// revision. If the type has no hosts left, the oldest agent takes the role in order to clean up.
  Optional<Decider> decider(String type) {
    String key = hostsOf(type).isEmpty() || !type(type).handled() ? "" : type;
    return hosts.getOrDefault(key, new TreeMap<>()).values().stream()
        .min(Comparator.comparingLong(StoredHost::created))
        .map(host -> new Decider(key, host));
  }

  /// Returns the revision of the pending request to rebalance a type, or 0.
  long balanceRevision(String type) {
    return rebalanceRevisions.getOrDefault(type, 0L);
  }

  /// Returns a member's newest host record. A member that has restarted can have several, because
  /// its old record remains until it expires.
  public Optional<Host> newestHost(String type, String name) {
    return hostsOf(type).values().stream()
        .filter(stored -> stored.host().name().equals(name))
        .max(Comparator.comparingLong(StoredHost::created))
        .map(StoredHost::host);
  }

  public Strategy strategy(String type) {
    Strategy named = Strategy.named(type(type).strategy());
    return named == null ? Strategy.LEAST : named;
  }
}
