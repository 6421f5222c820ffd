/// The table of a member's options, which serves the builder, the agent, `dcore up` and the
/// `dcore.*` properties. The Spring Boot and Vert.x integrations start a member or a client from
/// those properties with the same code. Start with [NodeOption].
///
/// Invariant: this package never deletes a data directory, and never begins a default directory
/// while this instance may have data in another.
@NullMarked
package dev.dcore.node.internal.assembly.options;

import org.jspecify.annotations.NullMarked;
