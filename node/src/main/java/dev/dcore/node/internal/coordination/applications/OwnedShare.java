package dev.dcore.node.internal.coordination.applications;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.node.OwnedResource;

/// Holds the last saved state of one *share* (shard) of an application, while this node owns the
/// share. The object survives restarts of the application on this node. Thread-safe.
final class OwnedShare {
  private final OwnedResource resource;
  private byte[] state;

  OwnedShare(OwnedResource resource, byte[] state) {
    this.resource = resource;
    this.state = state;
  }

  OwnedResource resource() {
    return resource;
  }

  synchronized byte[] state() {
    return state.clone();
  }

  /// Saves the share's state on behalf of one run (instance) of the application.
  ///
  /// @throws IllegalStateException if that run has ended. A late save is rejected because the next
  ///   run may already have read the state
  synchronized void save(RunScope run, byte[] newState) throws KvStoreFailed, InterruptedException {
    if (run.ended()) {
      throw new IllegalStateException("this run of the application has ended");
    }
    byte[] copy = newState.clone();
    resource.save(copy);
    state = copy;
  }
}
