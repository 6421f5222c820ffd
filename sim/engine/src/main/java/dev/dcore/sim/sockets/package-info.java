/// TCP, UDP and name lookup in virtual time. [SocketHooks] replaces only the system calls, so the
/// JDK's own socket and channel code runs unchanged. Start with [SimTcp], the sockets of one
/// process; a [TcpEnd] is one end of a connection.
///
/// Invariant: this package never opens a real socket.
@NullMarked
package dev.dcore.sim.sockets;

import org.jspecify.annotations.NullMarked;
