/// A client of the store, as in section 6 of Ongaro's dissertation. Start with [Client].
/// [ClientRoute] finds the leader, and [ClientMessages] encodes the calls and replies.
///
/// Invariant: this package never retries a command under a new sequence number.
@NullMarked
package dev.dcore.kernel.internal.store.client;

import org.jspecify.annotations.NullMarked;
