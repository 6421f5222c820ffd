/// Starts a member or a client from `dcore.*` configuration properties. The Spring Boot and Vert.x
/// integrations share this code, so the properties mean the same in both. Start with
/// [StartProperties].
///
/// Invariant: this package never deletes a data directory, and never begins a default directory
/// while this instance may have data in another.
@NullMarked
package dev.dcore.node.properties;

import org.jspecify.annotations.NullMarked;
