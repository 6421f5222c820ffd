package dev.dcore.sim.threads.races;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.sim.threads.agent.RawFields;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShadowsTest {
  @Test
  void oldAccessesAreForgottenButClocksAreNot() {
    var _ = RawFields.require();
    Shadows shadows = new Shadows();
    Shadow lock = shadows.of(this);
    lock.monitor = new long[] {1};
    List<Object> heap =
        Stream.generate(Object::new).limit(4L * Shadows.GENERATION_OBJECTS).toList();

    heap.forEach(shadows::forAccess);

    assertEquals(1 + Shadows.GENERATION_OBJECTS, shadows.size());
    assertNull(shadows.find(heap.getFirst()));
    assertEquals(lock, shadows.find(this));
  }

  @Test
  void movedObjectsKeepTheirShadowsAndDeadOnesLoseThem() {
    var _ = RawFields.require();
    Shadows shadows = new Shadows();
    List<Object> alive = Stream.generate(Object::new).limit(1_000).toList();
    List<Shadow> before = alive.stream().map(shadows::of).toList();
    Stream.generate(Object::new).limit(10_000).forEach(shadows::of);
    assertNull(shadows.find(this));

    System.gc();

    assertNull(shadows.find(this));
    assertEquals(before, alive.stream().map(shadows::find).toList());
    assertEquals(alive.size(), shadows.size());
  }
}
