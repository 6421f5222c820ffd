/// Registers dcore's cluster manager with Vert.x through the service loader.
///
/// Invariant: this package never replaces a cluster manager that is already configured or on the
/// class path.
@NullMarked
package dev.dcore.vertx.discovery;

import org.jspecify.annotations.NullMarked;
