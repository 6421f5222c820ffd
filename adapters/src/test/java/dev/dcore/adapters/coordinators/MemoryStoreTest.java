package dev.dcore.adapters.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("real-time")
class MemoryStoreTest extends LinearizableStoreContract implements RegistryContract {
  private final MemoryStore first = new MemoryStore();

  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("memory");
  }

  @Override
  protected KvStore open() {
    return first.connect();
  }

  @Override
  protected int rounds() {
    return Soak.size("dcore.lock.rounds", 500, 5_000);
  }

  @AfterEach
  void closeFirst() {
    first.close();
  }
}
