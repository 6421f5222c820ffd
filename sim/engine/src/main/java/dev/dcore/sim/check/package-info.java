/// The bounds and the results of model checking, which tries every run of a service within given
/// bounds. Start a search with [dev.dcore.sim.service.ModelCheck].
///
/// Invariant: this package never reports a result without the bounds within which it holds.
@NullMarked
package dev.dcore.sim.check;

import org.jspecify.annotations.NullMarked;
