/// Builds a node or a client from its features (subsystems). Start with [Assembly], which the
/// public API loads as a service provider, and [Features], which lists the features of a node.
///
/// Invariant: this package never appears in the imports of another package of this module.
@NullMarked
package dev.dcore.node.assembly;

import org.jspecify.annotations.NullMarked;
