package dev.dcore.io.http;

import dev.dcore.io.transport.HandshakePace;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Paces the TLS handshakes of an [HttpPort]. A health probe cannot be told from other requests
/// before its handshake, so a few handshakes from the hosts that have sent probes go first.
/// Confined to the event loop.
final class ClientHandshakes {
  /// Enough for a supervisor and some load balancers.
  private static final int PROBERS_MAX = 8;

  /// A supervisor may run three kinds of probes at once.
  private static final int PREFERRED_MAX = 3;

  /// The hosts that have sent a probe, the latest last, and their preferred handshakes in progress.
  private final LinkedHashMap<@Nullable InetAddress, int[]> probers = new LinkedHashMap<>();

  private @Nullable HandshakePace pace;

  void onProbe(Channel channel) {
    InetAddress host = Exchange.host(channel.remoteAddress());
    probers.putLast(host, probers.getOrDefault(host, new int[1]));
    if (probers.size() > PROBERS_MAX) {
      probers.pollFirstEntry();
    }
  }

  ChannelHandler gate(Channel channel, SslHandler tls) {
    if (pace == null) {
      pace = HandshakePace.ofClients(channel.eventLoop());
    }
    int[] preferred = probers.get(Exchange.host(channel.remoteAddress()));
    if (preferred == null || preferred[0] >= PREFERRED_MAX) {
      return pace.until(tls.handshakeFuture());
    }
    preferred[0]++;
    return pace.firstUntil(tls.handshakeFuture().addListener(_ -> preferred[0]--));
  }
}
