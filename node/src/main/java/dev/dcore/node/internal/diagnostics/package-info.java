/// An agent's diagnostics: its log, its process, its metrics and its health. Start at
/// [dev.dcore.node.internal.diagnostics.DiagnosticsApi].
///
/// Invariant: this package never changes the node.
package dev.dcore.node.internal.diagnostics;
