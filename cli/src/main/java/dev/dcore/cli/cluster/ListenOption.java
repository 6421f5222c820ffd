package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.NodeBuilder;
import java.net.InetSocketAddress;

/// Parses command-line options of the form `[ADDRESS:]PORT`.
final class ListenOption {
  private ListenOption() {}

  /// Parses the value. A port without an address means loopback.
  ///
  /// @param option the option's name, for errors
  static InetSocketAddress address(String option, String value) throws CommandFailed {
    InetSocketAddress address;
    try {
      boolean portOnly = value.matches("[-+]?\\d+\\s*");
      address = NodeBuilder.listenAddress(portOnly ? "127.0.0.1:" + value : value);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(option + ": " + e.getMessage());
    }
    if (address.isUnresolved()) {
      throw CommandFailed.usage("the host of " + option + " " + value + " cannot be resolved");
    }
    return address;
  }
}
