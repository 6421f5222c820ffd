/// Runs an etcd-compatible cluster inside the JVM of a JUnit test. Start with `EtcdCluster`.
///
/// Invariant: no other package of this module needs JUnit.
@NullMarked
package dev.dcore.etcd.junit;

import org.jspecify.annotations.NullMarked;
