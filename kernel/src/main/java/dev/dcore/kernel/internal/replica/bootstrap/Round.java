package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.identity.NodeId;

/// A Paxos proposal number. Rounds are totally ordered, and the proposer's id breaks ties, so no
/// two proposers use the same round.
record Round(long number, NodeId proposer) implements Comparable<Round> {
  static final Round NONE = new Round(0, NodeId.NONE);

  @Override
  public int compareTo(Round other) {
    int byNumber = Long.compare(number, other.number);
    return byNumber != 0 ? byNumber : proposer.compareTo(other.proposer);
  }
}
