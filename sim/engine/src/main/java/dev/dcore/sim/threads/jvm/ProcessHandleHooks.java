package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.patching.Patch;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Hooks that hide all other processes from a simulated process, as a container does. Otherwise a
/// stale pid file could name a real process, and the program might kill that process. See [Patch].
// These warnings are suppressed because a hook must declare leading parameters that it does not
// use, and returns null to let the original JDK method run.
@SuppressWarnings({"UnusedVariable", "NullableOptional"})
final class ProcessHandleHooks {
  private static final String HANDLE = "java/lang/ProcessHandleImpl";
  private static final String INFO = HANDLE + "$Info";

  private ProcessHandleHooks() {}

  @Patch(HANDLE + ".get(J)")
  static @Nullable Optional<ProcessHandle> processWithId(Carrier carrier, long pid) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm == null) {
      return null;
    }
    return pid == jvm.command.pid() ? Optional.of(ProcessHandle.current()) : Optional.empty();
  }

  @Patch(HANDLE + ".parent()")
  static @Nullable Optional<ProcessHandle> parentProcess(Carrier carrier) {
    return Jvm.current(carrier) == null ? null : Optional.empty();
  }

  @Patch({HANDLE + ".children()", HANDLE + ".descendants()"})
  static @Nullable Stream<ProcessHandle> childProcesses(Carrier carrier) {
    return Jvm.current(carrier) == null ? null : Stream.empty();
  }

  /// Lists only the current process. The JDK implements `allProcesses` by asking for the children
  /// of pid 0.
  @Patch(HANDLE + ".children(J)")
  static @Nullable Stream<ProcessHandle> allProcesses(Carrier carrier) {
    return Jvm.current(carrier) == null ? null : Stream.of(ProcessHandle.current());
  }

  @Patch(HANDLE + ".toString()")
  static @Nullable String processText(Carrier carrier) {
    Jvm jvm = Jvm.current(carrier);
    return jvm == null ? null : Long.toString(jvm.command.pid());
  }

  @Patch(INFO + ".startInstant()")
  static @Nullable Optional<Instant> processStart(Carrier carrier) {
    Long millis = JvmHooks.startTime(carrier);
    return millis == null ? null : Optional.of(Instant.ofEpochMilli(millis));
  }

  @Patch(INFO + ".totalCpuDuration()")
  static @Nullable Optional<Duration> processCpuTime(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? Optional.of(Duration.ZERO) : null;
  }

  @Patch(INFO + ".command()")
  static @Nullable Optional<String> processCommand(Carrier carrier) {
    return fromCommandLine(carrier, _ -> launcher());
  }

  @Patch(INFO + ".commandLine()")
  static @Nullable Optional<String> processCommandLine(Carrier carrier) {
    return fromCommandLine(carrier, words -> launcher() + " " + words);
  }

  @Patch(INFO + ".arguments()")
  static @Nullable Optional<String[]> processArguments(Carrier carrier) {
    return fromCommandLine(carrier, words -> words.split(" ", -1));
  }

  @Patch({INFO + ".user()", INFO + ".toString()"})
  static void readsRealInfo(Carrier carrier) {
    HostHooks.warn(carrier, "the command or the user");
  }

  /// Derives a value from the simulated process's command line. Outside a simulated process it
  /// returns null, so that the JDK supplies the real value.
  ///
  /// @param part a function that computes the value from a string with the main class and its
  ///   arguments
  private static <T> @Nullable Optional<T> fromCommandLine(
      Carrier carrier, Function<String, T> part) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm == null) {
      readsRealInfo(carrier);
      return null;
    }
    return Optional.ofNullable(jvm.command.properties().get("sun.java.command")).map(part);
  }

  private static String launcher() {
    return String.join(File.separator, System.getProperty("java.home"), "bin", "java");
  }
}
