package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.internal.identity.Entropy;
import dev.dcore.kernel.internal.wire.Seals;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.state.OrderedBytes;

/// All of a node's interfaces to the outside world. Each is either real or simulated.
///
/// @param seals the component that encrypts datagrams. It must not be shared with another node.
/// @param state the storage backend of the node's replica. It is either empty or holds the state
///   that it persisted earlier.
/// @param alarm the wake-up timer and the wall clock
/// @param outlet the interface that passes the node's answers and events to the application
public record Ports(
    Transport transport,
    Seals seals,
    Disk disk,
    OrderedBytes state,
    Alarm alarm,
    Entropy entropy,
    Tracer tracer,
    Outlet outlet) {}
