package dev.dcore.sim.threads;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Hooks at the border of a run: output, and what cannot be deterministic. See [Patch].
// Only generated code calls hooks, with the arguments before those that they need.
@SuppressWarnings({"UnusedVariable", "DoNotCallSuggester"})
final class OutsideHooks {
  private OutsideHooks() {}

  @Patch("java/lang/ProcessBuilder.start([Ljava/lang/ProcessBuilder$Redirect;)")
  static void process(Carrier carrier) {
    refuse(carrier, "starts a real process, which cannot be simulated");
  }

  @Patch({
    "sun/nio/ch/UnixDomainSockets.socket()",
    "sun/nio/ch/SelectorProviderImpl.openPipe()",
    "java/nio/channels/spi/AsynchronousChannelProvider.provider()"
  })
  static void channel(Carrier carrier) {
    refuse(
        carrier,
        "opens a pipe, a Unix domain socket or an asynchronous channel, which cannot be simulated:"
            + " use a Socket or a SocketChannel");
  }

  /// The initializer of a shared class may do it: if that failed, no later test could use the
  /// class.
  private static void refuse(Carrier carrier, String what) {
    if (SharedState.isSimulated(carrier)) {
      throw carrier.refuse(what);
    }
  }

  // ---------------------------------------------------------------------------------------- output

  @Patch("java/io/PrintStream.write(Ljava/lang/String;)")
  static @Nullable Object print(Carrier carrier, PrintStream stream, String text) {
    if ((!stream.equals(System.out) && !stream.equals(System.err)) || !carrier.hasHome()) {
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
