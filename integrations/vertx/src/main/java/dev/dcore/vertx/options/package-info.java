/// Lets the cluster manager configure the event bus before Vert.x starts it.
///
/// Invariant: this package never changes the options that a program has passed to Vert.x.
@NullMarked
package dev.dcore.vertx.options;

import org.jspecify.annotations.NullMarked;
