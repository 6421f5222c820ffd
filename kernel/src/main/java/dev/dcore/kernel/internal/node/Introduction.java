package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.internal.identity.ClusterIds;
import dev.dcore.kernel.internal.wire.AddressCodec;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import java.util.Optional;

/// Additional fields of a join request or a welcome, from which [ClusterIdGuard] decides whether
/// two clusters may merge. They follow the message's own fields, and the message's decoder skips
/// them.
///
/// A join request with an introduction is a *conditional* offer to switch clusters. Its `comesOver`
/// is false, so a node that cannot check the conditions refuses it.
///
/// @param ids the sender's cluster, or [ClusterIds#NONE] if the message has no introduction
/// @param addressee the name of the member that the joiner has met at the receiver's address
/// @param seeds the joiner's seeds, which tell a recreated seed whether the two were configured for
///   the same cluster
record Introduction(ClusterIds ids, Optional<String> addressee, List<Address> seeds) {
  /// An addressee that is no member's name. Only a recreated seed accepts such an offer.
  static final Optional<String> RECREATED_SEED = Optional.of("?");

  static final RecordCodec<Introduction> CODEC =
      RecordCodec.<Introduction>of("introduction")
          .bytes(12, each -> each.ids().encode())
          .text(13, each -> each.addressee().orElse(""))
          .list(14, AddressCodec.KEPT, Introduction::seeds)
          .build(
              in ->
                  new Introduction(
                      ClusterIds.decode(in.bytes(12)),
                      Optional.of(in.text(13)).filter(name -> !name.isEmpty()),
                      in.list(14, AddressCodec.KEPT)));

  boolean isPresent() {
    return ids.current() != 0;
  }
}
