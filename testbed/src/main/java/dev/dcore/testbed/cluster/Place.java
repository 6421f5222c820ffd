package dev.dcore.testbed.cluster;

import dev.dcore.testbed.process.TestbedFailed;
import java.util.List;
import java.util.concurrent.Callable;

/// The network in which a test cluster's processes run: either a separate network namespace
/// ([Namespace]) or the host's own network ([ThisHost]).
public sealed interface Place permits Namespace, ThisHost {
  /// Returns the arguments to prepend to a command line so that the command runs in this network.
  List<String> prefix();

  /// Runs `work` so that the sockets it opens belong to this network.
  ///
  /// Any thread that `work` starts also runs in this network. Take care with virtual threads:
  /// starting one may create a carrier thread, which stays in this network although the whole JVM
  /// shares it.
  <T> T inside(Callable<T> work) throws TestbedFailed;
}
