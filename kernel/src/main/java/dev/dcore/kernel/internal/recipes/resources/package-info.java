/// Cluster sharding. A *resource*, such as a shard, is owned by one member at a time. Among the
/// members that accept resources of a type, the oldest assigns the owners ([Placing]). Each owner
/// then runs its resources ([Hosting]). Start with [ResourceDuty].
///
/// Invariant: this package never lets a second owner start before the first has stopped or its
/// session has ended.
@NullMarked
package dev.dcore.kernel.internal.recipes.resources;

import org.jspecify.annotations.NullMarked;
