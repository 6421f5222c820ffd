package dev.dcore.node.admin;

import dev.dcore.io.platform.PerProgram;
import dev.dcore.kernel.transport.Address;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Associates each [AdminClient] with the data directory ("home") of the agent that it connects to.
/// Thread-safe.
///
/// The directory cannot be a field of the client. [AdminClient] is a public record, so a new
/// component would break existing programs that use it in a record pattern.
///
/// Instead, this class keeps a weak identity map from the client's [Address] object to the
/// directory. Copies of a client share the same `Address` object, so they map to the same
/// directory. An unrelated client has a different object, even if its address is equal.
final class AgentHomes {
  private static final PerProgram<AgentHomes> INSTANCE = new PerProgram<>(AgentHomes::new);

  private final Map<Key, Path> homes = new ConcurrentHashMap<>();
  private final ReferenceQueue<Address> collected = new ReferenceQueue<>();

  /// Compares addresses by identity.
  private static final class Key extends WeakReference<Address> {
    private final int hash;

    Key(Address address, @Nullable ReferenceQueue<Address> queue) {
      super(address, queue);
      this.hash = System.identityHashCode(address);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      Address address = get();
      return other == this
          || (other instanceof Key key && address != null && key.refersTo(address));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private AgentHomes() {}

  /// Returns a new copy of the address, with the directory attached to it.
  static Address attach(Address address, Path home) {
    AgentHomes table = INSTANCE.get();
    for (Reference<?> stale = table.collected.poll();
        stale != null;
        stale = table.collected.poll()) {
      table.homes.remove(stale);
    }
    Address copy = new Address(address.host(), address.port());
    table.homes.put(new Key(copy, table.collected), home);
    return copy;
  }

  static @Nullable Path of(Address address) {
    try {
      return INSTANCE.get().homes.get(new Key(address, null));
    } finally {
      Reference.reachabilityFence(address);
    }
  }
}
