package dev.dcore.spring;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.node.NodeBuilder;

/// A bean that configures the cluster member in ways that properties cannot, for example by adding
/// a state machine. Customizers run after the properties are applied, sorted by `@Order`.
///
/// If a customizer supplies the seeds or the voters, set `dcore.expect`: to the number of instances
/// that bootstrap the store, or to 0.
///
/// A customizer is called again, with a new builder, if the default port turns out to be in use.
@ExtensionPoint
@FunctionalInterface
public interface NodeCustomizer {
  /// Configures the builder before the member starts. This method must not start the node itself.
  void customize(NodeBuilder node);
}
