package dev.dcore.checks.cluster;

import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.Collection;
import java.util.regex.Pattern;

/// Manages nftables rules that drop incoming packets in a namespace.
final class Drops {
  private static final Pattern DROPPED = Pattern.compile("counter packets [1-9]");

  private Drops() {}

  /// @param rules one rule per line; each drop rule must have a `counter`
  static void begin(Namespace namespace, String rules) throws TestbedFailed {
    namespace.filter(
        """
        table inet drops {
          chain in {
            type filter hook input priority 0
            %s
          }
        }
        """
            .formatted(rules));
  }

  /// Removes the rules once they have dropped a packet. An agent that is starting or frozen sends
  /// nothing, and a fault that had no effect proves nothing.
  ///
  /// @param running processes that must not exit during the wait
  /// @throws TestbedFailed if no packet is dropped
  static void end(Namespace namespace, Collection<Child> running)
      throws TestbedFailed, InterruptedException {
    var _ =
        Child.await(
            "the loss of a packet",
            Agent.START_MAX,
            running,
            () -> DROPPED.matcher(namespace.filter("list table inet drops")).results().findAny());
    namespace.filter("delete table inet drops");
  }
}
