package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.patching.Exemption;
import dev.dcore.sim.threads.patching.Patch;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Gives each simulated process its own `System.in`, `out` and `err`.
/// [dev.dcore.sim.threads.patching.Redirects] replaces reads of these fields with calls to this
/// class. Output that reaches the real streams is captured by [OutsideHooks].
///
/// A method marked `@Patch` runs at the start of the named JDK method. It returns null to let the
/// JDK method proceed, or `Patch.DONE` to skip it. The *carrier* is the real thread that runs the
/// caller.
public final class StandardStreams {
  private static final String IN = "System.in";
  private static final String OUT = "System.out";
  private static final String ERR = "System.err";

  private StandardStreams() {}

  /// Returns whether the calling thread is inside a logging library. If so, its output depends on
  /// the configured log levels.
  public static boolean isLogging() {
    return StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO)
        .walk(
            frames -> frames.anyMatch(frame -> Exemption.LOG_OUTPUT.covers(frame.getClassName())));
  }

  /// Returns the caller's `System.in`. For a simulated process it is empty by default, as for a
  /// daemon.
  static @Nullable InputStream standardInput(Thread carrier) {
    InputStream fallback = Jvm.current(carrier) != null ? InputStream.nullInputStream() : System.in;
    return (InputStream) get(carrier, IN, fallback);
  }

  static @Nullable PrintStream standardOutput(Thread carrier) {
    return (PrintStream) get(carrier, OUT, System.out);
  }

  static @Nullable PrintStream standardError(Thread carrier) {
    return (PrintStream) get(carrier, ERR, System.err);
  }

  @Patch("java/lang/System.setIn(Ljava/io/InputStream;)")
  static @Nullable Object setIn(Carrier carrier, @Nullable InputStream stream) {
    return set(carrier, IN, stream);
  }

  @Patch("java/lang/System.setOut(Ljava/io/PrintStream;)")
  static @Nullable Object setOut(Carrier carrier, @Nullable PrintStream stream) {
    return set(carrier, OUT, stream);
  }

  @Patch("java/lang/System.setErr(Ljava/io/PrintStream;)")
  static @Nullable Object setErr(Carrier carrier, @Nullable PrintStream stream) {
    return set(carrier, ERR, stream);
  }

  @Patch("java/lang/System.console()")
  static @Nullable Object noConsole(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? Patch.DONE : null;
  }

  @Patch("java/io/PrintStream.close()")
  static @Nullable Object keepOpen(Carrier carrier, PrintStream stream) {
    return isCaptured(carrier, stream) ? Patch.DONE : null;
  }

  @Patch("java/io/PrintStream.charset()")
  static @Nullable Charset outputCharset(Carrier carrier, PrintStream stream) {
    return isCaptured(carrier, stream) ? StandardCharsets.UTF_8 : null;
  }

  private static boolean isCaptured(Carrier carrier, PrintStream stream) {
    return (stream.equals(System.out) || stream.equals(System.err))
        && carrier.where().isInProcess();
  }

  private static @Nullable Object get(Thread carrier, String name, Object fallback) {
    Carrier run = Carrier.of(carrier);
    return run != null && SharedState.isSimulated(run)
        ? JvmHome.of(run.home()).statics().values.getOrDefault(name, fallback)
        : fallback;
  }

  private static @Nullable Object set(Carrier carrier, String name, @Nullable Object stream) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    JvmHome.of(carrier.home()).statics().values.put(name, stream);
    return Patch.DONE;
  }
}
