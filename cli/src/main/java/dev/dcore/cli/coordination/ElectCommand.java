package dev.dcore.cli.coordination;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.internal.base.ShownText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// Implements `dcore elect`. An election is based on a lock: whoever holds the lock is the leader.
@Command(
    name = "elect",
    description = {
      "Campaigns in a leader election and holds the leadership.",
      "Stays leader until Ctrl-C, or for as long as a command runs: `dcore elect mailer -- "
          + "./mailer`. Exits 1 if it loses the leadership."
    })
public final class ElectCommand extends HoldingCommand {
  @Override
  Lock lockFor(LinearizableStore store, String name) {
    return store.election(name).lock();
  }

  @Override
  @Nullable String acquiredMessage(String name, long token) {
    return "leads " + ShownText.of(name) + " with token " + token + "; press Ctrl-C to resign";
  }
}
