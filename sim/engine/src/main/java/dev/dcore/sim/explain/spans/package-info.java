/// What a simulated program did, in its author's terms: requests, transactions and lines of Java.
/// The console, the text, the JSON and the HTML page all render this model. Start with [Span].
///
/// Invariant: this package never changes a run; it only holds what others have observed.
@NullMarked
package dev.dcore.sim.explain.spans;

import org.jspecify.annotations.NullMarked;
