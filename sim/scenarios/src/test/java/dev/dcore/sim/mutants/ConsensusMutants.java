package dev.dcore.sim.mutants;

import java.util.List;

/// Classic bugs in Raft and the stores built on it, as one-line mutations of our code.
final class ConsensusMutants {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/";
  private static final String RAFT = KERNEL + "raft/";
  private static final String ELECTION = RAFT + "Election.java";
  private static final String CORE = RAFT + "Raft.java";
  private static final String REPLICA = RAFT + "RaftState.java";
  private static final String REPLICATION = RAFT + "Replication.java";
  private static final String FOLLOWER = RAFT + "Follower.java";
  private static final String READS = RAFT + "Reads.java";
  private static final String CONFIGURATION = RAFT + "Configuration.java";
  private static final String RECONFIGURATION = RAFT + "Reconfiguration.java";
  private static final String SNAPSHOT_SENDER = RAFT + "SnapshotSender.java";
  private static final String LOSS_RECOVERY = RAFT + "LogLossRecovery.java";
  private static final String GROUP_LOG = KERNEL + "replica/GroupLog.java";
  private static final String GROUP_DISK = KERNEL + "replica/GroupDisk.java";
  private static final String BALLOTS = KERNEL + "replica/BallotSlots.java";
  private static final String STATE = KERNEL + "store/ReplicatedState.java";
  private static final String SESSIONS = KERNEL + "store/Sessions.java";

