package dev.dcore.cli.coordination;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore lock`.
@Command(
    name = "lock",
    description = {
      "Runs a command while it holds a lock.",
      "As in `dcore lock backup -- tar czf backup.tgz data`. The command's exit code is passed on, "
          + "and it finds its fencing token in DCORE_FENCING_TOKEN. When the cluster is out of "
          + "reach the command is stopped before another one may start."
    })
public final class LockCommand extends HoldingCommand {
  @Option(
      names = "--permits",
      paramLabel = "N",
      description =
          "Lets N commands run at a time, the same number for all. Such a name is apart from the "
              + "same name without it.")
  private @Nullable Integer permits;

  @Option(names = "--read", description = "Shares the lock with others that have --read.")
  private boolean read;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (read && permits != null) {
      throw CommandFailed.usage("--permits and --read exclude each other");
    }
    return super.call();
  }

  @Override
  Lock of(LinearizableStore store, String name) {
    Integer number = permits;
    if (number != null) {
      return store.semaphore(name, number);
    }
    return read ? store.readLock(name) : store.lock(name);
  }

  @Override
  Namesake namesake(LinearizableStore store, String name)
      throws KvStoreFailed, InterruptedException {
    // A semaphore lists its contenders whatever their number of permits.
    return permits == null
        ? new Namesake("with --permits", store.semaphore(name, 1).contenders())
        : new Namesake("without --permits", store.lock(name).contenders());
  }

  @Override
  @Nullable String without(String name, long token) {
    return null;
  }
}
