package dev.dcore.cli.coordination;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.io.coordinators.Contender;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.InheritedGrants;
import dev.dcore.node.internal.base.process.GuardedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The base class of `dcore lock` and `dcore elect`. Holds a lock while a child command runs, or
/// until Ctrl-C.
abstract class HoldingCommand extends AskingCommand {
  /// The exit code that a shell reports for Ctrl-C.
  private static final int INTERRUPTED = 130;

  private static final Duration FOREVER = Duration.ofDays(10_000);

  /// How long the child process may take to exit after the lock is lost. This must be under two
  /// seconds, because the store can grant the lock again two seconds after the loss is detected.
  private static final Duration GRACE_AFTER_LOSS = Duration.ofMillis(1_500);

  /// How long the child process may take to exit after Ctrl-C. The lock is held meanwhile, so the
  /// child can clean up safely.
  private static final Duration GRACE_ON_INTERRUPT = Duration.ofSeconds(20);

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Name of the lock or election, 1 to 200 characters.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "The command to run and its arguments, after --.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = {"--timeout", "--wait"},
      paramLabel = "TIME",
      converter = TimeoutConverter.class,
      description = "Maximum time to wait, such as 30s; 0 does not wait (default: no limit).")
  private @Nullable Duration wait;

  @Option(names = "--show", description = "Prints the current holder and the waiters, then exits.")
  private boolean show;

  // The child process, once started. Guarded by `this`.
  private @Nullable GuardedProcess child;

  /// Set on Ctrl-C or when the lock is lost, so that no child starts afterwards. Guarded by `this`.
  private boolean stopping;

  /// Returns the lock to acquire.
  abstract Lock lockFor(LinearizableStore store, String name);

  /// The holders and waiters of another primitive with the same name. A lock and a semaphore can
  /// share a name, and `--show` lists both.
  ///
  /// @param selector tells the user how to select the other primitive, such as "with --permits"
  record OtherContenders(String selector, List<Contender> contenders) {}

  OtherContenders otherContenders(LinearizableStore store, String name)
      throws KvStoreFailed, InterruptedException {
    return new OtherContenders("", List.of());
  }

  /// Returns the message to print on acquiring the lock without a child command, or null if a
  /// command is required.
  abstract @Nullable String acquiredMessage(String name, long token);

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (!show && command.isEmpty() && acquiredMessage(name, 0) == null) {
      throw CommandFailed.usage("name a command to run, after --; --show prints the holder");
    }
    if (show && !command.isEmpty()) {
      throw CommandFailed.usage(
          "--show cannot be combined with a command: if it is the command's own option, put "
              + "-- before the command");
    }
    try (LinearizableStore store = CoordinationOptions.openForLocks(agents)) {
      Lock lock = lockFor(store, name);
      return show ? print(lock.contenders(), otherContenders(store, name)) : hold(store, lock);
    } catch (KvStoreFailed e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }

  private int hold(LinearizableStore store, Lock lock)
      throws CommandFailed, KvStoreFailed, InterruptedException {
    String storeId = agents.storeId();
    try (Interrupts _ = Interrupts.to(() -> interrupted(store));
        Grant grant = lock.acquire(wait == null ? FOREVER : wait)) {
      CountDownLatch lost = new CountDownLatch(1);
      grant.onLoss(
          () -> {
            if (store.isClosed()) {
              return; // The Ctrl-C handler has already stopped the command and closed the store.
            }
            lost.countDown();
            if (stop(GRACE_AFTER_LOSS) != null) {
              System.err.println("dcore: " + name + " was lost, so the command was stopped");
            }
          });
      if (command.isEmpty()) {
        String message = String.valueOf(acquiredMessage(name, grant.fencingToken()));
        JsonObject held =
            new JsonObject().with("name", name).with("fencingToken", grant.fencingToken());
        int _ = output.line(held, _ -> message);
        System.out.flush();
        lost.await();
      } else {
        int exitCode = await(start(grant, storeId));
        if (lost.getCount() > 0) {
          return exitCode;
        }
      }
      throw new CommandFailed(
          name + " was lost: the cluster did not answer in time, or its key was deleted");
    }
  }

  /// Starts the child, unless the lock has already been lost or released.
  private synchronized GuardedProcess start(Grant grant, String storeId) throws CommandFailed {
    if (stopping || !grant.held()) {
      throw new CommandFailed(name + " was lost before the command began");
    }
    ProcessBuilder builder = GuardedProcess.builder(command).inheritIO();
    builder.environment().put("DCORE_FENCING_TOKEN", Long.toString(grant.fencingToken()));
    String grants = InheritedGrants.with(InheritedGrants.ofThisProcess(), storeId, grant.fence());
    builder.environment().put(InheritedGrants.VARIABLE, grants);
    try {
      GuardedProcess started = GuardedProcess.start(builder);
      child = started;
      return started;
    } catch (IOException e) {
      throw new CommandFailed("the command cannot be run: " + e.getMessage(), e);
    }
  }

  /// Waits for the child process, and returns its exit code. If the child exits normally, its
  /// background processes may keep running.
  ///
  /// If a signal killed the child, this method stops its background processes. We cannot leave that
  /// to our Ctrl-C handler, because Ctrl-C can kill the child before the handler runs.
  private static int await(GuardedProcess started) throws InterruptedException {
    int exitCode = started.process().waitFor();
    if (GuardedProcess.isSignal(exitCode)) {
      return started.stop(GRACE_ON_INTERRUPT);
    }
    started.detach();
    return exitCode;
  }

  /// Stops the child process, or prevents it from starting.
  ///
  /// @return the child's exit code, or null if it never started
  private @Nullable Integer stop(Duration gracePeriod) {
    GuardedProcess started;
    synchronized (this) {
      stopping = true;
      started = child;
    }
    return started == null ? null : started.stop(gracePeriod);
  }

  /// Handles Ctrl-C: stops the child, closes the store, and returns the exit code. The child
  /// receives the same Ctrl-C directly.
  private int interrupted(LinearizableStore store) {
    Integer exitCode = stop(GRACE_ON_INTERRUPT);
    store.close();
    return exitCode == null ? INTERRUPTED : exitCode;
  }

  private int print(List<Contender> contenders, OtherContenders otherContenders) {
    JsonObject json = new JsonObject().with("name", name).with("contenders", json(contenders));
    if (otherContenders.contenders.isEmpty()) {
      return output.lines(json, _ -> contenders.isEmpty() ? "no holder\n" : table(contenders));
    }
    String others = "held " + otherContenders.selector + ":\n" + table(otherContenders.contenders);
    return output.lines(
        json.with("otherContenders", json(otherContenders.contenders)),
        _ -> contenders.isEmpty() ? others : table(contenders) + "\n" + others);
  }

  private static List<JsonObject> json(List<Contender> contenders) {
    return contenders.stream()
        .map(
            each ->
                new JsonObject()
                    .with("program", each.name())
                    .with("fencingToken", each.fencingToken()))
        .toList();
  }

  private static String table(List<Contender> contenders) {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("TOKEN", "PROGRAM")));
    for (Contender each : contenders) {
      rows.add(List.of(Long.toString(each.fencingToken()), ShownText.of(each.name())));
    }
    return Output.table(rows);
  }

  /// Parses a timeout that may be zero.
  static final class TimeoutConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return text.strip().matches("0(ms|s|m|h|d)?")
          ? Duration.ZERO
          : new SpanConverter().convert(text);
    }
  }
}
