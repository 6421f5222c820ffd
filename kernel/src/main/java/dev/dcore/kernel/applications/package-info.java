/// [ApplicationSpec] describes an application that nodes run.
///
/// Invariant: this package never starts an application; it only describes one.
@NullMarked
package dev.dcore.kernel.applications;

import org.jspecify.annotations.NullMarked;
