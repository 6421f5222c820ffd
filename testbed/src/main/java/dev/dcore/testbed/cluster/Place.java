package dev.dcore.testbed.cluster;

import dev.dcore.testbed.process.TestbedFailed;
import java.util.List;
import java.util.concurrent.Callable;

/// The network in which processes of a cluster run and are reached: [Namespace] or [ThisHost].
public sealed interface Place permits Namespace, ThisHost {
  /// The words of a command that go before one which is to run there.
  List<String> prefix();

  /// Does something with sockets of that place. Threads that the work starts are there too,
  /// including carriers of virtual threads, which the whole JVM shares.
  <T> T inside(Callable<T> work) throws TestbedFailed;
}
