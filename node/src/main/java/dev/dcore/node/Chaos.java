package dev.dcore.node;

import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.internal.base.Fakes;
import java.time.Duration;
import java.util.List;

/// Injects network, disk and process faults into a running cluster, to test how it responds. Only
/// nodes that were started with [NodeBuilder#chaos] take part. Thread-safe.
///
/// ```java
/// node.chaos().begin(Fault.parse("partition n1 / n2,n3"), Duration.ofSeconds(30));
/// node.chaos().heal();
/// ```
///
/// A fault is broadcast to all members. Each member ends its own part of the fault when the
/// duration expires.
@Api
public abstract class Chaos {
  /// The default duration of a fault.
  public static final Duration LASTS = Duration.ofSeconds(60);

  /// Constructor for the implementation and for test fakes.
  protected Chaos() {}

  /// Returns whether the node was started with [NodeBuilder#chaos].
  public abstract boolean enabled();

  /// Returns the active faults, oldest first.
  public abstract List<Faults.Active> active();

  /// A fault that has been injected.
  ///
  /// @param id the fault's id, which can be passed to [#join]
  /// @param missing the members that did not take part, because they are unreachable or do not have
  ///   fault injection enabled
  public record Begun(String id, List<String> missing) {}

  /// Injects a fault on all members.
  ///
  /// @throws IllegalArgumentException if the duration is too long, or the fault names an unknown
  ///   member
  /// @throws IllegalStateException if this node was started without chaos, or too many faults are
  ///   active
  public abstract Begun begin(Fault fault, Duration duration) throws InterruptedException;

  /// Injects a fault on this node only. Use it if the fault is already active on other members, but
  /// their broadcast did not reach this node.
  ///
  /// @throws IllegalArgumentException as for [#begin]
  /// @throws IllegalStateException as for [#begin]
  /// @hidden
  @Internal
  public void join(String id, Fault fault, Duration duration) {
    throw Fakes.notOverridden(this);
  }

  /// Ends all faults on all members.
  ///
  /// @return the members that could not be reached; their faults last until they expire
  /// @throws IllegalStateException if this node was started without chaos
  public abstract List<String> heal() throws InterruptedException;

  /// Ends all faults on this node only.
  ///
  /// @throws IllegalStateException if this node was started without chaos
  /// @hidden
  @Internal
  public void healAlone() {
    throw Fakes.notOverridden(this);
  }

  /// Sets the action that runs when a fault kills this node. The default is [Node#halt].
  ///
  /// @hidden
  @Internal
  public void killBy(Runnable action) {
    throw Fakes.notOverridden(this);
  }
}
