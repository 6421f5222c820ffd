/// Measures every feature through every interface, as a multiple of the plain puts and gets that it
/// needs. [Features] is the table, and [FeatureCosts] measures it.
///
/// Invariant: this package never reports the time of operations that it has not checked.
@NullMarked
package dev.dcore.bench.features;

import org.jspecify.annotations.NullMarked;
