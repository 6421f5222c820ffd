package dev.dcore.kernel.internal.protocols.secrets;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.RecordCodec;

/// The only message of an [Exchange]: a comparison, a push of changes, or the reply to either.
/// Fields 3 and 4 are always true, because a peer may still read them as capabilities.
///
/// @param digest the digest of all the sender's secrets
/// @param secrets encoded entries: the changes in a push, or the differing buckets in the reply to
///   a comparison. Otherwise empty
/// @param buckets in a comparison, the digest of each bucket
/// @param omitted in a reply, the buckets that are equal, and so are not in `secrets`
/// @param relayTo in a comparison, a member that the sender cannot reach, or [NodeId#NONE]. The
///   receiver passes its secrets on to that member
record SyncMessage(long digest, byte[] secrets, byte[] buckets, long omitted, NodeId relayTo) {
  private static final byte[] EMPTY = {};

  static final RecordCodec<SyncMessage> CODEC =
      RecordCodec.<SyncMessage>of("talk about secrets")
          .fixed(1, SyncMessage::digest)
          .bytes(2, SyncMessage::secrets)
          .flag(3, _ -> true)
          .flag(4, _ -> true)
          .bytes(5, SyncMessage::buckets)
          .fixed(6, SyncMessage::omitted)
          .id(7, SyncMessage::relayTo)
          .build(
              in ->
                  new SyncMessage(in.number(1), in.bytes(2), in.bytes(5), in.number(6), in.id(7)));

  static SyncMessage comparison(Secrets own, NodeId relayTo) {
    return new SyncMessage(own.digest(), EMPTY, own.bucketDigests(), 0, relayTo);
  }

  static SyncMessage push(Secrets own, Secrets delta) {
    return new SyncMessage(own.digest(), delta.encode(), EMPTY, 0, NodeId.NONE);
  }

  boolean isPush() {
    return secrets.length > 0;
  }

  SyncMessage reply(Secrets own) {
    long equal = own.equalBuckets(buckets);
    byte[] rest = isPush() || digest == own.digest() ? EMPTY : own.encodeWithout(equal);
    return new SyncMessage(own.digest(), rest, EMPTY, equal, NodeId.NONE);
  }
}
