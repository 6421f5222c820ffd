/// How fast the dashboard shows a change, and how long it keeps its user waiting. Start with
/// [Dashboard].
///
/// Invariant: this package never reports the speed of a page that had an error.
@NullMarked
package dev.dcore.bench.dashboard;

import org.jspecify.annotations.NullMarked;
