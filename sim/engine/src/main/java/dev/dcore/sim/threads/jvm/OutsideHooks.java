package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.patching.TestedJdks;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Hooks into the JDK methods through which a simulated program reaches the outside world. They
/// capture console output. They also refuse subprocesses and asynchronous channels, which cannot be
/// made deterministic.
///
/// A hook returns null to let the JDK method run, or `DONE` to skip it; see [Patch]. The `Carrier`
/// is the real thread that runs the simulation, and its *home* is the caller's simulated process.
// These warnings are suppressed because only generated code calls hooks, and because a hook must
// declare even the unused parameters that precede a used one.
@SuppressWarnings({"UnusedVariable", "DoNotCallSuggester"})
final class OutsideHooks {
  private OutsideHooks() {}

  /// Runs at the entrances of a [dev.dcore.sim.threads.patching.Facility] that this JDK cannot
  /// simulate.
  static void refuseFacility(Carrier carrier, String facility, String member) {
    if (SharedState.isSimulated(carrier)) {
      throw carrier.refuse(
          "uses " + facility + ", which cannot be simulated " + TestedJdks.mismatch(member));
    }
  }

  /// Refuses to start a subprocess. The static initializer of a class that outlives the run is
  /// exempt, because a failure would make the class unusable in all later tests.
  @Patch(
      value =
          "java/lang/ProcessImpl.start([Ljava/lang/String;Ljava/util/Map;Ljava/lang/String;"
              + "[Ljava/lang/ProcessBuilder$Redirect;Z)",
      callsIn = "java/lang/ProcessBuilder")
  static @Nullable Process process(Carrier carrier, String[] command) throws IOException {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    String advice = "which cannot be simulated: start a Java program on a machine";
    carrier.home().onOutsideCall("starts a real process (" + command[0] + ")", advice);
    throw new IOException("Exec failed, error: 2 (No such file or directory)");
  }

  @Patch("java/nio/channels/spi/AsynchronousChannelProvider.provider()")
  static void channel(Carrier carrier) {
    if (SharedState.isSimulated(carrier)) {
      throw carrier.refuse(
          "opens an asynchronous channel, which cannot be simulated: use a Socket or a SocketChannel");
    }
  }

  // ---------------------------------------------------------------------------------------- output

  @Patch("java/io/PrintStream.write(Ljava/lang/String;)")
  static @Nullable Object print(Carrier carrier, PrintStream stream, String text) {
    if ((!stream.equals(System.out) && !stream.equals(System.err))
        || !carrier.where().isInProcess()) {
      return null;
    }
    if (!carrier.isOver()) {
      carrier.home().print(text, !stream.equals(System.out));
    }
    return Patch.DONE;
  }

  @Patch("java/io/PrintStream.writeln(Ljava/lang/String;)")
  static @Nullable Object printLine(Carrier carrier, PrintStream stream, String text) {
    return print(carrier, stream, text + "\n");
  }

  @Patch("java/io/PrintStream.newLine()")
  static @Nullable Object newLine(Carrier carrier, PrintStream stream) {
    return print(carrier, stream, "\n");
  }

  @Patch("java/io/PrintStream.write([C)")
  static @Nullable Object printChars(Carrier carrier, PrintStream stream, char[] text) {
    return print(carrier, stream, new String(text));
  }

  @Patch("java/io/PrintStream.writeln([C)")
  static @Nullable Object printCharsLine(Carrier carrier, PrintStream stream, char[] text) {
    return printLine(carrier, stream, new String(text));
  }

  @Patch("java/io/PrintStream.write([BII)")
  static @Nullable Object write(
      Carrier carrier, PrintStream stream, byte[] bytes, int offset, int length) {
    return print(carrier, stream, new String(bytes, offset, length, StandardCharsets.UTF_8));
  }

  @Patch("java/io/PrintStream.write(I)")
  static @Nullable Object writeByte(Carrier carrier, PrintStream stream, int value) {
    return write(carrier, stream, new byte[] {(byte) value}, 0, 1);
  }
}
