package dev.dcore.io.internal.dns;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// The DNS records of one domain. A [DnsPort] answers queries from them.
public interface DnsZone {
  /// Returns the domain, which is a single DNS label in lower case.
  String domain();

  /// Looks up the current records of a name. May block briefly.
  ///
  /// @param name the name in lower case and without the domain, such as `web.service`. An empty
  ///   string stands for the domain itself.
  /// @return the records, or an empty optional if neither this name nor any name below it exists
  /// @throws IllegalStateException if the zone cannot answer at the moment
  Optional<List<Entry>> find(String name);

  /// One record of a name.
  sealed interface Entry {
    /// An `A` or an `AAAA` record.
    record Host(InetAddress address) implements Entry {}

    /// An `SRV` record.
    ///
    /// @param host the server's name in this zone, without the domain. It resolves to `address`.
    record Server(int port, String host, InetAddress address) implements Entry {}

    /// A `TXT` record of at most 255 bytes.
    record Text(String text) implements Entry {}
  }
}
