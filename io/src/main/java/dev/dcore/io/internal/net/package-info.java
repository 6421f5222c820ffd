/// Datagrams and streams between real nodes. Start with [NettyTransport], which uses UDP and TCP. A
/// stream that this node opened is an [OutboundStream], and one that a peer opened is an
/// [InboundStream]. [InProcessTransport] connects nodes within one process.
///
/// Invariant: this package never blocks the event loop, and never calls back into the node during a
/// call from the node.
@NullMarked
package dev.dcore.io.internal.net;

import org.jspecify.annotations.NullMarked;
