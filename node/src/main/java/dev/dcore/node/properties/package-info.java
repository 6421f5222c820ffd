/// Starts a member or a client from `dcore.*` configuration properties. The Spring Boot and Vert.x
/// integrations share this code, so the properties mean the same in both. Start with
/// [StartProperties].
///
/// Invariant: this package never switches to a new data directory if an earlier run has left data
/// in the old one.
@NullMarked
package dev.dcore.node.properties;

import org.jspecify.annotations.NullMarked;