  static final List<Mutant> ALL =
      List.of(
          new Mutant(
              "vote-is-answered-before-it-is-saved",
              GROUP_LOG,
              "} else if (dependency == Durability.BALLOT && durableBallot < lastBallot) {",
              "} else if (dependency == Durability.BALLOT && durableBallot > lastBallot) {",
              3),
          new Mutant(
              "second-vote-in-a-term",
              ELECTION,
              "granting &= votedFor.equals(NodeId.NONE) || votedFor.equals(from);",
              ";",
              11),
          new Mutant(
              "vote-of-an-earlier-term-counts",
              ELECTION,
              "} else if (message.granted() && message.term() == replica.term()) {",
              "} else if (message.granted() && message.term() <= replica.term()) {",
              112),
          new Mutant(
              "vote-for-a-longer-log-of-an-older-term",
              REPLICA,
              "|| (lastTerm == log.lastTerm() && lastIndex >= log.lastIndex());",
              "|| lastIndex >= log.lastIndex();",
              305),
          new Mutant(
              "vote-for-a-shorter-log",
              REPLICA,
              "|| (lastTerm == log.lastTerm() && lastIndex >= log.lastIndex());",
              "|| lastTerm == log.lastTerm();",
              1),
          new Mutant(
              "acknowledged-before-the-sync",
              GROUP_LOG,
              "if (dependency == Durability.LOG && (durableWrite < lastWrite || durableBallot <"
                  + " lastBallot)) {",
              "if (dependency == Durability.LOG && durableBallot < lastBallot) {",
              4),
          new Mutant(
              "leader-counts-itself-before-the-sync",
              REPLICATION,
              "return peer != null ? peer.quorumMatch() : id.equals(replica.self) ? replica.durable() :"
                  + " 0;",
              "return peer != null ? peer.quorumMatch() : replica.log.lastIndex();",
              8),
          new Mutant(
              "entry-of-an-old-term-is-committed-by-counting",
              REPLICATION,
              "if (quorumIndex > before && replica.log.term(quorumIndex) == replica.term()) {",
              "if (quorumIndex > before) {",
              114),
          new Mutant(
              "commit-goes-past-the-entries-that-were-sent",
              FOLLOWER,
              "replica.commitTo(Math.min(message.commit(), match));",
              "replica.commitTo(Math.min(message.commit(), replica.log.lastIndex()));",
              20),
          new Mutant(
              "heartbeat-commits-what-a-follower-was-not-seen-to-have",
              REPLICATION,
              "long commit = Math.min(replica.commit(), peer.match());",
              "long commit = replica.commit();",
              8),
          new Mutant(
              "conflict-is-truncated-too-near",
              FOLLOWER,
              "if (matches(index, entry.term())) {",
              "if (replica.log.has(index)) {",
              5),
          new Mutant(
              "conflict-is-truncated-too-far",
              FOLLOWER,
              "if (matches(index, entry.term())) {",
              "if (index <= replica.commit()) {",
              5),
          new Mutant(
              "term-of-the-entry-before-is-not-compared",
              FOLLOWER,
              "if (!matches(previous, message.previousTerm())) {",
              "if (previous > replica.log.lastIndex()) {",
              8),
          new Mutant(
              "read-index-without-a-round-of-heartbeats",
              READS,
              "unconfirmed.add(new PendingRead(follower, ticket, replica.commit(), replication.round() + 1));",
              "release(new PendingRead(follower, ticket, replica.commit(), 0));",
              1),
          new Mutant(
              "read-is-confirmed-by-an-earlier-round",
              READS,
              "unconfirmed.add(new PendingRead(follower, ticket, replica.commit(), replication.round() + 1));",
              "unconfirmed.add(new PendingRead(follower, ticket, replica.commit(), replication.round()));",
              1),
          new Mutant(
              "new-leader-reads-before-it-has-committed",
              READS,
              "return replica.log.term(replica.commit()) == replica.term();",
              "return true;",
              72),
          new Mutant(
              "joint-majority-is-one-of-all",
              CONFIGURATION,
              "return majority(voters, predicate) && (!joint() || majority(incoming, predicate));",
              "return majority(all(), predicate);",
              10),
          new Mutant(
              "voters-change-without-a-joint-step",
              RECONFIGURATION,
              "append(\"joint\", new Configuration(current.voters(), change.target().voters()));",
              "append(\"final\", change.target());",
              10),
          new Mutant(
              "state-brings-voters-that-came-after-it",
              SNAPSHOT_SENDER,
              "pinned = new Boundary(index, replica.log.term(index),"
                  + " replica.log.configuration(index));",
              "pinned = new Boundary(index, replica.log.term(index), replica.log.configuration());",
              143),
          new Mutant(
              "entries-are-dropped-from-memory-before-they-were-carried-out",
              CORE,
              "log.appliedTo(through);",
              "log.appliedTo(log.lastIndex());",
              14),
          new Mutant(
              "restored-state-has-no-sessions", STATE, "sessions.load(store.latest());", ";", 2),
          new Mutant(
              "command-that-is-sent-again-is-carried-out-again",
              SESSIONS,
              "if (inWindow && session.has(slot(sequence))) {",
              "if (inWindow && sequence < session.firstIncomplete) {",
              4),
          new Mutant(
              "voter-with-a-lost-end-votes-as-before",
              LOSS_RECOVERY,
              "recovered = !cut;",
              "recovered = true;",
              1),
          new Mutant(
              "log-that-is-lost-is-taken-for-a-new-one",
              GROUP_DISK,
              "logSuspect |= found.anew() || log.doubtful();",
              "logSuspect |= log.doubtful();",
              13),
          new Mutant(
              "ballot-that-is-lost-is-taken-for-a-new-one",
              BALLOTS,
              "saved = new Contents(Ballot.LOST, true, null, null, List.of(), null);",
              "saved = new Contents(Ballot.NONE, null);",
              112));

  /// Mutants that survive 100 plain seeds on three nodes. [RareZooTest] searches for them.
  static final List<Mutant> RARE =
      List.of(
          new Mutant(
              "new-voters-commit-alone",
              CONFIGURATION,
              "return joint() ? Math.min(value, quorumValue(incoming, valueOf)) : value;",
              "return joint() ? quorumValue(incoming, valueOf) : value;",
              30),
          new Mutant(
              "change-of-voters-ends-before-it-is-committed",
              RECONFIGURATION,
              "if (replica.log.configurationIndex() > replication.majorityIndex()) {",
              "if (replica.log.configurationIndex() > replication.majorityIndex()"
                  + " && !replica.log.configuration().joint()) {",
              114),
          new Mutant(
              "voters-outlive-their-truncated-entry",
              RAFT + "RaftLog.java",
              "configurations.subList(1, configurations.size()).removeIf(change -> change.index() >="
                  + " index);",
              ";",
              143),
          new Mutant(
              "state-replaces-a-log-that-goes-beyond-it",
              FOLLOWER,
              "if (matches(index, message.indexTerm())) {\nif (matches(boundary.index(), boundary.term())) {",
              "if (index <= replica.commit()) {\nif (boundary.index() <= replica.commit()) {",
              127));

  private ConsensusMutants() {}
}
