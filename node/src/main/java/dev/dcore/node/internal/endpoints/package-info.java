/// The framework for declaring, serving and calling the operations of the admin API. Start at
/// [Endpoint]. The server, the client, the OpenAPI document and the API reference are all derived
/// from these declarations.
///
/// Invariant: this package never depends on a particular feature of the node, such as queues.
@NullMarked
package dev.dcore.node.internal.endpoints;

import org.jspecify.annotations.NullMarked;
