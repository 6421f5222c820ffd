/// Starts a member or a client from the `dcore.*` properties of a framework, so that they mean the
/// same in Spring Boot and Vert.x. Start with [StartProperties].
///
/// Invariant: this package never abandons a directory in which an earlier start has left data.
@NullMarked
package dev.dcore.node.properties;

import org.jspecify.annotations.NullMarked;
