package dev.dcore.cli.command;

import picocli.CommandLine.Option;

/// The options that every command takes.
public class HelpOption {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  private boolean helpRequested;

  /// Returns whether the user asked for help.
  boolean asked() {
    return helpRequested;
  }
}
