package dev.dcore.kernel.internal.recipes.catalogue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.recipes.locks.MemoryKeys;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests agents that restart at a different address.
class AgentAddressTest implements Duty.Writes {
  private final MemoryKeys keys = new MemoryKeys(StoreLimits.DEFAULT, 0);

  @Test
  void onlyInstancesWithoutAnAddressOfTheirOwnMove() {
    register("a", "10.0.0.1", 80, true);
    register("a", "10.0.0.1", 81, false);
    register("b", "10.0.0.1", 82, true);
    var _ = start("a", "10.0.0.2");
    assertEquals(List.of("a 10.0.0.1:81", "b 10.0.0.1:82", "a 10.0.0.2:80"), start("c", ""));
  }

  @Test
  void aReregisteredInstanceIsNotDuplicated() {
    register("a", "10.0.0.1", 80, true);
    register("a", "10.0.0.2", 80, true);
    var _ = start("a", "10.0.0.2");
    assertEquals(List.of("a 10.0.0.2:80"), start("c", ""));
  }

  @Test
  void anAgentThatGetsTheAddressOfAnotherLosesNeitherInstance() {
    register("a", "10.0.0.1", 80, true);
    register("b", "10.0.0.2", 80, true);
    var _ = start("a", "10.0.0.2");
    var _ = start("b", "10.0.0.3");
    assertEquals(List.of("a 10.0.0.2:80", "b 10.0.0.3:80"), start("c", ""));
  }

  private void register(String agent, String host, int port, boolean atAgent) {
    Address address = new Address(host, port);
    Registration registration =
        new Registration("web", address, List.of(), agent, "", 1_000_000_000L);
    var _ =
        keys.execute(
            0,
            atAgent
                ? CatalogueKeys.registerAtAgent(registration)
                : CatalogueKeys.register(registration));
  }

  /// Starts an agent and returns the instances that it finds before its first write.
  private List<String> start(String agent, String host) {
    List<Instance> found = new ArrayList<>();
    CatalogueDuty duty = new CatalogueDuty(agent, host, all -> all.values().forEach(found::addAll));
    var all = (KvAnswer.Found) keys.ask(new KvQuery.Scan(CatalogueKeys.ALL, 100, false, 0));
    all.items().forEach(duty::onKey);
    duty.review(0, this);
    return found.stream().map(each -> each.registration().agent() + " " + each.address()).toList();
  }

  @Override
  public void write(String subject, KvMutation.Txn change, Fence fence) {
    var _ = keys.execute(0, change);
  }

  @Override
  public long lease() {
    return 0;
  }

  @Override
  public boolean free(String subject) {
    return true;
  }

  @Override
  public boolean isOver(String subject) {
    return true;
  }

  @Override
  public void wakeAt(long nanos) {}
}
