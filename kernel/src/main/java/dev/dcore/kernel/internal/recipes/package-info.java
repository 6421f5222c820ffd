/// What is built on the store and the member list: locks, settings, the service catalogue and
/// sharded resources, each in a subpackage. [Supervisor] decides when applications start and stop,
/// and [Majority] whether an injected fault would leave the store without a majority.
///
/// Invariant: this package never starts an application before its dependencies are available.
@NullMarked
package dev.dcore.kernel.internal.recipes;

import org.jspecify.annotations.NullMarked;
