package dev.dcore.cli.coordination;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.base.ShownText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `dcore elect`.
@Command(
    name = "elect",
    description = {
      "Waits until it leads, then holds on.",
      "Leads until Ctrl-C, or while a command runs, as in `dcore elect mailer -- ./mailer`. "
          + "Exits 1 when it has lost the leadership."
    })
public final class ElectCommand extends HoldingCommand {
  @Override
  Lock of(LinearizableStore store, String name) {
    return store.election(name).lock();
  }

  @Override
  @Nullable String without(String name, long token) {
    return "leads " + ShownText.of(name) + " with token " + token + "; Ctrl-C ends it";
  }
}
