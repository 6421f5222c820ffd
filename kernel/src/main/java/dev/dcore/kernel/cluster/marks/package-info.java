/// What members say about their disks, and which members therefore count in a majority. Start with
/// [Mark].
///
/// Invariant: this package never infers a mark; it only reads a member's tags.
@NullMarked
package dev.dcore.kernel.cluster.marks;

import org.jspecify.annotations.NullMarked;
