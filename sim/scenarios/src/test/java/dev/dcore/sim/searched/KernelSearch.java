package dev.dcore.sim.searched;

import static dev.dcore.kernel.cluster.MemberState.ALIVE;
import static dev.dcore.kernel.cluster.MemberState.DEAD;
import static dev.dcore.kernel.cluster.MemberState.LEFT;
import static dev.dcore.kernel.service.Carrier.DATAGRAM;
import static dev.dcore.kernel.service.Carrier.STREAM;
import static dev.dcore.sim.searched.Founder.Cue.LOOK;
import static dev.dcore.sim.searched.Founder.Cue.MEET_FIRST;
import static dev.dcore.sim.searched.RaftNode.Cue.HEARTBEAT;
import static dev.dcore.sim.searched.RaftNode.Cue.READ;
import static dev.dcore.sim.searched.RaftNode.Cue.RESIGN;
import static dev.dcore.sim.searched.RaftNode.Cue.TIMEOUT;
import static dev.dcore.sim.searched.RaftNode.Cue.TRANSFER;
import static dev.dcore.sim.searched.RaftNode.Cue.VOTE_ALONE;
import static dev.dcore.sim.searched.RaftNode.Cue.WRITE;

import dev.dcore.kernel.service.Carrier;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.searched.RaftSearch.Damage;
import dev.dcore.sim.searched.RaftSearch.Move;
import dev.dcore.sim.searched.StableNode.Cue.Considers;
import dev.dcore.sim.searched.StableNode.Cue.Pinged;
import dev.dcore.sim.searched.StableNode.Cue.Retries;
import dev.dcore.sim.searched.StableNode.Cue.Sees;
import dev.dcore.sim.service.ModelCheck;
import dev.dcore.sim.service.Trial;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The exhaustive searches of the kernel's own protocols, each with three nodes.
public enum KernelSearch implements Supplier<String> {
  /// Figure 8 of the Raft paper.
  OLD_TERM(calm(), RaftSearch.of(twoLogs(), cues(TIMEOUT), cues(), cues())),
  SLOW_DISKS(oneCrash(), led(cues(WRITE, HEARTBEAT), cues()).withSlowDisks()),
  SHRINKING_VOTERS(calm(), led(cues(VOTE_ALONE), cues(TIMEOUT))),
  RESIGNING_LEADER(calm().withLosses(1), led(cues(RESIGN), cues(TIMEOUT))),
  DEPOSED_LEADER(calm(), led(cues(), cues(TIMEOUT)).readingAt(1)),
  /// A follower asks for a read index, restarts, and reads again after a write.
  RESTARTED_READER(oneCrash(), led(cues(WRITE), cues(READ)).readingAt(2).withSlowDisks()),
  TWO_PROPOSERS(calm(), twoProposers(STREAM)),
  /// The last search that is short enough for `check`.
  CRASH_IN_BOOTSTRAP(
      oneCrash().withTimers(1), new FoundingSearch(3, List.of(cues(LOOK), cues(), cues()))),
  TWO_CANDIDATES(calm(), RaftSearch.of(List.of(), cues(TIMEOUT), cues(TIMEOUT), cues())),
  PRE_VOTES(calm(), RaftSearch.of(List.of(), cues(TIMEOUT), cues(TIMEOUT), cues()).withPreVote()),
  FAILOVER(calm().withLosses(1), led(cues(WRITE), cues(TIMEOUT, WRITE))),
  LOST_ENTRY(oneCrash(), led(cues(WRITE), cues()).losing(Damage.LAST_ENTRY)),
  LOST_BALLOT(oneCrash().withDepth(24), led(cues(), cues(TIMEOUT)).losing(Damage.BALLOT)),
  LOST_ENTRY_IN_FAILOVER(
      oneCrash().withDepth(18), led(cues(WRITE), cues(TIMEOUT)).losing(Damage.LAST_ENTRY)),
  CRASH_IN_FAILOVER(oneCrash(), led(cues(WRITE), cues(TIMEOUT)).withSlowDisks()),
  CRASH_IN_CHANGE(oneCrash(), led(cues(RESIGN), cues(TIMEOUT)).withSlowDisks()),
  TRANSFERRED_LEADERSHIP(calm(), led(cues(WRITE, TRANSFER), cues(TIMEOUT))),
  REORDERED_VOTES(calm(), twoProposers(DATAGRAM)),
  RESTARTED_VOTER(oneCrash().withDepth(16), twoProposers(STREAM, new Retries())),
  THREE_PROPOSERS(calm().withDepth(20), threeProposers()),
  FORCED_TO_LEAVE(calm(), forcedToLeave()),
  TWO_FOUNDERS(calm().withTimers(2), twoFounders()),
  /// Three nodes bootstrap a store that needs only two voters.
  SPARE_NODE(
      oneCrash().withTimers(1), new FoundingSearch(2, List.of(cues(LOOK), cues(LOOK), cues())));

