package dev.dcore.node.internal.coordination;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.internal.platform.Platform;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The sessions of one member or client in the cluster's shared store. A session is a lease, plus
/// the locks and keys attached to it. Each is opened on first use. Thread-safe.
public final class Sessions {
  /// Each purpose has its own session, so that closing one does not affect the others.
  public enum Purpose {
    /// The session for resources and the service catalogue. It is never exposed to user code.
    INTERNAL,
    LOCKS,
    CONFIGURATION
  }

  private final Platform platform = Platform.current();
  private final String name;
  private final Supplier<KvStore> connector;
  private final BooleanSupplier shared;
  private final BooleanSupplier selective;

  // Guarded by this.
  private final Map<Purpose, LinearizableStore> open = new EnumMap<>(Purpose.class);
  private @Nullable KvStore store;
  private boolean closed;

  /// Creates an instance without connecting to the store yet.
  ///
  /// @param name the name by which other programs know this one
  /// @param connector a function that connects to the store. It is called at most once, and the
  ///   store is closed together with the sessions.
  /// @param shared whether that store is linearizable and shared by all members
  public Sessions(
      String name, Supplier<KvStore> connector, BooleanSupplier shared, BooleanSupplier selective) {
    this.name = name;
    this.connector = connector;
    this.shared = shared;
    this.selective = selective;
  }

  public String name() {
    return name;
  }

  /// Returns the session for a purpose, opening a new one if the last was closed.
  ///
  /// @throws IllegalStateException after [#close]
  public synchronized LinearizableStore get(Purpose purpose) {
    if (closed) {
      throw new IllegalStateException("the node is stopped");
    }
    if (store == null) {
      store = connector.get();
    }
    LinearizableStore session = open.get(purpose);
    if (session == null || session.isClosed()) {
      KvStore connected = store;
      session = platform.within(() -> new LinearizableStore(connected, name));
      open.put(purpose, session);
    }
    return session;
  }

  /// The session for users' locks. All parts of a program share it, so its `close()` does nothing.
  ///
  /// @throws IllegalStateException when the members share no store, and after [#close]
  public LinearizableStore locks() {
    requireShared("locks");
    LinearizableStore session = get(Purpose.LOCKS);
    boolean _ = session.share();
    return session;
  }

  /// Whether all members have the same linearizable store.
  public boolean isShared() {
    return shared.getAsBoolean();
  }

  /// Whether this is a member without a replica, which follows only the settings and services that
  /// it uses.
  public boolean isSelective() {
    return selective.getAsBoolean();
  }

  /// Checks that all members share one linearizable store.
  ///
  /// @param feature the feature that needs the shared store, for the error message
  /// @throws IllegalStateException if each member has only a local store
  public void requireShared(String feature) {
    if (!isShared()) {
      throw new IllegalStateException(
          name
              + " shares no store that uses consensus, which is required for "
              + feature
              + ": use the coordinator raft, etcd or zookeeper");
    }
  }

  /// Ends all sessions.
  ///
  /// @param release whether to release their locks and leases now. If false, these are left to
  ///   expire, as after a crash.
  public synchronized void close(boolean release) {
    closed = true;
    open.values().forEach(release ? LinearizableStore::closeForAll : LinearizableStore::abandon);
    open.clear();
    if (store != null) {
      store.close();
      store = null;
    }
  }
}
