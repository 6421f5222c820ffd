/// The state machine that stores a service's durable keys. It is used both by a running node and by
/// tools that open a stopped node's files. Start with [KeyEdits].
///
/// Invariant: this package never interprets a key or a value.
@NullMarked
package dev.dcore.kernel.durablekeys;

import org.jspecify.annotations.NullMarked;
