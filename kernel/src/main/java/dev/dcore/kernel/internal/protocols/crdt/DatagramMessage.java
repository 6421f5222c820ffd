package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.transport.MessageTable;
import java.time.Duration;
import java.util.List;

/// The requests and replies that idle replicas exchange with all members in turn. They travel in
/// datagrams, because a stream to each member would cost a TLS handshake.
///
/// A service sends one by calling one of the [#SUBJECTS]. Its handler may run more than once. A
/// call fails if UDP is blocked, so every caller must fall back to a request on a stream.
public sealed interface DatagramMessage {
  /// The subject by which replicas compare their [Digests].
  String DIGEST = "dcore.crdt.digest";

  /// The subject by which the gossip coordinator asks a member to confirm its leases.
  String VOUCH = "dcore.crdt.vouch";

  /// A request names its subject by an index into this list, so only append to it.
  List<String> SUBJECTS = List.of(DIGEST, VOUCH);

  /// The timeout of a call. It exceeds a round trip between continents.
  long TIMEOUT_NANOS = Duration.ofMillis(600).toNanos();

  /// The codes are among those reserved for requests and replies.
  MessageTable<DatagramMessage> TABLE =
      new MessageTable.Builder<DatagramMessage>()
          .plain(35, "query", Query.class)
          .plain(36, "response", Response.class)
          .build();

  record Query(long id, int subject, byte[] body) implements DatagramMessage {}

  /// @param declined whether the request failed, or its result is too large for a datagram
  record Response(long id, boolean declined, byte[] body) implements DatagramMessage {}
}
