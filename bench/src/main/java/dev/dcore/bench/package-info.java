/// Implements `dcore bench NAME`, which measures the product and compares it with other systems.
/// Start with [BenchCommand].
///
/// Invariant: the command exits with status 1 if any measurement fails.
@NullMarked
package dev.dcore.bench;

import org.jspecify.annotations.NullMarked;
