/// An agent's admin API. The API serves JSON over HTTP, requires a token, and listens on loopback
/// by default. Start with [Routes]; the client is [AdminClient].
///
/// Invariant: this package never sends a token to a program that has taken a stopped agent's port.
@NullMarked
package dev.dcore.node.admin;

import org.jspecify.annotations.NullMarked;
