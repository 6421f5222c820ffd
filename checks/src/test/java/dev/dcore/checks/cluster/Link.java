package dev.dcore.checks.cluster;

import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.List;

/// A veth(4) pair between two namespaces, with an address at each end.
public final class Link {
  /// The device name of each end, inside its namespace.
  public static final String DEVICE = "cable";

  public static final String LEFT_ADDRESS = "10.77.0.1";
  public static final String RIGHT_ADDRESS = "10.77.0.2";
  private static final String PREFIX_BITS = "/30";

  private Link() {}

  /// Creates the link. It is deleted together with the namespaces.
  public static void between(Namespace left, Namespace right) throws TestbedFailed {
    // Create it inside a namespace, so that no device name appears on the host.
    left.ip("link", "add", DEVICE, "type", "veth", "peer", "name", DEVICE, "netns", right.name());
    for (Namespace end : List.of(left, right)) {
      String address = end == left ? LEFT_ADDRESS : RIGHT_ADDRESS;
      end.ip("address", "add", address + PREFIX_BITS, "dev", DEVICE);
      end.ip("link", "set", DEVICE, "up");
    }
  }
}
