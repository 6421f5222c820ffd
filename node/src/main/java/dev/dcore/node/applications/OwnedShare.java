package dev.dcore.node.applications;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.node.OwnedResource;

/// A share of an application that this node owns, with the state that was saved last. One run after
/// another has it. Thread-safe.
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

  /// @throws IllegalStateException when the run is over: the next one has begun with the last state
  synchronized void save(RunScope run, byte[] next) throws KvStoreFailed, InterruptedException {
    if (run.ended()) {
      throw new IllegalStateException("this run of the application is over");
    }
    byte[] copy = next.clone();
    resource.save(copy);
    state = copy;
  }
}
