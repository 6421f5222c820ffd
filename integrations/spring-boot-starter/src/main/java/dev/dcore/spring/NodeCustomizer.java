package dev.dcore.spring;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.node.NodeBuilder;

/// A bean that configures the member beyond its properties, for example with a state machine.
/// Customizers run after the properties are applied, in their `@Order`. One that adds seeds or
/// voters needs `dcore.expect`, because the instance otherwise bootstraps a store of its own.
///
/// A customizer is called again, with a new builder, if the default port turns out to be in use.
@ExtensionPoint
@FunctionalInterface
public interface NodeCustomizer {
  /// Changes the builder before the member starts. Do not start it here.
  void customize(NodeBuilder node);
}
