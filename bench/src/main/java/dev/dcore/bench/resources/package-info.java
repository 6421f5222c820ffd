/// Measures how long resource placement takes, and how requests fare while all nodes are replaced.
/// Start with [Resources].
///
/// Invariant: this package never times requests inside the processes that are replaced.
@NullMarked
package dev.dcore.bench.resources;

import org.jspecify.annotations.NullMarked;
