/// TCP in virtual time, under the production HTTP server and client. Start with [SimTcp], the
/// sockets of one process; a [TcpEnd] is one end of a connection.
///
/// Invariant: this package never lets Netty read a real clock, start a thread or draw a random
/// number.
@NullMarked
package dev.dcore.sim.sockets;

import org.jspecify.annotations.NullMarked;
