package dev.dcore.kernel.restore;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import java.util.function.Predicate;

/// Asks the running replicas to continue the store without its voters that have left. The answer is
/// [Refusal#NONE] once they accept writes.
public record TakeOver() implements Question<Refusal> {
  /// Tells the takeover how to find out whether a member has left or is written off. It has no
  /// answer.
  public record Attach(Predicate<NodeId> hasLeft) implements Question<Void> {}
}
