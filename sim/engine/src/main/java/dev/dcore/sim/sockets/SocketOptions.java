package dev.dcore.sim.sockets;

import java.net.SocketException;
import java.net.SocketOption;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The options of a simulated socket, with Linux's defaults and limits. Options are identified by
/// name, because some of their constants are in the module `jdk.net`, which may be absent.
final class SocketOptions {
  private static final int SEND_BYTES_MIN = 2_304;
  private static final int RECEIVE_BYTES_MIN = 1_152;

  /// The maximum buffer size. It corresponds to Linux's `net.core.wmem_max` and `rmem_max`.
  private static final int BUFFER_BYTES_MAX = 4 << 20;

  private static final int LINGER_SECONDS_MAX = 65_535;

  private final Map<String, Object> values = new TreeMap<>();

  /// Returns the options with which the JDK opens a server socket.
  static SocketOptions ofServer() {
    SocketOptions options = new SocketOptions();
    options.values.put("SO_REUSEADDR", true);
    return options;
  }

  SocketOptions copy() {
    SocketOptions copy = new SocketOptions();
    copy.values.putAll(values);
    return copy;
  }

  void set(String name, @Nullable Object value) throws SocketException {
    if (value == null) {
      throw new IllegalArgumentException("Invalid value of " + name);
    }
    values.put(name, value instanceof Integer number ? validateAndClamp(name, number) : value);
  }

  private static int validateAndClamp(String name, int value) throws SocketException {
    if (name.equals("SO_LINGER")) {
      return Math.clamp(value, -1, LINGER_SECONDS_MAX);
    }
    int keepAliveMax = name.equals("TCP_KEEPCOUNT") ? Byte.MAX_VALUE : Short.MAX_VALUE;
    if (name.startsWith("TCP_KEEP") && (value < 1 || value > keepAliveMax)) {
      throw new SocketException("Invalid argument (set option " + name + " failed)");
    }
    if (value < 0 || (name.startsWith("IP_") && value > 0xff)) {
      throw new IllegalArgumentException("Invalid value of " + name);
    }
    return switch (name) {
      case "SO_SNDBUF" -> Math.clamp(value, SEND_BYTES_MIN, BUFFER_BYTES_MAX);
      case "SO_RCVBUF" -> Math.clamp(value, RECEIVE_BYTES_MIN, BUFFER_BYTES_MAX);
      default -> value;
    };
  }

  Object get(SocketOption<?> option) {
    return option.type() == Boolean.class ? (Object) isOn(option.name()) : number(option.name());
  }

  boolean isOn(String name) {
    return values.get(name) instanceof Boolean on ? on : name.equals("IP_MULTICAST_LOOP");
  }

  int number(String name) {
    if (values.get(name) instanceof Integer configured) {
      return configured;
    }
    return switch (name) {
      case "SO_LINGER" -> -1;
      case "SO_RCVBUF", "SO_SNDBUF" -> TcpEnd.WINDOW_BYTES / 2;
      case "IP_MULTICAST_TTL" -> 1;
      case "TCP_KEEPIDLE" -> 7_200;
      case "TCP_KEEPINTERVAL" -> 75;
      case "TCP_KEEPCOUNT" -> 9;
      default -> 0;
    };
  }

  /// Returns the capacity of a buffer. As on Linux, this is twice the configured size. If no size
  /// is configured, returns `defaultBytes`.
  int bufferBytes(String name, int defaultBytes) {
    return values.get(name) instanceof Integer configured ? 2 * configured : defaultBytes;
  }
}
