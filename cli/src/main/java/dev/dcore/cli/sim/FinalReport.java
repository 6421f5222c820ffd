package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;

/// Ensures that a campaign prints exactly one report: its own, or a summary of the finished runs if
/// TERM or Ctrl-C ends the process first. The exit code then remains that of the signal.
final class FinalReport implements AutoCloseable {
  static final String INTERRUPTED =
      "\nA signal stopped the campaign. Runs in progress are not counted.\n";

  private static final Thread NO_HOOK = Thread.ofPlatform().unstarted(() -> {});

  interface Printer {
    void print() throws CommandFailed;
  }

  private final Thread hook;
  private boolean printed;

  /// @param summary must not wait for a run
  FinalReport(Runnable summary) {
    hook = Thread.ofPlatform().name("dcore-summary").unstarted(() -> onSignal(summary));
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /// Whether the JVM is shutting down. That deletes the program's classes, so a run that ends from
  /// then on may fail through no fault of its own.
  static boolean isInterrupted() {
    return !remove(NO_HOOK);
  }

  private synchronized void onSignal(Runnable summary) {
    if (!printed) {
      summary.run();
    }
    System.out.flush();
  }

  synchronized void print(Printer report) throws CommandFailed {
    if (!isInterrupted()) {
      printed = true;
      report.print();
    }
  }

  @Override
  public void close() {
    boolean _ = remove(hook);
  }

  /// @return false if the hooks have started
  private static boolean remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
      return true;
    } catch (IllegalStateException _) {
      return false;
    }
  }
}
