package dev.dcore.testbed.process;

/// Work that is done when this is closed, or when the JVM ends before that, as after Ctrl-C.
public final class OnExit implements AutoCloseable {
  private final Runnable work;
  private final Thread hook;

  public OnExit(Runnable work) {
    this.work = work;
    this.hook = new Thread(work, "on-exit");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  @Override
  public void close() {
    try {
      if (Runtime.getRuntime().removeShutdownHook(hook)) {
        work.run();
      }
    } catch (IllegalStateException _) {
      // The JVM is ending, and does it.
    }
  }
}
