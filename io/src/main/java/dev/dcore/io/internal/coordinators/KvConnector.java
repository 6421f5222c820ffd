package dev.dcore.io.internal.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;

/// Connects to one kind of external store. Implementations are discovered by `ServiceLoader`.
public interface KvConnector {
  /// Returns the name of the kind of store, as given to `--coordinator`.
  String name();

  /// Connects, and waits until one of the servers has answered.
  ///
  /// @throws KvStoreFailed if no server responds, or the servers reject the user
  KvStore connect(KvServers servers) throws KvStoreFailed, InterruptedException;
}
