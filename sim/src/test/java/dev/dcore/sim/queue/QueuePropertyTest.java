package dev.dcore.sim.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.junit.Seeds;
import java.util.List;

/// A queue of jobs while nodes crash and pause and the network loses, delays and cuts.
class QueuePropertyTest {
  @Seeds(60)
  void eachJobIsDoneAndNoneTwiceAtOnce(long seed) {
    assertEquals(List.of(), new QueueRun().apply(seed));
  }
}
