package dev.dcore.node.internal.security;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The name and the addresses under which other machines may know this one.
public final class ThisMachine {
  /// The file with the host name on Linux. It is preferred to the JDK's lookup, which also resolves
  /// the name and so is slow or fails for a host that is not in DNS.
  private static final Path LINUX_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

  private ThisMachine() {}

  /// Returns the host name, or empty if it is unavailable.
  public static Optional<String> name() {
    try {
      if (Files.isReadable(LINUX_HOST_NAME)) {
        return Optional.of(Files.readString(LINUX_HOST_NAME).strip());
      }
      // Skip the external command in a simulation, which cannot start processes.
      Optional<String> reported =
          Platform.current().process().flatMap(_ -> nameByProgram(OperatingSystem.current()));
      return reported.isPresent()
          ? reported
          : Optional.of(InetAddress.getLocalHost().getHostName());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns the host name from `uname` on macOS, and empty on other systems. On macOS, the JDK's
  /// lookup takes five seconds if the name is known only to multicast DNS.
  static Optional<String> nameByProgram(OperatingSystem system) {
    if (system != OperatingSystem.MACOS) {
      return Optional.empty();
    }
    try (BufferedReader output = new ProcessBuilder("uname", "-n").start().inputReader()) {
      return Optional.ofNullable(output.readLine());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns all addresses except loopback and link-local ones, in interface order.
  public static List<InetAddress> addresses() {
    try {
      return NetworkInterface.networkInterfaces()
          .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
          .toList();
    } catch (SocketException _) {
      return List.of(); // The machine has no interface.
    }
  }
}
