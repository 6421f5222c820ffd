package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.transport.Address;

/// A member's description of itself, the body of its Alive message ([Claim]).
///
/// @param draining whether the member declines new work because it intends to leave
/// @param protocol the protocol versions that it supports
/// @param coordinator the system that holds the member's keys and locks. It is empty if the member
///   can run beside any, or names none
public record Profile(
    String name,
    Address address,
    Metadata metadata,
    boolean draining,
    ProtocolRange protocol,
    String coordinator) {
  /// The size limit of an encoded profile. It is large enough for the longest name, host and
  /// metadata, and small enough that one Alive message fits in a datagram.
  public static final int BYTES_MAX = 900;

  /// Creates the profile of a member that runs this release and is not draining.
  public Profile(String name, Address address, Metadata metadata) {
    this(name, address, metadata, false, ProtocolRange.OURS);
  }

  /// Creates the profile of a member that names no coordinator.
  public Profile(
      String name, Address address, Metadata metadata, boolean draining, ProtocolRange protocol) {
    this(name, address, metadata, draining, protocol, "");
  }

  Profile withDraining(boolean on) {
    return new Profile(name, address, metadata, on, protocol, coordinator);
  }

  Profile with(Metadata other) {
    return new Profile(name, address, other, draining, protocol, coordinator);
  }

  /// Returns the phase that other nodes report while the member is live.
  Phase phase() {
    return draining ? Phase.DRAINING : Phase.UP;
  }

  /// @throws IllegalArgumentException if the name is invalid
  public Profile {
    MemberName.require("a member's name", name);
  }
}
