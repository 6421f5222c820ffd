package dev.dcore.cli;

import java.io.FileInputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.function.Consumer;

/// Handles SIGHUP, which has two meanings: a request to reload settings, or a notice that the
/// process's terminal has closed. Under `nohup` the signal stays ignored.
final class Hangups {
  /// The exit code that a shell reports for SIGHUP.
  private static final int EXIT_CODE = 129;

  /// How long to wait after the signal to see whether the terminal closes. A shell forwards the
  /// signal just before it exits, so the terminal may still be open when the signal arrives.
  private static final Duration TERMINAL_CLOSE_WAIT = Duration.ofSeconds(1);

  private final Runnable reload;
  private final boolean hadTerminal = hasTerminal();

  private Hangups(Runnable reload) {
    this.reload = reload;
  }

  /// Installs a SIGHUP handler that runs `reload`. If the terminal has closed, the handler then
  /// shuts the process down as SIGTERM does.
  static void handle(Runnable reload) {
    Consumer<Object> handler = new Hangups(reload)::onSignal;
    // This is the JDK's only API for signals. Reflection avoids the compiler's warning about it.
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      MethodType accept = MethodType.methodType(void.class, Object.class);
      Object proxy =
          MethodHandleProxies.asInterfaceInstance(
              handlerType,
              MethodHandles.publicLookup()
                  .findVirtual(Consumer.class, "accept", accept)
                  .bindTo(handler));
      signal
          .getMethod("handle", signal, handlerType)
          .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), proxy);
    } catch (ReflectiveOperationException _) {
      // This system has no such signal, or the JVM was told to leave signals alone.
    }
  }

  /// Handles one SIGHUP. The JVM calls this on a new thread, so it may sleep.
  private void onSignal(Object unused) {
    reload.run();
    try {
      if (hadTerminal && hasTerminal()) {
        Thread.sleep(TERMINAL_CLOSE_WAIT);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (hadTerminal && !hasTerminal()) {
      System.exit(EXIT_CODE);
    }
  }

  private static boolean hasTerminal() {
    try {
      new FileInputStream("/dev/tty").close();
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
