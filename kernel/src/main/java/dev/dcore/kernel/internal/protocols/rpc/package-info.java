/// Requests and one-way messages between the nodes' applications. Start with [Messenger].
///
/// Invariant: this package never blocks on an application, which may reply late or never.
@NullMarked
package dev.dcore.kernel.internal.protocols.rpc;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// Concurrent requests to a member travel as one call, and their answers return as they become
// ready. One reply for the whole batch would make a fast handler wait for a slow one, and one-way
// messages alone would not notice a broken stream.
