package dev.dcore.cli.command;

import picocli.CommandLine.Option;

/// The options that every command takes.
public class HelpOption {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  @SuppressWarnings("unused") // Picocli acts on the option itself.
  private boolean helpRequested;
}
