package dev.dcore.cli.command;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;

/// Ctrl-C and SIGTERM as a regular end: something is done, which gives the exit code.
public final class Interrupts implements AutoCloseable {
  private static volatile boolean ending;

  private final AtomicBoolean over = new AtomicBoolean();

  private Interrupts() {}

  /// From now until closed.
  ///
  /// @param last what is done before the process ends, and the exit code; it has to end by itself
  public static Interrupts to(IntSupplier last) {
    Interrupts interrupts = new Interrupts();
    Runtime.getRuntime()
        .addShutdownHook(
            Thread.ofPlatform()
                .name("dcore-interrupted")
                .unstarted(
                    () -> {
                      if (interrupts.over.compareAndSet(false, true)) {
                        ending = true;
                        int exitCode = last.getAsInt();
                        System.out.flush();
                        Runtime.getRuntime().halt(exitCode);
                      }
                    }));
    return interrupts;
  }

  /// Whether a signal is ending this process. That closes what the command uses, so the command's
  /// failures from then on are not worth reporting.
  public static boolean isEnding() {
    return ending;
  }

  /// The command ends by itself, and its own exit code counts.
  @Override
  public void close() {
    over.set(true);
  }
}
