/// Offers the cluster manager to Vert.x's service loader.
///
/// Invariant: this package never displaces another cluster manager.
@NullMarked
package dev.dcore.vertx.discovery;

import org.jspecify.annotations.NullMarked;
