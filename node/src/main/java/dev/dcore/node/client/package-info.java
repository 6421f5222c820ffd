/// The [dev.dcore.node.Dcore] of programs that are no member of the cluster. Start with
/// [DcoreClient].
///
/// Invariant: this package never repeats a call that may have had an effect, unless it is
/// idempotent.
@NullMarked
package dev.dcore.node.client;

import org.jspecify.annotations.NullMarked;
