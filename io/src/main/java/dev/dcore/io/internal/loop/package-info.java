/// Runs one node on real threads, sockets and files. Start with [NodeLoop].
///
/// A program that embeds a node needs no JVM flags; `docs/reference/java-library.md` recommends a
/// few. Agents use the flags in `jvm-agent.flags` of the module `cli`.
///
/// Invariant: this package never runs a node's logic outside the node's event loop.
@NullMarked
package dev.dcore.io.internal.loop;

import org.jspecify.annotations.NullMarked;
