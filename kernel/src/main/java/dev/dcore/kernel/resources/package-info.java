/// Describes sharded resources, and how they are placed on members. Start with [ResourceSpec] and
/// [Strategy].
///
/// Invariant: this package never moves a resource; it only proposes its place.
@NullMarked
package dev.dcore.kernel.resources;

import org.jspecify.annotations.NullMarked;
