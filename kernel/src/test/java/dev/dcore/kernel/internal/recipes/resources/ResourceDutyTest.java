package dev.dcore.kernel.internal.recipes.resources;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.GrantDelay;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceDutyTest {
  private final List<ResourceEffect> effects = new ArrayList<>();
  private final ResourceDuty duty = new ResourceDuty(effects::add);

  @Test
  void aResourceThatARestoreGivesBackStartsOnlyAfterItsLaterOwnersLease() {
    duty.hosting().describe("a", Metadata.EMPTY, false);
    duty.onKey(ownedBy("b~2", 20));
    assertFalse(startsAt(0));

    duty.onKey(ownedBy("a~1", 10));

    assertFalse(startsAt(1));
    assertFalse(startsAt(GrantDelay.NANOS_MIN));
    assertTrue(startsAt(GrantDelay.NANOS_MIN + 1));
  }

  private static KvItem ownedBy(String host, long revision) {
    Resource resource =
        new Resource(ResourceSpec.of("t"), host, revision, "", true, false, false, "", List.of());
    return new KvItem(
        ResourceKeys.resource("r"), ResourceKeys.RESOURCES.encode(resource), 1, revision, 1, 0);
  }

  private boolean startsAt(long nowNanos) {
    duty.review(nowNanos, new FirstSession());
    return effects.stream().anyMatch(ResourceEffect.Start.class::isInstance);
  }

  private static final class FirstSession implements Duty.Writes {
    @Override
    public long lease() {
      return 1;
    }

    @Override
    public long revision() {
      return 20;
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
    public void write(String subject, KvMutation.Txn change, Fence fence) {}

    @Override
    public void wakeAt(long nanos) {}
  }
}
