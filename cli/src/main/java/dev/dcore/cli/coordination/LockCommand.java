package dev.dcore.cli.coordination;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore lock`: runs a child command while holding a distributed lock or a semaphore permit.
@Command(
    name = "lock",
    description = {
      "Runs a command while holding a distributed lock.",
      "Example: `dcore lock backup -- tar czf backup.tgz data`. The command's own dcore "
          + "commands write only while the lock is held. For other systems, it gets a "
          + "fencing token in DCORE_FENCING_TOKEN. dcore exits with the command's exit code. "
          + "If the cluster becomes unreachable, the command is stopped before the next holder "
          + "can start."
    })
public final class LockCommand extends HoldingCommand {
  @Option(
      names = "--permits",
      paramLabel = "N",
      description =
          "Acts as a semaphore that lets N commands run concurrently. All callers must use "
              + "the same N. A semaphore is independent of the lock with the same name.")
  private @Nullable Integer permits;

  @Option(names = "--read", description = "Takes a read lock, shared with other --read holders.")
  private boolean read;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (read && permits != null) {
      throw CommandFailed.usage("--permits and --read cannot be combined");
    }
    return super.call();
  }

  @Override
  Lock lockFor(LinearizableStore store, String name) {
    Integer number = permits;
    if (number != null) {
      return store.semaphore(name, number);
    }
    return read ? store.readLock(name) : store.lock(name);
  }

  /// Returns the semaphore's contenders if the user selected the lock, and vice versa. A lock and a
  /// semaphore can have the same name, and `--show` lists both.
  @Override
  OtherContenders otherContenders(LinearizableStore store, String name)
      throws KvStoreFailed, InterruptedException {
    // The permit count of 1 is arbitrary: it does not affect which contenders are listed.
    return permits == null
        ? new OtherContenders("with --permits", store.semaphore(name, 1).contenders())
        : new OtherContenders("without --permits", store.lock(name).contenders());
  }

  /// Returns null, which tells the base class that a child command is required.
  @Override
  @Nullable String acquiredMessage(String name, long token) {
    return null;
  }
}
