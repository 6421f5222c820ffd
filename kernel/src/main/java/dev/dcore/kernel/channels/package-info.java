/// Lets any number of services on a node use the same message codes. See [Envelope].
///
/// Invariant: this package never wraps a message whose code is unique on its node.
@NullMarked
package dev.dcore.kernel.channels;

import org.jspecify.annotations.NullMarked;
