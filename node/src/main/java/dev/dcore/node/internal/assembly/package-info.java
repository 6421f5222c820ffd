/// Builds a node or a client from its features (subsystems). Start with [Assembly], which the
/// public API loads as a service provider, and [Features], which lists the features of a node.
///
/// Invariant: this package never appears in the imports of another package of this module.
@NullMarked
package dev.dcore.node.internal.assembly;

import org.jspecify.annotations.NullMarked;

// Design decisions of the API
//
// - Handles are abstract classes, because the manual's fakes extend them.
// - Each exported package finds the assembly through its own provider interface. A single interface
//   would close a cycle among these packages.
// - `keyValues()` also serves a standalone store. A second accessor would make code depend on the
//   deployment.
// - `DcoreClient` sends its calls as one endless request, unless a proxy buffers it. Complete
//   requests cost a round trip between batches.
// - The HTTP port's loop submits and answers a client's small calls. Only calls that must wait use
//   threads. Waking a thread costs more than such a call. On the node's loop, clients could delay
//   heartbeats.
// - Commands call endpoints, not handles. Their `--json` output is the endpoint's response.
