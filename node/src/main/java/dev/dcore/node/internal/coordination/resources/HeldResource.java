package dev.dcore.node.internal.coordination.resources;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.OwnedResource;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// The [OwnedResource] that is passed to an application's resource handler. It exposes only the
/// public operations of the node's internal [Ownership] state.
public final class HeldResource extends OwnedResource {
  private final Ownership ownership;

  HeldResource(Ownership ownership) {
    this.ownership = ownership;
  }

  /// Runs a user's code, whose writes on this thread take effect only during this ownership.
  public <T extends @Nullable Object> T asOwner(Callable<T> work) throws Exception {
    return ownership.asOwner(work);
  }

  @Override
  public String name() {
    return ownership.name();
  }

  @Override
  public ResourceSpec spec() {
    return ownership.spec();
  }

  @Override
  public long fencingToken() {
    return ownership.fencingToken();
  }

  @Override
  public boolean held() {
    return ownership.held();
  }

  @Override
  public void save(byte[] state) throws KvStoreFailed, InterruptedException {
    ownership.save(state);
  }

  @Override
  public void giveUp(String reason) {
    ownership.giveUp(reason);
  }
}
