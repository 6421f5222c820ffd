package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.Effort;
import dev.dcore.sim.check.SearchProgress;
import dev.dcore.sim.check.model.Search;
import dev.dcore.sim.check.model.Subject;
import dev.dcore.sim.loading.Delegating;
import java.util.function.Consumer;

/// A model checker. It tries every possible run of a protocol within given bounds, whereas a
/// simulation tries a random sample.
///
/// ```java
/// @Test
/// void oneValueIsChosen() {
///   ModelCheck.run(Bounds.DEFAULT.withCrashes(2), Paxos::simulate).assertPassed();
/// }
/// ```
///
/// The search calls `simulate` once, to learn the services, the properties, the faults and the
/// clients. Nothing runs during that call, so `simulate` may read the cluster's state only inside
/// the properties that it declares.
///
/// A node's state consists of all objects that are reachable from its services, except loggers.
/// Records, strings and immutable lists are compared by value, so a service must not rely on their
/// identity (`==`) across steps. Like `dcore sim check`, the search rejects a protocol that uses a
/// real clock, an unseeded random generator, a thread or a socket, or that writes a file or a
/// system property.
@Api
public final class ModelCheck {
  private ModelCheck() {}

  /// Searches with [Effort#DEFAULT].
  public static CheckResult run(Bounds bounds, Consumer<Trial> simulate) {
    return run(bounds, Effort.DEFAULT, _ -> {}, simulate);
  }

  /// Searches until it reaches a verdict, exhausts the limits in `effort`, or is interrupted.
  ///
  /// @param progress a callback that runs on the caller's thread a few times per second
  /// @throws dev.dcore.sim.check.NotCheckable if the protocol does something that the model checker
  ///   does not support
  /// @hidden
  @Internal
  public static CheckResult run(
      Bounds bounds, Effort effort, Consumer<SearchProgress> progress, Consumer<Trial> simulate) {
    Subject subject = new Subject();
    Search.declare(
        Delegating.originOf(simulate),
        () -> simulate.accept(Trial.declaring(subject, bounds.nodes())));
    return Search.run(subject, bounds, effort, progress);
  }
}
