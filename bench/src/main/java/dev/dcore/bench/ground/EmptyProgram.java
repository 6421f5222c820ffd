package dev.dcore.bench.ground;

import java.io.IOException;

/// A program that does nothing, as the baseline for startup time and memory.
final class EmptyProgram {
  private EmptyProgram() {}

  /// Exits immediately. If given any argument, it first waits for standard input, so that its
  /// memory use can be measured.
  public static void main(String[] arguments) throws IOException {
    if (arguments.length > 0) {
      var _ = System.in.read();
    }
  }
}
