package dev.dcore.node;

import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.chaos.ChaosFeature;
import java.time.Duration;
import java.util.List;

/// Faults of the network, disks and processes of a running cluster, to see what it does about them.
/// Only nodes that were started with [NodeBuilder#chaos] take part. Thread-safe.
///
/// ```java
/// node.chaos().begin(Fault.parse("partition n1 / n2,n3"), Duration.ofSeconds(30));
/// node.chaos().heal();
/// ```
///
/// A fault is told to all members, and each ends its own part by itself when the time is over.
public final class Chaos {
  /// Time that a fault lasts where none is given.
  public static final Duration LASTS = Duration.ofSeconds(60);

  private final ChaosFeature feature;

  Chaos(ChaosFeature feature) {
    this.feature = feature;
  }

  /// Whether the node was started with [NodeBuilder#chaos].
  public boolean enabled() {
    return feature.enabled();
  }

  /// The active faults, the oldest first.
  public List<Faults.Active> active() {
    return feature.active();
  }

  /// A fault that has begun.
  ///
  /// @param id for [#join]
  /// @param missing members that did not take part, because they cannot be reached or were started
  ///   without chaos
  public record Begun(String id, List<String> missing) {}

  /// Begins a fault at all members.
  ///
  /// @throws IllegalArgumentException when it lasts too long, or names a member that is not known
  /// @throws IllegalStateException when this node was started without chaos, or when too many
  ///   faults are active
  public Begun begin(Fault fault, Duration lasts) throws InterruptedException {
    return feature.begin(fault, lasts);
  }

  /// Begins a fault here alone that others have begun, and could not tell this node.
  ///
  /// @throws IllegalArgumentException as [#begin]
  /// @throws IllegalStateException as [#begin]
  public void join(String id, Fault fault, Duration lasts) {
    feature.join(id, fault, lasts);
  }

  /// Ends all faults at all members.
  ///
  /// @return members that could not be told: their faults end when their time is over
  /// @throws IllegalStateException when this node was started without chaos
  public List<String> heal() throws InterruptedException {
    return feature.heal();
  }

  /// Ends all faults here alone.
  ///
  /// @throws IllegalStateException when this node was started without chaos
  public void healAlone() {
    feature.healAlone();
  }

  /// How this node ends when a fault kills it: by [Node#halt] unless given.
  public void killBy(Runnable how) {
    feature.killBy(how);
  }

  /// Whether this fault would take the majority from the voters of the replicated store, if there
  /// is one and they may have it now.
  ///
  /// @throws IllegalStateException when this node cannot tell
  public boolean takesMajority(Fault another) throws InterruptedException {
    return feature.takesMajority(another);
  }
}
