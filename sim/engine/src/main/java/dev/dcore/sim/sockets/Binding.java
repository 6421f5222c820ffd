package dev.dcore.sim.sockets;

import dev.dcore.kernel.internal.base.Mix;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;

/// A socket's bound address, with Linux's rules for sharing a port; see socket(7).
record Binding(InetSocketAddress address, boolean reusesAddress, boolean reusesPort) {
  static Binding of(InetSocketAddress address, SocketOptions options) {
    return new Binding(address, options.isOn("SO_REUSEADDR"), options.isOn("SO_REUSEPORT"));
  }

  /// Returns whether this binding prevents `other` from binding.
  ///
  /// @param listens whether this socket is a TCP listener. `SO_REUSEADDR` does not allow sharing a
  ///   listener's port
  boolean conflictsWith(Binding other, boolean listens) {
    return address.getPort() == other.address.getPort()
        && (isWildcard() || other.isWildcard() || address.equals(other.address))
        && !(reusesPort && other.reusesPort)
        && !(reusesAddress && other.reusesAddress && !listens);
  }

  private boolean isWildcard() {
    return address.getAddress().isAnyLocalAddress();
  }

  /// Chooses which of the matching sockets receives a packet. An exact address takes precedence
  /// over the wildcard. If several sockets remain and use `SO_REUSEPORT`, a hash of the sender's
  /// port picks one. Otherwise the most recently bound socket wins.
  ///
  /// @param sockets the matching sockets, in the order in which they were bound. There must be at
  ///   least one
  static <T> T receiver(List<T> sockets, Function<T, Binding> binding, InetSocketAddress sender) {
    if (sockets.size() == 1) {
      return sockets.getFirst();
    }
    List<T> exact = sockets.stream().filter(each -> !binding.apply(each).isWildcard()).toList();
    List<T> best = exact.isEmpty() ? sockets : exact;
    return binding.apply(best.getLast()).reusesPort
        ? best.get(Math.floorMod(Mix.finish(sender.getPort()), best.size()))
        : best.getLast();
  }
}
