package dev.dcore.cli.sim.lessons;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.source.ProtocolFile;
import java.util.regex.Pattern;

/// A bug that can be injected into one of the `sim new` protocols.
enum Mistake {
  IGNORES_NO(
      "two-phase-commit",
      "if (!yes) decide(transaction, ABORTED);\n    else ",
      "",
      "commits only what it has prepared"),
  DECIDES_BEFORE_SAVE(
      "two-phase-commit",
      "() -> sendToAll(decision));",
      "() -> {}); sendToAll(decision);",
      "no node aborts a transaction that another commits"),
  IGNORES_ACCEPTED(
      "paxos",
      "if (highest.ballot().isBelow(accepted.ballot())) highest = accepted;",
      "",
      "at most one value is chosen"),
  REPLIES_BEFORE_SAVE(
      "paxos",
      "() -> channel.send(proposer, new Accepted(proposal)));",
      "() -> {}); channel.send(proposer, new Accepted(proposal));",
      "at most one value is chosen"),
  DISJOINT_QUORUMS(
      "multi-paxos", "nodes - phase2Quorum + 1", "nodes - phase2Quorum", "the same commands"),
  MINORITY_QUORUM("abd", "nodes / 2 + 1", "nodes / 2", "lineariz"),
  NO_WRITE_BACK(
      "abd",
      "    operation.storing = true;",
      "else { finish(id); return; } operation.storing = true;",
      "lineariz"),
  HEAD_ANSWERS(
      "chain",
      "sent.add(update);",
      "sent.add(update); send(update.id().server(), new Reply(update.id(), value));",
      "lineariz"),
  DELIVERS_AT_ONCE(
      "broadcast",
      "if (post.after().stream().allMatch(this::isDelivered)) return post;",
      "return post;",
      "after the post that it answers"),
  SUSPECTS_FOREVER(
      "phi-accrual",
      "suspected.remove(sender)",
      "suspected.contains(sender)",
      "has missed a heartbeat");

  final String protocol;

  /// A substring of the violation that the model checker should report.
  final String violates;

  private final String right;
  private final String wrong;

  Mistake(String protocol, String right, String wrong, String violates) {
    this.protocol = protocol;
    this.right = right;
    this.wrong = wrong;
    this.violates = violates;
  }

  ProtocolFile planted() throws CommandFailed {
    Starter starter = Starter.named(protocol);
    assertEquals(2, starter.source().split(Pattern.quote(right), -1).length, right);
    return Searches.load(starter.type(), starter.source().replace(right, wrong));
  }
}
