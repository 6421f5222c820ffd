package dev.dcore.cli.command;

import java.io.Console;
import java.util.Optional;

/// Detects whether stdin, stdout or stderr is connected to a terminal. For example,
/// `Terminal.OUTPUT.isOne()` is true if stdout is a terminal.
public enum Terminal {
  INPUT("0"),
  OUTPUT("1"),
  ERRORS("2");

  /// The launcher sets this system property to the numbers of the file descriptors that are
  /// terminals. It is needed because the JVM cannot check an individual stream: it only knows
  /// whether stdin and stdout are both terminals.
  private static final String PROPERTY = "dcore.terminals";

  private final String fileDescriptor;

  Terminal(String fileDescriptor) {
    this.fileDescriptor = fileDescriptor;
  }

  /// Returns whether this stream is connected to a terminal.
  public boolean isOne() {
    String terminalDescriptors = System.getProperty(PROPERTY);
    return terminalDescriptors == null
        ? Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false)
        : terminalDescriptors.contains(fileDescriptor);
  }
}
