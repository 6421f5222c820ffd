package dev.dcore.sim.consensus;

import io.microraft.RaftEndpoint;
import java.util.ArrayList;
import java.util.List;

/// The identity of a MicroRaft node.
///
/// @param number starts at 1, and is the low half of the node id that our checkers use
record MicroRaftEndpoint(int number) implements RaftEndpoint {
  @Override
  public Object getId() {
    return number;
  }

  static List<RaftEndpoint> all(int size) {
    List<RaftEndpoint> all = new ArrayList<>();
    for (int number = 1; number <= size; number++) {
      all.add(new MicroRaftEndpoint(number));
    }
    return all;
  }
}
