package dev.dcore.sim.campaign.seeds;

/// Ensures that a command which runs many seeds prints exactly one report. Normally this is the
/// full report. On SIGTERM or Ctrl-C, a shutdown hook prints a summary of the finished runs
/// instead, and the signal determines the exit code.
public final class FinalReport implements AutoCloseable {
  public static final String INTERRUPTED =
      "\nA signal stopped the campaign. Runs in progress are not counted.\n";

  /// A hook that is never registered. Trying to remove it reveals whether the JVM is shutting down,
  /// because removal then throws.
  private static final Thread NO_HOOK = Thread.ofPlatform().unstarted(() -> {});

  public interface Printer<E extends Exception> {
    void print() throws E;
  }

  private final Thread hook;
  private Runnable summary;
  private boolean printed;

  /// Registers the shutdown hook.
  ///
  /// @param summary prints the partial results on a signal. It must not wait for runs in progress.
  public FinalReport(Runnable summary) {
    this.summary = summary;
    hook = Thread.ofPlatform().name("dcore-summary").unstarted(this::onSignal);
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /// Returns whether the JVM is shutting down. Callers then ignore further results: shutdown
  /// deletes the simulated program's class files, which can make a run fail spuriously.
  public static boolean isInterrupted() {
    return !remove(NO_HOOK);
  }

  /// Replaces what a signal prints, once the results are complete and only optional work remains.
  public synchronized void onComplete(Runnable report) {
    if (!isInterrupted()) {
      summary = report;
    }
  }

  private synchronized void onSignal() {
    if (!printed) {
      summary.run();
    }
    System.out.flush();
  }

  public synchronized <E extends Exception> void print(Printer<E> report) throws E {
    if (!isInterrupted()) {
      printed = true;
      report.print();
    }
  }

  @Override
  public void close() {
    boolean _ = remove(hook);
  }

  /// Removes a shutdown hook. Returns false if the JVM is already shutting down.
  private static boolean remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
      return true;
    } catch (IllegalStateException _) {
      return false;
    }
  }
}
