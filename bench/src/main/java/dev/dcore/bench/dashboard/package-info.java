/// Measures how soon the dashboard shows a change, and how long its scripts block the page. Start
/// with [Dashboard].
///
/// Invariant: this package never reports the speed of a page that had an error.
@NullMarked
package dev.dcore.bench.dashboard;

import org.jspecify.annotations.NullMarked;
