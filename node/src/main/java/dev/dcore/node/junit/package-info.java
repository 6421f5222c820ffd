/// Runs an in-process cluster for a JUnit test. Start with [DcoreCluster].
///
/// Invariant: this package never leaves a node or a file behind when a test has ended.
@NullMarked
package dev.dcore.node.junit;

import org.jspecify.annotations.NullMarked;
