/// Implements `java.nio.file` and `java.io` on simulated disks. [FileHooks] redirects the JDK's
/// calls to [SimFiles], which performs them on a file tree. A `LocalCluster` uses the tree
/// [Mounts], and each simulated machine has its own [Overlay].
///
/// Invariant: this package never changes a real file.
@NullMarked
package dev.dcore.sim.files;

import org.jspecify.annotations.NullMarked;
