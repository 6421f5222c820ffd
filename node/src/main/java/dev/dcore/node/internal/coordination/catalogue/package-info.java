/// Service discovery. This package watches the registered instances, and checks the health of those
/// that were registered with this program. Start at
/// [dev.dcore.node.internal.coordination.catalogue.ServiceRegistry].
///
/// Invariant: this package never reports the health of an instance that another program checks.
@NullMarked
package dev.dcore.node.internal.coordination.catalogue;

import org.jspecify.annotations.NullMarked;
