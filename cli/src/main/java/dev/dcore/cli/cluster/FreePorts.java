package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Finds loopback ports that are free for both TCP and UDP.
///
/// They are below the ephemeral range, which starts at 32768, so that no outgoing connection takes
/// a port while its node restarts.
public final class FreePorts {
  static final String HOST = "127.0.0.1";
  private static final int FIRST = 20_000;
  private static final int LAST = 31_999;

  private FreePorts() {}

  /// Returns `count` free ports.
  ///
  /// @param taken ports to skip because they are already assigned
  public static List<Integer> find(int count, Set<Integer> taken) throws CommandFailed {
    // Do not reserve ports on Windows. A reservation leaves the port in TIME_WAIT, and the JDK
    // binds ports exclusively there, so the agent itself might then be unable to bind the port.
    boolean shouldReserve = OperatingSystem.current() != OperatingSystem.WINDOWS;
    List<Integer> found = new ArrayList<>();
    int span = LAST - FIRST + 1;
    int start = ThreadLocalRandom.current().nextInt(span);
    for (int i = 0; i < span && found.size() < count; i++) {
      int port = FIRST + (start + i) % span;
      if (!taken.contains(port) && isFree(port) && (!shouldReserve || reserve(port))) {
        found.add(port);
      }
    }
    if (found.size() < count) {
      throw new CommandFailed(
          "cannot find "
              + count
              + " free ports between "
              + FIRST
              + " and "
              + LAST
              + ": stop other programs");
    }
    return found;
  }

  /// Reserves a port, so that no other caller of [#find], in any process, picks it before its
  /// server has started.
  ///
  /// This method opens and closes a connection on the port, which leaves the port in `TIME_WAIT`
  /// for about a minute. During that time a server can bind the port, because it uses
  /// `SO_REUSEADDR`. Another call to this method fails, because it binds without that option.
  ///
  /// @return false if the port is in use or reserved
  static boolean reserve(int port) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(HOST), port);
    try (ServerSocket server = new ServerSocket();
        Socket client = new Socket()) {
      server.setReuseAddress(false);
      server.bind(address);
      // Enable SO_REUSEADDR now, so that the accepted connection inherits it. A server can bind a
      // port in TIME_WAIT only if both the old and the new socket have this option.
      server.setReuseAddress(true);
      client.connect(address);
      server.accept().close();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  public static boolean isFree(int port) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(HOST), port);
    try (ServerSocket stream = new ServerSocket();
        DatagramSocket datagrams = new DatagramSocket(address)) {
      stream.bind(address);
      return datagrams.isBound();
    } catch (IOException _) {
      return false;
    }
  }
}