  @SuppressWarnings("ImmutableEnumChecker") // A record of numbers.
  private final Bounds bounds;

  @SuppressWarnings("ImmutableEnumChecker") // Records of immutable lists.
  private final Consumer<Trial> search;

  KernelSearch(Bounds bounds, Consumer<Trial> search) {
    this.bounds = bounds;
    this.search = search;
  }

  CheckResult run() {
    return ModelCheck.run(bounds, search);
  }

  /// Returns the verdict as a string, because the caller can use only types that it shares with a
  /// mutant's class loader.
  @Override
  public String get() {
    return run().toString();
  }

  /// No faults, and enough timers for every script.
  private static Bounds calm() {
    return Bounds.DEFAULT
        .withCrashes(0)
        .withLosses(0)
        .withDuplicates(0)
        .withPauses(0)
        .withTimers(9)
        .withTime(Bounds.Time.FREE);
  }

  private static Bounds oneCrash() {
    return calm().withCrashes(1);
  }

  /// n1 and n3 each hold an entry of their own term that no other node has, and n1 has stepped
  /// down.
  private static List<Move> twoLogs() {
    return List.of(
        Move.of(1, TIMEOUT, 1, 2, 3),
        Move.of(1, WRITE),
        Move.of(3, TIMEOUT, 2, 3).first(2),
        Move.of(1, HEARTBEAT, 1, 2));
  }

  /// Returns a search in which n1 starts as the leader. The arguments are the cues of n1 and n2.
  private static RaftSearch led(List<RaftNode.Cue> leader, List<RaftNode.Cue> follower) {
    return RaftSearch.of(List.of(Move.of(1, TIMEOUT, 1, 2, 3)), leader, follower, cues());
  }

  /// n1 and n3 each want to remove the other, and n2 would agree with either.
  private static StableSearch twoProposers(Carrier carrier, StableNode.Cue... later) {
    return new StableSearch(
        List.of(
            List.of(new Sees(3, DEAD), new Considers()),
            List.of(new Sees(3, DEAD), new Sees(1, DEAD)),
            Stream.concat(Stream.of(new Sees(1, DEAD), new Considers()), Stream.of(later))
                .toList()),
        carrier);
  }

  private static StableSearch threeProposers() {
    return new StableSearch(
        List.of(
            List.of(new Sees(3, DEAD), new Considers()),
            List.of(new Sees(3, DEAD), new Considers(), new Sees(1, DEAD)),
            List.of(new Sees(1, DEAD), new Considers())),
        STREAM);
  }

  /// n2 wrongly believes that the others have left, starts a new lineage, and may rejoin the old
  /// one.
  private static StableSearch forcedToLeave() {
    return new StableSearch(
        List.of(
            List.of(new Sees(3, DEAD), new Considers(), new Pinged(2)),
            List.of(
                new Sees(3, LEFT),
                new Sees(1, LEFT),
                new Considers(),
                new Sees(3, ALIVE),
                new Sees(1, DEAD)),
            List.of(new Sees(1, DEAD), new Considers())),
        STREAM);
  }

  private static FoundingSearch twoFounders() {
    return new FoundingSearch(2, List.of(cues(LOOK), cues(LOOK, MEET_FIRST), cues(MEET_FIRST)));
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // The list copies the array.
  private static <C> List<C> cues(C... cues) {
    return List.of(cues);
  }
}
