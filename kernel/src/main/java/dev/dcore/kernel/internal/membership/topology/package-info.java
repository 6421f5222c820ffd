/// Describes where members are in the network: their failure domains ([Zone]), their network
/// coordinates ([Vivaldi], [Coordinate]), and which members reach each other directly. Start with
/// [PeerPaths].
///
/// Invariant: this package never decides whether a member is alive. Its coordinates stay finite and
/// bounded, whatever values a peer sends.
@NullMarked
package dev.dcore.kernel.internal.membership.topology;

import org.jspecify.annotations.NullMarked;
