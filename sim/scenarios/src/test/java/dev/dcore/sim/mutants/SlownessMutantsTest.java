package dev.dcore.sim.mutants;

import java.util.List;

/// Bugs of release 0.7 that only slow disks reveal.
class SlownessMutantsTest extends ScenarioMutantsTest {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "backlog-ignores-what-the-disk-lacks",
              KERNEL + "raft/RaftState.java",
              "return Math.max(unsyncedBytes, log.waitingBytes());",
              "return log.waitingBytes();",
              4),
          new Mutant(
              "election-times-out-while-its-votes-are-saved",
              KERNEL + "raft/Election.java",
              """
              overdueTerm = replica.term();
              && (replica.isBallotDurable() || replica.votesAlone())
              return !replica.isBallotDurable()\
              """,
              "\n\nreturn false",
              2),
          new Mutant(
              "takes-no-session-from-an-earlier-attempt",
              KERNEL + "store/client/Client.java",
              "onLateReply(from, reply, effects);",
              "",
              5));

  SlownessMutantsTest() {
    super(MUTANTS, SlowFailoverRun.class);
  }
}
