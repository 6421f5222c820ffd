package dev.dcore.kernel.transport;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.TypedText;

/// The address at which a node listens for both datagrams and streams. Immutable, with value
/// equality. It is not a record because it caches its hash code, which is needed for every
/// datagram.
@Api
public final class Address implements Comparable<Address> {
  private static final int HOST_MAX = 255;

  private final String host;
  private final int port;
  private final int hash;

  /// Creates an address without resolving the host.
  ///
  /// @param host a name or a literal IP address, without brackets, at most 255 characters
  /// @param port 1 to 65535
  /// @throws IllegalArgumentException if the host or port is invalid
  public Address(String host, int port) {
    if (host.isEmpty() || host.length() > HOST_MAX || !isPrintable(host)) {
      throw new IllegalArgumentException("\"" + host + "\" is not a host name or IP address");
    }
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException("port " + port + " is not between 1 and 65535");
    }
    this.host = host;
    this.port = port;
    this.hash = host.hashCode() * 31 + port;
  }

  /// Returns the IP address or host name, which is not resolved.
  public String host() {
    return host;
  }

  /// Returns the port, which is the same for UDP and TCP.
  public int port() {
    return port;
  }

  /// Checks that this address can be advertised to other nodes. An advertised address must have the
  /// same meaning on every machine.
  ///
  /// @return this address
  /// @throws IllegalArgumentException if the address has an IPv6 scope
  public Address advertised() {
    int scope = host.indexOf('%');
    if (scope >= 0) {
      throw new IllegalArgumentException(
          "others cannot use "
              + this
              + ", since "
              + host.substring(scope)
              + " names a network interface of this machine: advertise an address without it");
    }
    return this;
  }

  private static boolean isPrintable(String host) {
    for (int i = 0; i < host.length(); i++) {
      char c = host.charAt(i);
      if (c <= ' ' || c > '~' || c == '[' || c == ']') {
        return false;
      }
    }
    return true;
  }

  /// Parses `HOST:PORT` or `[IPV6]:PORT`.
  ///
  /// @throws IllegalArgumentException if the text is not a valid address
  public static Address parse(String input) {
    String text = TypedText.word(input);
    int colon = text.lastIndexOf(':');
    if (colon <= 0) {
      throw new IllegalArgumentException("\"" + text + "\" is not HOST:PORT");
    }
    if (text.contains("://")) {
      throw new IllegalArgumentException("\"" + text + "\" is not HOST:PORT; leave out the scheme");
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is not HOST:PORT; write an IPv6 address as [ADDRESS]:PORT");
    }
    try {
      return new Address(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("\"" + text + "\" has no port number after the colon", e);
    }
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Address address
            && address.hash == hash
            && address.port == port
            && address.host.equals(host));
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public int compareTo(Address other) {
    int byHost = host.compareTo(other.host);
    return byHost != 0 ? byHost : Integer.compare(port, other.port);
  }

  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
