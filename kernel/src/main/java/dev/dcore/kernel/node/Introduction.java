package dev.dcore.kernel.node;

import dev.dcore.kernel.identity.ClusterIds;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Optional;

/// Additional fields of a join request or a welcome, from which [ClusterIdGuard] decides whether
/// two clusters may merge. They follow the message's own fields, and older releases skip them.
///
/// A join request with an introduction is a *conditional* offer to switch clusters. Its `comesOver`
/// is false, so a node that cannot check the conditions refuses it.
///
/// @param ids the sender's cluster, or [ClusterIds#NONE] if the message has no introduction
/// @param addressee the name of the member that the joiner has met at the receiver's address
record Introduction(ClusterIds ids, Optional<String> addressee) {
  static final RecordCodec<Introduction> CODEC =
      RecordCodec.<Introduction>of("introduction")
          .bytes(12, each -> each.ids().encode())
          .text(13, each -> each.addressee().orElse(""))
          .build(
              in ->
                  new Introduction(
                      ClusterIds.decode(in.bytes(12)),
                      Optional.of(in.text(13)).filter(name -> !name.isEmpty())));

  boolean isPresent() {
    return ids.current() != 0;
  }
}
