/// Job queues, and the worker loop that members, clients and CLI commands share. Start with
/// [Worker], which reaches its queue through a [JobPort].
///
/// Invariant: this package never releases a running job for immediate redelivery. If it has to
/// abandon a running job, the job stays hidden for a full visibility timeout.
@NullMarked
package dev.dcore.node.internal.messaging.queue;

import org.jspecify.annotations.NullMarked;
