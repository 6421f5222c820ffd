/// The API for writing your own protocol as one class that runs both on real sockets and in the
/// simulator. Start with [dev.dcore.kernel.service.Service].
///
/// Invariant: this package never depends on how a node implements messaging, timers or storage.
package dev.dcore.kernel.service;
