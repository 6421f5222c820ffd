package dev.dcore.node.admin;

import dev.dcore.kernel.transport.Address;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The data directories of the agents of [AdminClient]s. Thread-safe.
///
/// That record cannot get another component, since released programs may match its pattern. So a
/// directory is attached to the client's own [Address] object, which derived clients share, and is
/// forgotten with it. An equal address of another client has no directory.
final class AgentHomes {
  private static final Map<Key, Supplier<@Nullable Path>> HOMES = new ConcurrentHashMap<>();
  private static final ReferenceQueue<Address> UNUSED = new ReferenceQueue<>();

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

  /// @return a copy of the address that has this directory
  static Address attach(Address address, Path home) {
    for (Reference<?> unused = UNUSED.poll(); unused != null; unused = UNUSED.poll()) {
      HOMES.remove(unused);
    }
    Address copy = new Address(address.host(), address.port());
    HOMES.put(new Key(copy, UNUSED), held(home));
    return copy;
  }

  /// A simulated file system leads to its whole run, and so to the address: held strongly, neither
  /// would ever be forgotten.
  private static Supplier<@Nullable Path> held(Path home) {
    if (home.getFileSystem().equals(FileSystems.getDefault())) {
      return () -> home;
    }
    WeakReference<FileSystem> weak = new WeakReference<>(home.getFileSystem());
    String name = home.toString();
    return () -> {
      FileSystem files = weak.get();
      return files == null ? null : files.getPath(name);
    };
  }

  static @Nullable Path of(Address address) {
    try {
      Supplier<@Nullable Path> home = HOMES.get(new Key(address, null));
      return home == null ? null : home.get();
    } finally {
      Reference.reachabilityFence(address);
    }
  }
}
