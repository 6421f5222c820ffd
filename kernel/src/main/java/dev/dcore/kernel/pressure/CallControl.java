package dev.dcore.kernel.pressure;

import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.service.Question;

/// Changes how the node treats a command. Only that command is answered.
public sealed interface CallControl extends Question<Void> {
  /// Runs a command ahead of users' calls, whose backlog never sheds it.
  record Prioritize(Command command) implements CallControl {}

  /// Drops the call with this ticket unless it has been sent, because its caller has left.
  record Withdraw(long ticket) implements CallControl {}
}
