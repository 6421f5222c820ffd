/// Describes and supervises the applications that nodes run. Start with [Supervisor].
///
/// Invariant: this package never starts an application before its dependencies are available.
@NullMarked
package dev.dcore.kernel.applications;

import org.jspecify.annotations.NullMarked;
